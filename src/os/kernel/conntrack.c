/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/conntrack.h"

#include <linux/rtnetlink.h>
#include <netinet/in.h>

#include "wire/nl/lookup.h"

struct found {
	const struct hostports *changed, *now;
	struct arena *a;
	struct nl_ct *v;
	size_t n, room;
};

static int on_connection(void *arg, const struct nl_msg *m)
{
	struct found *f = arg;
	struct nl_ct ct;

	if (nl_ct_decode(m, &ct) == 0 && ct.connection.proto == IPPROTO_UDP &&
	    hostport_misleads(f->changed, f->now, &ct.connection)) {
		f->v = arena_room(f->a, f->v, f->n, &f->room, sizeof(ct));
		f->v[f->n++] = ct;
	}
	return 0;
}

/* Returns whether the address is local, as `fib daddr type local` does in the rules. The check
 * protects connections to the same port on other hosts from deletion. */
static bool is_local(struct nlsock *routes, const struct ip *ip)
{
	struct nl_route route;

	return nlsock_route(routes, &(struct nl_lookup_packet){.to = *ip}, &route) == 0 &&
	       route.type == RTN_LOCAL;
}

static void delete_local(struct nlsock *s, const struct found *f)
{
	uint8_t bytes[NLSOCK_BATCH * NL_CT_DEL_BYTES];
	struct nlsock routes = NLSOCK_CLOSED;
	bool local = false;

	if (!f->n || nlsock_open(&routes, NETLINK_ROUTE, s->rx, NULL) < 0)
		return;
	for (size_t first = 0; first < f->n; first += NLSOCK_BATCH) {
		struct nl_buf b = NL_BUF(bytes);

		for (size_t i = first; i < MIN(f->n, first + NLSOCK_BATCH); i++) {
			const struct ip *to = &f->v[i].connection.to;

			if (!i || !ip_eq(to, &f->v[i - 1].connection.to))
				local = is_local(&routes, to);
			if (local)
				nl_ct_del(&b, nlsock_seq(s), &f->v[i]);
		}
		nlsock_batch(s, &b, NULL, NULL, NULL);
	}
	nlsock_close(&routes);
}

void conntrack_forget(struct nlsock *s, bool v6, const struct hostports *changed,
		      const struct hostports *now, struct arena *a)
{
	struct found f = {.changed = changed, .now = now, .a = a};
	struct nl_buf b = NL_REQUEST;
	uint16_t port = 0;
	size_t n_udp = 0;

	for (size_t i = 0; i < changed->n; i++) {
		if (changed->v[i].proto == IPPROTO_UDP)
			port = n_udp++ ? 0 : changed->v[i].port;
	}
	if (!n_udp)
		return;
	nl_ct_get(&b, nlsock_seq(s), v6, IPPROTO_UDP, port);
	nlsock_dump(s, &b, on_connection, &f, NULL);
	delete_local(s, &f);
}

static int on_one(void *arg, const struct nl_msg *m)
{
	return MIN(nl_ct_decode(m, arg), 0);
}

int conntrack_complete(struct nlsock *s, struct nl_ct *ct)
{
	struct nl_buf b = NL_BUF((uint8_t[NL_CT_DEL_BYTES]){0});
	struct nl_ack ack;

	nl_ct_get_same(&b, nlsock_seq(s), ct);
	return nlsock_request(s, &b, on_one, ct, &ack);
}

int conntrack_delete(struct nlsock *s, const struct nl_ct *ct)
{
	struct nl_buf b = NL_BUF((uint8_t[NL_CT_DEL_BYTES]){0});
	struct nl_ack ack;

	nl_ct_del(&b, nlsock_seq(s), ct);
	return nlsock_request(s, &b, NULL, NULL, &ack);
}
