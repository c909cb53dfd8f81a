/* SPDX-License-Identifier: Apache-2.0 */
#include "core/change/preview.h"

#include "backend/backend.h"
#include "core/change/derived.h"
#include "core/netpol/netpol.h"
#include "core/planner/default_backend.h"
#include "core/planner/planner.h"

/* How far the preview advances the clock. This is longer than any wait that delays a plan. */
#define SETTLED_MS 60000

/* Passes an event to the planner. A preview does not read the kernel's state, so each dump that the
 * planner requests fails at once, and the planner continues. */
static void feed(struct planner *pl, struct event ev)
{
	struct update u;

	step(pl, &ev, &u);
	if (u.flags & UPDATE_DUMP) {
		step(pl, &(struct event){ev.now_ms, EVENT_DUMP_BEGIN, .dump_begin = {u.dump_kinds}},
		     &u);
		step(pl, &(struct event){ev.now_ms, EVENT_DUMP_END, .dump_end = {.code = -1}}, &u);
	}
}

/* Passes the policy mode to the planner. Without the lists of policies and Pods, the planner leaves
 * the policy tables unchanged. */
static void feed_policy(struct planner *pl, const struct netpol *np, uint64_t now_ms)
{
	const struct netpol_news news = {NETPOL_NEWS_MODE, .mode = np->mode,
					 .cluster_mode = np->cluster_mode};

	if (netpol_is_off(np))
		return;
	planner_netpol(pl)->tables_seen = np->has_tables || np->tables_seen;
	feed(pl, (struct event){now_ms, EVENT_NETPOL, .netpol = &news});
}

struct planner *preview_new(struct planner *now, const struct planner_conf *conf,
			    const struct netconf *read, const struct uplink *uplink,
			    uint64_t now_ms)
{
	const struct netconf used = now ? default_backend_apply(now, read) : *read, *net = &used;
	struct planner *pl = planner_new(conf);
	const struct transport t = backend_transport(net);
	struct planner_snapshot known = {0};
	struct lease own = {0};

	if (now) {
		planner_snapshot(now, &known);
		own = *known.own;
		derived_preview(now, net, pl, &own);
		feed_policy(pl, planner_netpol(now), now_ms);
		feed(pl, (struct event){now_ms, EVENT_FLOW_HISTORY,
					.flow_history = {planner_flows(now).retention_s}});
		feed(pl, (struct event){now_ms, EVENT_CANARY, .canary = now->learnt.canary});
	}
	/* Pass our Node's id, by which the choice of the default backend finds this node's
	 * lease. */
	if (read->backend_unnamed && now && planner_own(now))
		feed(pl, (struct event){now_ms, EVENT_STORE, .store.id = known.own->node});
	feed(pl, (struct event){now_ms, EVENT_CONFIG, .config = {read, NULL}});
	feed(pl, (struct event){now_ms, EVENT_UPLINK, .uplink = {.uplink = uplink}});
	feed(pl, (struct event){now_ms, EVENT_LIST_BEGIN});
	for (size_t i = 0; i < known.n; i++) {
		struct lease l = known.peers[i].lease;

		/* Skip this peer. Its key or MAC address is not known until it uses the new
		 * backend. */
		if (l.backend != net->backend && (t.encrypted || t.kind == LINK_VXLAN))
			continue;
		if (l.backend != 0)
			l.backend = net->backend;
		l.also = BACKEND_NONE;
		l.held = false;
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			l.half[v6].vni_mark = 0; /* assume that the peers get the new VNI as well */
		feed(pl,
		     (struct event){now_ms, EVENT_LEASE_PUT,
				    .put = {&l, offers_at(known.offers, known.peers[i].offer)}});
	}
	feed(pl, (struct event){now_ms, EVENT_LIST_END});
	if (now && planner_own(now))
		feed(pl,
		     (struct event){now_ms, EVENT_OWN, .own = {OWN_HELD, &own, .expires_s = -1}});
	/* A planner that has just turned IPv6 on waits for another EVENT_UPLINK. */
	feed(pl, (struct event){now_ms, EVENT_UPLINK, .uplink = {.uplink = uplink}});
	feed(pl, (struct event){now_ms + SETTLED_MS, EVENT_TIMER});
	return pl;
}

/* Returns a lease half whose subnet is outside `network`, from our lease or a peer's. Returns NULL
 * if there is none. */
static const struct lease_half *find_uncovered(const struct planner_snapshot *known,
					       const struct cidr *network, bool v6)
{
	if (!cidr_covers(network, &known->own->half[v6].subnet))
		return &known->own->half[v6];
	for (const struct peer *p = known->peers; p < known->peers + known->n; p++) {
		if (p->state[v6] == PEER_OK && !cidr_covers(network, &p->lease.half[v6].subnet))
			return &p->lease.half[v6];
	}
	return NULL;
}

void preview_lost_subnets(struct planner *now, const struct netconf *net, struct text *t)
{
	char network[CIDR_STRLEN], subnet[CIDR_STRLEN], node[IP_STRLEN];
	struct planner_snapshot known = {0};

	if (planner_phase(now) != PHASE_RUN)
		return;
	planner_snapshot(now, &known);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const int version = v6 ? 6 : 4;
		const struct lease_half *lost;

		if (!planner_config(now)->enabled[v6] || !cidr_is_set(&known.own->half[v6].subnet))
			continue;
		if (!net->enabled[v6])
			text_add(t,
				 "EnableIPv%d is off, so running pods lose IPv%d between nodes. "
				 "Move their traffic off it, or set the key to true\n",
				 version, version);
		else if ((lost = find_uncovered(&known, &net->network[v6], v6)))
			text_add(t,
				 "%s %s does not contain the subnet %s of the node at %s. "
				 "Choose a network that contains the subnets of all nodes\n",
				 v6 ? "IPv6Network" : "Network",
				 cidr_format(&net->network[v6], network),
				 cidr_format(&lost->subnet, subnet),
				 ip_format(&lost->public_ip, node));
	}
}
