/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/pod.h"

#include <errno.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "cni/call.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/netns.h"

/* The longest wait for a veth to come up; the reference plugin waits 2.55 s. */
#define UP_TIMEOUT_MS  5000
/* The longest wait for duplicate address detection, as in the reference plugin. */
#define DAD_TIMEOUT_MS 10000

/* All netlink sockets share this receive buffer. Its unused pages need no memory. */
static uint8_t rx[NLSOCK_RX_BYTES];

int pod_open(struct pod *p, struct err *err)
{
	p->netns_fd = p->host_fd = -1;
	p->host = p->inside = NLSOCK_CLOSED;
	p->created = p->inherits_big_tcp = false;
	for (size_t i = 0; i < ARRAY_SIZE(p->index); i++)
		p->index[i] = 0;
	return nlsock_open(&p->host, NETLINK_ROUTE, rx, err);
}

void pod_close(struct pod *p)
{
	nlsock_close(&p->host);
	nlsock_close(&p->inside);
	file_close(&p->netns_fd);
	file_close(&p->host_fd);
}

int pod_enter(struct pod *p, struct err *err)
{
	int r;

	if (p->inside.fd >= 0)
		return 0;
	r = netns_open_own(&p->host_fd, err);
	if (r == 0)
		r = netns_enter(p->netns_fd, err);
	return r < 0 ? r : nlsock_open(&p->inside, NETLINK_ROUTE, rx, err);
}

int pod_leave(struct pod *p, struct err *err)
{
	int r;

	if (p->host_fd < 0)
		return 0;
	nlsock_close(&p->inside);
	r = netns_enter(p->host_fd, err);
	close(TAKE_FD(p->host_fd));
	return r;
}

/* ---- requests ---- */

int pod_explain(int code, const struct nl_ack *ack, const char *what, struct err *err)
{
	return err_set(err, code, "%s: %s%s%s", what, strerror(-code), ack->text[0] ? ": " : "",
		       ack->text);
}

int pod_request(struct nlsock *s, struct nl_buf *b, bool fits, const char *what, struct err *err)
{
	struct nl_ack ack = {0};
	int r = fits ? nlsock_request(s, b, NULL, NULL, &ack) : -EMSGSIZE;

	return r < 0 ? pod_explain(r, &ack, what, err) : 0;
}

/* Collects the reply to a request for one interface. `seq` and `port` identify the reply, because
 * the socket may also receive notifications about other interfaces. */
struct looking {
	uint32_t seq, port;
	struct nl_link link;
};

static int on_link(void *arg, const struct nl_msg *m)
{
	struct looking *l = arg;

	if (m->type != RTM_NEWLINK || m->seq != l->seq || m->port != l->port)
		return 0;
	return MIN(nl_link_decode(m, &l->link), 0);
}

int pod_link(struct nlsock *s, uint32_t ifindex, const char *name, struct nl_link *ret,
	     struct err *err)
{
	struct looking l = {.seq = nlsock_seq(s), .port = s->port};
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack;
	int r;

	if (!nl_link_get(&b, ifindex, name, l.seq))
		return err_set(err, -EMSGSIZE, "cannot look up %s: %s", name, strerror(EMSGSIZE));
	r = nlsock_request(s, &b, on_link, &l, &ack);
	if (r == -ENODEV)
		return POD_NO_LINK;
	if (r < 0) {
		pod_explain(r, &ack, name, err);
		return err_wrap(err, r, "cannot look up");
	}
	*ret = l.link;
	return 0;
}

int pod_create(struct nlsock *s, struct nl_buf *b, uint32_t seq, struct nl_link *ret,
	       struct nl_ack *ret_ack)
{
	struct looking l = {.seq = seq, .port = s->port};
	int r = nlsock_request(s, b, on_link, &l, ret_ack);

	if (r == 0)
		*ret = l.link;
	return r;
}

/* ---- dumps ---- */

int pod_links(struct nlsock *s, struct arena *a, struct nl_link **ret, size_t *ret_n,
	      struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_list all = {a};
	int r;

	nl_link_dump(&b, nlsock_seq(s));
	r = nlsock_list(s, &b, &all, err);
	*ret = arena_array(a, struct nl_link, all.n);
	*ret_n = 0;
	for (size_t i = 0; i < all.n; i++)
		*ret_n += nl_link_decode(&all.v[i], *ret + *ret_n) == 0;
	return r;
}

