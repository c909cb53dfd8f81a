/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/flows.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "model/nft_rule.h"
#include "wire/nl/ct.h"
#include "wire/nl/nflog.h"
#include "wire/why/packet.h"

bool flows_is_local(const struct ip *ip)
{
	uint8_t rx[NLSOCK_RX_BYTES];
	struct nlsock s = NLSOCK_CLOSED;
	struct nl_route route;
	const bool local = nlsock_open(&s, NETLINK_ROUTE, rx, NULL) == 0 &&
			   nlsock_route(&s, &(struct nl_lookup_packet){.to = *ip}, &route) == 0 &&
			   route.type == RTN_LOCAL;

	nlsock_close(&s);
	return local;
}

struct listing {
	flows_fn *fn;
	void *arg;
	struct nl_list wrong; /* connections whose mark must change */
};

static int on_connection(void *arg, const struct nl_msg *m)
{
	struct listing *l = arg;
	struct flows_connection c;
	struct nl_ct ct;

	if (nl_ct_decode(m, &ct) != 0)
		return 0;
	c = (struct flows_connection){
		{ct.from, ct.connection.answers, ct.connection.proto, ct.connection.answers_port},
		.from_port = ct.from_port,
		.picked_up = ct.picked_up,
		.ended = ct.mark & NETPOL_ENDED,
		.open = !ct.closed,
		.answered = ct.answered,
		.like_probe = ct.brief && ct.from_port >= PACKET_PORTS,
	};
	if (l->fn(l->arg, &c) == c.ended || (!c.ended && flows_is_local(&ct.from)))
		return 0;
	return nl_list_add(&l->wrong, m);
}

/* Leaves the socket open. */
static int list(struct nlsock *s, struct arena *a, nlsock_msg_fn *fn, void *arg, struct err *err)
{
	const int r = nlsock_open(s, NETLINK_NETFILTER, arena_calloc(a, 1, NLSOCK_RX_BYTES), err);
	struct nl_buf b = NL_REQUEST;

	nl_ct_get_all(&b, nlsock_seq(s));
	return r < 0 ? r : nlsock_dump(s, &b, fn, arg, err);
}

/* 1 = done, 0 = the connection has ended meanwhile. */
static int change(struct nlsock *s, struct nl_buf *b, struct err *err)
{
	struct nl_ack ack;
	const int r = nlsock_request(s, b, NULL, NULL, &ack);

	if (r < 0 && r != -ENOENT)
		return err_set(err, r, "cannot change a connection: %s", strerror(-r));
	return r == 0;
}

int flows_each(flows_fn *fn, void *arg, struct err *err)
{
	struct arena a = {0};
	struct listing l = {fn, arg, {&a}};
	struct nlsock s = NLSOCK_CLOSED;
	int n = 0, r = list(&s, &a, on_connection, &l, err);

	for (size_t i = 0; r >= 0 && i < l.wrong.n; i++) {
		struct nl_buf b = NL_REQUEST;
		struct nl_ct ct;

		nl_ct_decode(&l.wrong.v[i], &ct);
		nl_ct_mark(&b, nlsock_seq(&s), &l.wrong.v[i], ~ct.mark & NETPOL_ENDED,
			   NETPOL_ENDED);
		r = change(&s, &b, err);
		n += r > 0 && !(ct.mark & NETPOL_ENDED);
	}
	nlsock_close(&s);
	arena_fini(&a);
	return r < 0 ? err_wrap(err, r, "conntrack") : n;
}

struct forgetting {
	const struct ip *ip;
	struct nl_list found;
};

static int on_old_connection(void *arg, const struct nl_msg *m)
{
	struct forgetting *f = arg;
	const struct ip *ip;
	struct nl_ct ct;

	if (nl_ct_decode(m, &ct) != 0)
		return 0;
	ip = &f->ip[!ip_is_v4(&ct.from)];
	if (!ip_is_set(ip) || (!ip_eq(ip, &ct.from) && !ip_eq(ip, &ct.connection.answers)))
		return 0;
	return nl_list_add(&f->found, m);
}

int flows_forget(const struct ip ip[IPV__COUNT], struct err *err)
{
	struct arena a = {0};
	struct forgetting f = {ip, {&a}};
	struct nlsock s = NLSOCK_CLOSED;
	int r = list(&s, &a, on_old_connection, &f, err);

	for (size_t i = 0; r >= 0 && i < f.found.n; i++) {
		struct nl_buf b = NL_REQUEST;

		nl_ct_del_listed(&b, nlsock_seq(&s), &f.found.v[i]);
		r = change(&s, &b, err);
	}
	nlsock_close(&s);
	arena_fini(&a);
	return r < 0 ? err_wrap(err, r, "conntrack") : 0;
}

/* ---- denied packets ---- */

int flows_listen(struct nlsock *ret, struct err *err)
{
	uint8_t rx[NLSOCK_RX_BYTES];
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack;
	int r = nlsock_open(ret, NETLINK_NETFILTER, rx, err);

	if (r < 0)
		return r;
	nl_nflog_bind(&b, nlsock_seq(ret), NFT_LOG_GROUP);
	r = nlsock_request(ret, &b, NULL, NULL, &ack);
	ret->rx = NULL;
	if (r == 0)
		return 0;
	nlsock_close(ret);
	if (r == -EPERM)
		return err_set(
			err, r,
			"another program reads nflog group %d: /proc/net/netfilter/nfnetlink_log "
			"has its port",
			NFT_LOG_GROUP);
	return err_set(err, r, "the kernel has no nflog (%s): modprobe nfnetlink_log",
		       strerror(-r));
}

struct hearing {
	flows_denied_fn *fn;
	void *arg;
};

static int on_packet(void *arg, const struct nl_msg *m)
{
	const struct hearing *h = arg;
	struct netpol_packet packet;

	if (nl_nflog_decode(m, &packet))
		h->fn(h->arg, &packet);
	return 0;
}

void flows_hear(struct nlsock *s, flows_denied_fn *fn, void *arg)
{
	uint8_t rx[NLSOCK_RX_BYTES];

	s->rx = rx;
	nlsock_drain(s, on_packet, &(struct hearing){fn, arg});
	s->rx = NULL;
}
