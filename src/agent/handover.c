/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/handover.h"

#include "agent/journal.h"
#include "base/log.h"

/* The longest wait to learn what runs after this agent. The manifest's grace period is 5 s. */
#define SUCCESSOR_MS  2000
#define REJECT_METRIC 8193 /* higher than the metrics of flannel and of the leak guard */

/* Loden's nftables tables that have the role `role`, and the operations that remove them. */
struct found {
	enum nft_role role;
	struct nft_table tables[FW__COUNT];
	struct op removals[FW__COUNT];
	size_t n;
};

static void on_table(void *arg, const struct object *o)
{
	struct found *f = arg;

	if (o->nft_table->role != f->role || f->n == FW__COUNT)
		return;
	f->tables[f->n] = *o->nft_table;
	f->removals[f->n] = (struct op){OP_DEL, {OBJECT_NFT_TABLE, {&f->tables[f->n]}}};
	f->n++;
}

static int find_tables(const struct handover *h, struct found *found, struct err *err)
{
	const struct os_dump what = {OBJECT_BIT(OBJECT_NFT_TABLE), on_table, found};
	struct os_taken taken = {0};

	return kernel_dump(h->os, &what, &taken, err);
}

static bool may_have_tables(const struct handover *h, enum nft_role role)
{
	struct found found = {.role = role};
	struct err err = {0};

	return find_tables(h, &found, &err) < 0 || found.n > 0;
}

/* Applies the plan. Returns 1 if it has operations and all succeeded, else 0 or -errno. */
static int apply(const struct handover *h, const struct plan *plan, struct err *err)
{
	const struct op_failure *failures = NULL;
	size_t n_failures = 0;
	const int r = kernel_apply(h->os, plan, h->arena, &failures, &n_failures, err);

	if (r < 0)
		return r;
	if (n_failures)
		journal_failures(plan, kernel_devmap(h->os), failures, n_failures);
	return plan->n > 0 && !n_failures;
}

static int remove_tables(const struct handover *h, enum nft_role role, struct err *err)
{
	struct found found = {.role = role};
	const int r = find_tables(h, &found, err);

	return r < 0 ? r : apply(h, &(struct plan){found.removals, found.n}, err);
}

/* Returns why no agent will maintain the tables. */
static const char *reason(const struct handover *h)
{
	return h->successor == SUCCESSOR_NONE ? "Loden is uninstalled"
					      : "the DaemonSet is rolled back";
}

static void remove_guard(const struct handover *h)
{
	struct err err = {0};
	const int r = remove_tables(h, NFT_ROLE_GUARD, &err);

	if (r < 0)
		log_warn("guard.stays", "why=\"%s\"", err.text);
	else if (r > 0)
		log_info("guard.removed", "why=\"%s\"",
			 h->guard_stays ? reason(h) : "--vxlan-guard-stays=false");
}

static void remove_leak_guard(const struct handover *h)
{
	struct err err = {0};
	const int r = remove_tables(h, NFT_ROLE_LEAK_GUARD, &err);

	if (r < 0)
		log_warn("seal.stays", "why=\"%s\"", err.text);
	else if (r > 0)
		log_warn("seal.removed", "why=\"%s: unencrypted pod traffic is no longer dropped\"",
			 reason(h));
}

struct route_item {
	struct route route;
	struct route_item *next;
};

/* Our IPv6 routes through WireGuard interfaces. */
struct routes {
	struct arena *arena;
	bool is_wireguard[DEV__COUNT];
	struct route_item *first;
};

static void on_link(void *arg, const struct object *o)
{
	struct routes *r = arg;

	if (dev_is_overlay(o->link->dev) && o->link->kind == LINK_WIREGUARD)
		r->is_wireguard[o->link->dev] = true;
}

static void on_route(void *arg, const struct object *o)
{
	struct routes *r = arg;
	const bool is_ours = r->is_wireguard[o->route->dev] && o->route->proto == ROUTE_PROTO_LODEN;
	struct route_item *item;

	if (!is_ours || ip_is_v4(&o->route->dst.ip))
		return;
	item = arena_array(r->arena, struct route_item, 1);
	*item = (struct route_item){*o->route, r->first};
	r->first = item;
}