int pod_addrs(struct nlsock *s, uint32_t ifindex, bool v6, struct arena *a, struct pod_addrs *ret,
	      struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_list all = {a};
	struct nl_addr addr;
	int r;

	nl_pod_dump_addrs(&b, v6, ifindex, nlsock_seq(s));
	r = nlsock_list(s, &b, &all, err);
	*ret = (struct pod_addrs){.v = arena_array(a, struct cidr, all.n)};
	for (size_t i = 0; i < all.n; i++) {
		if (nl_addr_decode(&all.v[i], &addr) == 0 && addr.ifindex == ifindex)
			ret->v[ret->n++] = addr.cidr;
	}
	return r;
}

int pod_routes(struct nlsock *s, struct arena *a, struct nl_route **ret, size_t *ret_n,
	       struct err *err)
{
	struct nl_list all = {a};
	int r = 0;

	for (int v6 = 0; r == 0 && v6 < 2; v6++) {
		struct nl_buf b = NL_REQUEST;

		nl_pod_dump_routes(&b, v6, nlsock_seq(s));
		r = nlsock_list(s, &b, &all, err);
	}
	*ret = arena_array(a, struct nl_route, all.n);
	*ret_n = 0;
	for (size_t i = 0; i < all.n; i++)
		*ret_n += nl_route_decode(&all.v[i], *ret + *ret_n) == 0;
	return r;
}

/* Reads a sysctl of br_netfilter. Without that module the file is missing, which counts as off. */
bool pod_is_filtered(bool v6)
{
	return file_is_on("/proc/sys/net/bridge/bridge-nf-call-%s", v6 ? "ip6tables" : "iptables");
}

/* ---- waiting ---- */

static int ignore(void *arg, const struct nl_msg *m)
{
	(void)arg;
	(void)m;
	return 0;
}

#define NOT_YET 1

struct waiting {
	struct pod *p;
	struct nlsock *s;
	unsigned group; /* the netlink group that announces the change */
	uint64_t timeout_ms;
	/* Checks the awaited condition. If the callback returns NOT_YET, it also sets `err` to the
	 * message to show after a timeout. */
	int (*look)(struct waiting *w, struct err *err);
	const char *name;
	struct nl_link link;
	const struct ip *ip;
	bool found;
	/* An address that has failed duplicate address detection; unset = none. */
	struct ip duplicate;
};

static int wait_until(struct waiting *w, struct err *err)
{
	const uint64_t end_ms = clock_ms() + w->timeout_ms;

	for (bool joined = false;; joined = true) {
		struct pollfd fd = {.fd = w->s->fd, .events = POLLIN};
		const uint64_t t = clock_ms();
		struct err why = {0};
		int r = w->look(w, &why);

		if (r == 0)
			return 0;
		if (r < 0 || t >= end_ms)
			return err_set(err, r < 0 ? r : -ETIMEDOUT, "%s", why.text);
		if (call_stopped())
			return err_set(err, -EINTR, "stopped by a signal");
		/* Joins the netlink group, and then checks again without waiting, because the
		 * change may have happened just before the join. */
		r = joined ? 0 : nlsock_join(w->s, w->group, err);
		if (r < 0)
			return r;
		if (joined)
			poll(&fd, 1, (int)(end_ms - t));
		nlsock_drain(w->s, ignore, NULL); /* lost notifications do not matter */
	}
}

static int look_at_link(struct waiting *w, struct err *err)
{
	const int r = pod_link(w->s, w->p->index[CNI_PLAN_HOST], "the veth", &w->link, err);

	if (r != 0)
		return r < 0 ? r : err_set(err, -ENODEV, "the veth was deleted meanwhile");
	if (w->link.operational)
		return 0;
	return err_set(err, NOT_YET, "%s in error state: %s", w->name,
		       nl_pod_operstate_name(w->link.operstate));
}

