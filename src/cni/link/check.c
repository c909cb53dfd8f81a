/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/link/check.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "cni/delegate.h"
#include "os/netns.h"
#include "wire/cni/cni.h"

static const char *text_of(const char *s)
{
	return s ? s : "";
}

int check_link(struct nlsock *s, const struct cni_iface *i, bool in_pod, struct nl_link *ret,
	       struct err *err)
{
	int r;

	if (!*i->name)
		return err_set(err, -EINVAL, "Interface name missing");
	r = pod_link(s, 0, i->name, ret, err);
	if (r < 0)
		return r;
	if (r == POD_NO_LINK)
		return err_set(err, -ENODEV, "Interface name %s not found", i->name);
	if (in_pod && !*text_of(i->sandbox))
		return err_set(err, -EINVAL, "Interface %s is expected to be in a sandbox",
			       i->name);
	if (!in_pod && *text_of(i->sandbox))
		return err_set(err, -EINVAL, "Interface %s should not be in sandbox", i->name);
	return 0;
}

bool check_mac_differs(const struct cni_iface *i, const struct nl_link *link)
{
	struct mac want;

	/* Compares parsed MAC addresses, not text. The tuning plugin copies the address into the
	 * result as it was configured, such as 02-00-00-00-00-0A. */
	return *text_of(i->mac) && !(mac_parse(i->mac, &want) && mac_eq(&want, &link->mac));
}

static const struct cni_iface *check_pod_iface(const struct link_check *x)
{
	const struct cni_iface *found = NULL;

	for (size_t i = 0; i < x->prev->n_ifaces; i++) {
		const struct cni_iface *iface = &x->prev->ifaces[i];

		if (strcmp(iface->name, x->c->env.ifname) == 0 &&
		    strcmp(text_of(iface->sandbox), x->c->env.netns) == 0)
			found = iface;
	}
	return found;
}

int check_pod_link(struct link_check *x, enum nl_link_kind kind, struct err *err)
{
	const struct cni_iface *i = check_pod_iface(x);
	char mac[MAC_STRLEN];
	int r;

	if (!i)
		return err_set(err, -EINVAL,
			       "Sandbox in prevResult  doesn't match configured netns: %s",
			       x->c->env.netns);
	r = pod_enter(x->pod, err);
	if (r == 0)
		r = check_link(&x->pod->inside, i, true, &x->link, err);
	if (r < 0)
		return r;
	if (kind != NL_LINK_OTHER && x->link.kind != kind)
		return err_set(err, -EINVAL, "Error: Container interface %s not of type %s",
			       i->name, nl_link_kind_names[kind]);
	if (check_mac_differs(i, &x->link))
		return err_set(err, -EINVAL, "Interface %s Mac %s doesn't match container Mac: %s",
			       i->name, i->mac, mac_format(&x->link.mac, mac));
	return 0;
}

/* Returns whether the route exists. An unset `gw` matches any gateway. */
static bool has_route(const struct nl_route *routes, size_t n, const struct cidr *dst, bool v6,
		      const struct ip *gw, uint32_t table)
{
	const struct cidr want = cidr_masked(dst);

	for (size_t i = 0; i < n; i++) {
		if (routes[i].v6 == v6 && routes[i].table == table &&
		    cidr_eq(&routes[i].dst, &want) && (!ip_is_set(gw) || ip_eq(gw, &routes[i].via)))
			return true;
	}
	return false;
}

static int check_addrs(struct link_check *x, const struct nl_route *routes, size_t n_routes,
		       struct err *err)
{
	struct arena *a = x->c->arena;
	struct pod_addrs addrs[2];
	int r = 0;

	for (int v6 = 0; r == 0 && v6 < 2; v6++)
		r = pod_addrs(&x->pod->inside, x->link.ifindex, v6, a, &addrs[v6], err);
	for (size_t i = 0; r == 0 && i < x->prev->n_ips; i++) {
		const struct cni_ip *ip = &x->prev->ips[i];
		const int v6 = !ip_is_v4(&ip->address.ip);
		char text[CIDR_STRLEN];
		bool found = false;

		for (size_t j = 0; j < addrs[v6].n; j++)
			found |= cidr_eq(&addrs[v6].v[j], &ip->address);
		if (!found)
			return err_set(err, -EINVAL, "Failed to match addr %s on interface %s",
				       cidr_format(&ip->address, text), x->c->env.ifname);
		if (!has_route(routes, n_routes, &ip->address, v6, &(struct ip){{0}},
			       RT_TABLE_MAIN))
			return err_set(err, -EINVAL, "Failed to find Gateway %s for interface %s",
				       ip_format(&ip->gateway, text), x->c->env.ifname);
	}
	return r;
}

static int check_routes(struct link_check *x, const struct nl_route *routes, size_t n,
			struct err *err)
{
	for (size_t i = 0; i < x->prev->n_routes; i++) {
		const struct cni_route *want = &x->prev->routes[i];
		const struct ip any = {{0}}, *gw = want->dst.len == 0 ? &any : &want->gw;
		char dst[CIDR_STRLEN], via[IP_STRLEN];

		if (!has_route(routes, n, &want->dst, !ip_is_v4(&want->dst.ip), gw,
			       want->has_table ? (uint32_t)want->table : RT_TABLE_MAIN))
			return err_set(err, -EINVAL,
				       "Expected Route {%s via %s} not found in routing table",
				       cidr_is_set(&want->dst) ? cidr_format(&want->dst, dst)
							       : "::/0",
				       ip_format(&want->gw, via));
	}
	return 0;
}

int check_routing(struct link_check *x, struct err *err)
{
	struct nl_route *routes;
	size_t n;
	int r;

	r = pod_routes(&x->pod->inside, x->c->arena, &routes, &n, err);
	if (r == 0)
		r = check_addrs(x, routes, n, err);
	if (r == 0)
		r = check_routes(x, routes, n, err);
	/* If a check has failed and the interface is down, reports that state as the cause. The
	 * kernel removes routes and IPv6 addresses from an interface that goes down. */
	return r < 0 && !x->link.up ? err_set(err, -ENETDOWN, "Interface %s is down", x->link.name)
				    : r;
}

int check_run(struct call *c, const void *conf, bool needs_ipam, check_fn *compare)
{
	struct link_check x = {
		.c = c,
		.conf = conf,
		.prev = &c->conf.prev,
		.pod = arena_new(c->arena, struct pod),
	};
	struct err err = {0};
	int r;

	r = pod_open(x.pod, &err);
	if (r == 0)
		r = netns_open(c->env.netns, &x.pod->netns_fd, &err);
	if (r != 0) {
		pod_close(x.pod);
		return cni_fail(c->error, CNI_CODE_PLAIN, "failed to open netns \"%s\": %s",
				c->env.netns, err.text);
	}
	r = needs_ipam || *c->conf.ipam_type ? delegate_run(c, CNI_CHECK, c->conf.ipam_type) : 0;
	if (r < 0) {
		pod_close(x.pod);
		return r;
	}
	r = cni_decode_prev(c->root, c->arena, &c->conf, &err);
	if (r == 0)
		r = c->conf.has_prev ? compare(&x, &err)
				     : err_set(&err, -EINVAL, "Required prevResult missing");
	pod_close(x.pod);
	return r < 0 ? call_fail(c, &err) : 0;
}