/* Replaces WireGuard's IPv6 routes by an unreachable route. The old routes would keep flannel's
 * vxlan backend from adding its own: the kernel refuses an IPv6 onlink route whose gateway is
 * routed through another interface. An unreachable route has no such effect, and keeps the traffic
 * off the default route. The unreachable route covers the whole pod network, because a longer
 * prefix would take precedence over the route of flannel's wireguard backend. */
static int withdraw_routes6(const struct handover *h, struct err *err)
{
	struct routes routes = {.arena = h->arena};
	struct route reject = {.dst = h->network6,
			       .type = ROUTE_UNREACHABLE,
			       .proto = ROUTE_PROTO_LODEN,
			       .metric = REJECT_METRIC};
	struct op op = {OP_ADD, {OBJECT_ROUTE, {&reject}}};
	const struct plan plan = {&op, 1};
	const struct os_dump links = {OBJECT_BIT(OBJECT_LINK), on_link, &routes};
	const struct os_dump all = {OBJECT_BIT(OBJECT_ROUTE), on_route, &routes};
	struct os_taken taken = {0};
	int r = kernel_dump(h->os, &links, &taken, err);

	if (r == 0)
		r = kernel_dump(h->os, &all, &taken, err);
	if (r == 0 && routes.first)
		r = apply(h, &plan, err);
	if (r <= 0)
		return r;
	for (struct route_item *item = routes.first; item && r >= 0; item = item->next) {
		op = (struct op){OP_DEL, {OBJECT_ROUTE, {&item->route}}};
		r = apply(h, &plan, err);
	}
	return r;
}

static void on_successor(void *arg, enum successor successor, const char *problem)
{
	struct handover *h = arg;

	if (problem[0])
		log_info("policy.successor_unknown", "why=\"%s\"", problem);
	h->successor = successor;
	if (successor == SUCCESSOR_OLDER)
		netpol_agent_give_up(
			h->netpol, "the DaemonSet goes back to a version without NetworkPolicies");
	else if (successor == SUCCESSOR_NONE)
		netpol_agent_give_up(h->netpol, reason(h));
	loop_stop(h->loop);
}

static void on_no_answer(void *arg)
{
	on_successor(arg, SUCCESSOR_AGENT, "the API server has not answered in time");
}

static bool successor_matters(const struct handover *h)
{
	if (cni_installer_has_replaced(h->cni))
		return true;
	return may_have_tables(h, NFT_ROLE_POLICY) || may_have_tables(h, NFT_ROLE_LEAK_GUARD) ||
	       may_have_tables(h, NFT_ROLE_FLOWS) ||
	       (h->guard_stays && may_have_tables(h, NFT_ROLE_GUARD));
}

static void ask_successor(struct handover *h)
{
	struct loop_watch *limit;

	if (!h->source_ops->ask_successor(h->source, on_successor, h))
		return;
	limit = loop_timer(h->loop, on_no_answer, h);
	loop_timer_at(limit, loop_now_ms(h->loop) + SUCCESSOR_MS);
	loop_run(h->loop);
	loop_watch_free(limit);
}

void handover_run(struct handover *h)
{
	struct err err = {0};

	if (h->source_ops->ask_successor && successor_matters(h))
		ask_successor(h);
	/* Only a rollback changes routes and plugins. An uninstall keeps them, because the
	 * installer of the next pod network may itself be a pod. */
	if (h->successor == SUCCESSOR_OLDER) {
		if (cidr_is_set(&h->network6) && withdraw_routes6(h, &err) < 0)
			log_warn("wireguard.routes_stay", "why=\"%s\"", err.text);
		cni_installer_roll_back(h->cni);
	}
	if (h->successor != SUCCESSOR_AGENT) {
		remove_leak_guard(h);
		if (remove_tables(h, NFT_ROLE_FLOWS, &err) < 0)
			log_warn("flows.tables_stay", "why=\"%s\"", err.text);
	}
	if (h->successor != SUCCESSOR_AGENT || !h->guard_stays)
		remove_guard(h);
}