int pod_wait_up(struct pod *p, const char *what, struct nl_link *ret, struct err *err)
{
	struct waiting w = {
		.p = p,
		.s = &p->host,
		.group = RTNLGRP_LINK,
		.timeout_ms = UP_TIMEOUT_MS,
		.look = look_at_link,
		.name = what,
	};
	const int r = wait_until(&w, err);

	if (r == 0)
		*ret = w.link;
	return r;
}

static int on_dad(void *arg, const struct nl_msg *m)
{
	struct waiting *w = arg;
	struct nl_addr addr;

	if (nl_addr_decode(m, &addr) != 0 || addr.ifindex != w->p->index[CNI_PLAN_POD])
		return 0;
	w->found |= addr.tentative;
	if (addr.duplicate)
		w->duplicate = addr.cidr.ip;
	return 0;
}

static int look_at_addresses(struct waiting *w, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	char text[IP_STRLEN];
	int r;

	w->found = false;
	nl_pod_dump_addrs(&b, true, w->p->index[CNI_PLAN_POD], nlsock_seq(w->s));
	r = nlsock_dump(w->s, &b, on_dad, w, err);
	if (r >= 0 && ip_is_set(&w->duplicate))
		return err_set(err, -EADDRINUSE,
			       "failed to settle addresses for \"%s\": link %s has address %s "
			       "in DADFAILED state: somebody else has it",
			       w->name, w->name, ip_format(&w->duplicate, text));
	if (r < 0 || (r == 0 && !w->found))
		return r;
	return err_set(err, NOT_YET,
		       "failed to settle addresses for \"%s\": link %s still has "
		       "tentative addresses after %d seconds",
		       w->name, w->name, DAD_TIMEOUT_MS / 1000);
}

int pod_wait_dad(struct pod *p, const char *ifname, struct err *err)
{
	return wait_until(
		&(struct waiting){
			.p = p,
			.s = &p->inside,
			.group = RTNLGRP_IPV6_IFADDR,
			.timeout_ms = DAD_TIMEOUT_MS,
			.look = look_at_addresses,
			.name = ifname,
		},
		err);
}

static int on_route(void *arg, const struct nl_msg *m)
{
	struct waiting *w = arg;
	struct nl_route route;

	w->found |= nl_route_decode(m, &route) == 0 && route.type == RTN_LOCAL &&
		    ip_eq(&route.dst.ip, w->ip);
	return 0;
}

static int look_at_routes(struct waiting *w, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	char text[IP_STRLEN];
	int r;

	nl_pod_dump_routes(&b, true, nlsock_seq(w->s));
	r = nlsock_dump(w->s, &b, on_route, w, err);
	if (r < 0 || w->found)
		return MIN(r, 0);
	return err_set(err, NOT_YET, "the kernel does not use the address %s after %d seconds",
		       ip_format(w->ip, text), DAD_TIMEOUT_MS / 1000);
}

/* Returns whether the pod interface has a carrier. A veth that this plugin has created always
 * counts as having a carrier, even if the kernel does not report that yet. */
static bool has_carrier(struct pod *p)
{
	struct nl_link link;

	return p->index[CNI_PLAN_HOST] ||
	       (pod_link(&p->inside, p->index[CNI_PLAN_POD], "the pod's link", &link, NULL) == 0 &&
		link.running);
}

int pod_wait_addresses(struct pod *p, const struct cni_result *result, struct err *err)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < result->n_ips; i++) {
		struct waiting w = {
			.p = p,
			.s = &p->inside,
			.group = RTNLGRP_IPV6_ROUTE,
			.timeout_ms = DAD_TIMEOUT_MS,
			.look = look_at_routes,
			.ip = &result->ips[i].address.ip,
		};

		if (ip_is_v4(w.ip))
			continue;
		r = pod_enter(p, err);
		if (r == 0 && has_carrier(p))
			r = wait_until(&w, err);
	}
	return r;
}

/* Sets the interface's MAC address again. With arp_notify, the kernel then announces the IPv4
 * addresses, even though the MAC address is unchanged (inetdev_event(), NETDEV_CHANGEADDR). */
void pod_announce(struct pod *p, const struct mac *mac)
{
	struct nl_buf b = NL_REQUEST;
	bool fits = nl_pod_set_mac(&b, p->index[CNI_PLAN_POD], mac, nlsock_seq(&p->inside));

	pod_request(&p->inside, &b, fits, "announcing", NULL);
}
