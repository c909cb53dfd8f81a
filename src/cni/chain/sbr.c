/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin sbr: source-based routing for an interface that an earlier plugin has made. */
#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "cni/chain/inside.h"
#include "cni/plugins.h"
#include "cni/pod.h"
#include "core/cni/sbr.h"
#include "wire/cni/cni.h"
#include "wire/cni/sbr.h"
#include "wire/nl/rule.h"

struct adding {
	struct call *c;
	struct inside in;
	uint32_t ifindex;
	struct nl_route *routes; /* the interface's routes in the main table */
	struct sbr_input input;
};

/* ---- reading ---- */

/* Lists the routing rules of IPv4 and IPv6. */
static int read_rules(struct inside *in, struct nl_list *to, struct err *err)
{
	int r = 0;

	for (int v6 = 0; r == 0 && v6 < 2; v6++) {
		struct nl_buf b = NL_REQUEST;

		nl_rule_dump(&b, v6, nlsock_seq(&in->sock));
		r = nlsock_list(&in->sock, &b, to, err);
	}
	return r;
}

/* Selects the interface's addresses from prevResult. Addresses that name no interface are
 * included. */
static int choose_ips(struct adding *x, struct err *err)
{
	const struct cni_result *prev = &x->c->conf.prev;
	struct cni_ip *ips = arena_array(x->c->arena, struct cni_ip, prev->n_ips);

	if (prev->n_ips == 0)
		return err_set(err, -EINVAL, "No IP addresses supplied on interface: %s",
			       x->c->env.ifname);
	for (size_t i = 0; i < prev->n_ips; i++) {
		const int32_t iface = prev->ips[i].iface;

		if (iface < 0 || (size_t)iface >= prev->n_ifaces ||
		    strcmp(prev->ifaces[iface].name, x->c->env.ifname) == 0)
			ips[x->input.n_ips++] = prev->ips[i];
	}
	x->input.ips = ips;
	return 0;
}

static int find_link(struct inside *in, const char *ifname, uint32_t *ret, struct err *err)
{
	struct nl_link link;
	int r = pod_link(&in->sock, 0, ifname, &link, err);

	if (r == 0)
		*ret = link.ifindex;
	return r;
}

/* Reads the interface's routes, and the numbers of the routing tables in use. A table is in use if
 * a rule or a route refers to it. */
static int read_tables(struct adding *x, struct err *err)
{
	struct nl_list rules = {x->c->arena};
	size_t n_routes;
	struct sbr_route *own;
	uint32_t *tables;
	int r;

	r = find_link(&x->in, x->c->env.ifname, &x->ifindex, err);
	if (r != 0)
		return r < 0 ? r
			     : err_set(err, -ENODEV,
				       "Cannot find network interface %s: Link not found",
				       x->c->env.ifname);
	if ((r = read_rules(&x->in, &rules, err)) < 0)
		return err_wrap(err, r, "Failed to list all rules");
	if ((r = pod_routes(&x->in.sock, x->c->arena, &x->routes, &n_routes, err)) < 0)
		return err_wrap(err, r, "Failed to list all routes");
	x->input.tables = tables = arena_array(x->c->arena, uint32_t, rules.n + n_routes);
	x->input.routes = own = arena_array(x->c->arena, struct sbr_route, n_routes);
	for (size_t i = 0; i < rules.n; i++) {
		struct nl_rule rule;

		if (nl_rule_decode(&rules.v[i], &rule) == 0)
			tables[x->input.n_tables++] = rule.table;
	}
	for (size_t i = 0; i < n_routes; i++) {
		const struct nl_route route = x->routes[i];

		tables[x->input.n_tables++] = route.table;
		if (route.table != RT_TABLE_MAIN || route.oif != x->ifindex)
			continue;
		x->routes[x->input.n_routes] = route;
		own[x->input.n_routes++] = (struct sbr_route){
			.src = route.src,
			.gw = route.via,
			.on_link = route.scope == RT_SCOPE_LINK,
		};
	}
	return 0;
}

/* ---- changing ---- */

static bool encode(struct adding *x, const struct sbr_op *op, struct nl_buf *b)
{
	const uint32_t seq = nlsock_seq(&x->in.sock);
	const struct cni_ip *ips = x->input.ips;
	struct cni_route route;

	switch (op->type) {
	case SBR_RULE:
		return nl_rule_add(b, &ips[op->i].address.ip, op->table, seq);
	case SBR_GATEWAY:
		route = (struct cni_route){
			.gw = op->gateway,
			.has_table = true,
			.table = (int32_t)op->table,
		};
		if (ip_is_v4(&op->gateway))
			route.dst.ip = ip_from_v4(0);
		return nl_pod_add_route(b, x->ifindex, &route, seq);
	case SBR_COPY:
		return nl_rule_set_route(b, &x->routes[op->i], op->table, seq);
	case SBR_DELETE:
		return nl_rule_del_route(b, &x->routes[op->i], seq);
	case SBR_HINT:
		return nl_rule_set_hint(b, x->ifindex, &ips[op->i].address, seq);
	}
	return false;
}

static const char *const failures[] = {
	[SBR_RULE] = "Failed to add rule",	   [SBR_GATEWAY] = "Failed to add default route",
	[SBR_COPY] = "Failed to readd route",	   [SBR_DELETE] = "Failed to delete route",
	[SBR_HINT] = "Failed to add subnet route",
};

static int run(struct adding *x, const struct sbr_plan *plan, struct err *err)
{
	for (size_t i = 0; i < plan->n; i++) {
		const struct sbr_op *op = &plan->ops[i];
		struct nl_buf b = NL_REQUEST;
		int r;

		/* A signal aborts the plan only before a required op. Optional ops come last, and
		 * are never undone. */
		if (!op->optional && call_stopped())
			return err_set(err, -EINTR, "stopped by a signal");
		r = inside_change(&x->in, &b, encode(x, op, &b), failures[op->type], err);
		if (r < 0 && !op->optional)
			return r;
	}
	return 0;
}

/* Returns a plan with routing rules but no routes. It is used if the configuration names a routing
 * table, which another program then fills. */
static struct sbr_plan rules_only(const struct adding *x, uint32_t table)
{
	struct sbr_plan plan = {.n = x->input.n_ips};

	plan.ops = arena_array(x->c->arena, struct sbr_op, plan.n);
	for (size_t i = 0; i < plan.n; i++)
		plan.ops[i] = (struct sbr_op){SBR_RULE, .table = table, .i = i};
	return plan;
}

static int sbr_add(struct call *c, struct cni_result *ret)
{
	struct adding x = {.c = c};
	struct cni_sbr conf;
	struct err err = {0};
	struct sbr_plan plan;
	int r;

	if (cni_sbr_conf(c->root, c->arena, &conf, &err) < 0 ||
	    cni_decode_prev(c->root, c->arena, &c->conf, &err) < 0)
		return call_fail(c, &err);
	if (!c->conf.has_prev)
		return cni_fail(c->error, CNI_CODE_PLAIN,
				"This plugin must be called as chained plugin");
	memcpy(x.input.gateways, conf.gateways, sizeof(conf.gateways));
	x.input.hints = conf.hints;
	r = choose_ips(&x, &err);
	if (r == 0)
		r = inside_enter(c->env.netns, c->arena, &x.in, &err);
	/* Locks the pod's namespace, so that two calls do not choose the same routing table. */
	if (r == 0)
		r = inside_lock(&x.in, &err);
	if (r == 0 && !conf.table)
		r = read_tables(&x, &err);
	if (r != 0)
		return call_fail(c, &err);
	plan = conf.table ? rules_only(&x, conf.table) : sbr_plan(&x.input, c->arena);
	if (run(&x, &plan, &err) < 0) {
		inside_undo(&x.in);
		return call_fail(c, &err);
	}
	*ret = c->conf.prev;
	return 0;
}

/* ---- DEL ---- */

/* Deletes the routing rules for the addresses of the interface. The kernel deletes routes together
 * with the interface. */
static int del_rules(struct call *c, struct inside *in, uint32_t table, struct err *err)
{
	struct pod_addrs addrs[IPV__COUNT];
	struct nl_list rules = {c->arena};
	uint32_t ifindex;
	int r, worst = 0;

	r = find_link(in, c->env.ifname, &ifindex, err);
	for (int v = 0; r == 0 && v < IPV__COUNT; v++)
		r = pod_addrs(&in->sock, ifindex, v == IPV6, c->arena, &addrs[v], err);
	if (r == 0)
		r = read_rules(in, &rules, err);
	if (r != 0)
		return MIN(r, 0);
	for (size_t i = 0; i < rules.n; i++) {
		struct nl_rule rule = {0};
		const struct pod_addrs *own;
		struct nl_buf b = NL_REQUEST;
		size_t k = 0;

		nl_rule_decode(&rules.v[i], &rule);
		own = &addrs[ip_is_v4(&rule.from.ip) ? IPV4 : IPV6];
		while (k < own->n && !ip_eq(&own->v[k].ip, &rule.from.ip))
			k++;
		if (k == own->n || (table && rule.table != table))
			continue;
		r = pod_request(&in->sock, &b, nl_rule_del(&b, &rules.v[i], nlsock_seq(&in->sock)),
				"Failed to delete rule", err);
		if (r != -ENOENT)
			worst = MIN(worst, r);
	}
	return worst;
}

static int sbr_del(struct call *c)
{
	struct cni_sbr conf = {0};
	struct err err = {0};
	struct inside in;
	int r;

	/* Ignores an invalid configuration. The routing rules are then deleted whichever table they
	 * refer to. */
	cni_sbr_conf(c->root, c->arena, &conf, NULL);
	r = inside_enter(c->env.netns, c->arena, &in, &err);
	if (r == 0)
		r = del_rules(c, &in, conf.table, &err);
	return r < 0 ? call_fail(c, &err) : 0;
}

/* Checks nothing, like the reference plugin, because an administrator may change routes. */
static int sbr_check(struct call *c)
{
	(void)c;
	return 0;
}

const struct cni_plugin sbr_plugin = {
	.add = sbr_add,
	.del = sbr_del,
	.check = sbr_check,
};
