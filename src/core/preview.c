/* SPDX-License-Identifier: Apache-2.0 */
#include "core/preview.h"

#include "backend/backend.h"
#include "core/netpol/netpol.h"

/* Longer than each wait that delays a part of the plan. */
#define SETTLED_MS 60000

/* A preview does not ask the kernel. Each dump that the brain requests fails at once, so that the
 * brain goes on. */
static void feed(struct brain *b, struct event ev)
{
	struct update u;

	step(b, &ev, &u);
	if (u.flags & UPDATE_DUMP) {
		step(b, &(struct event){ev.now_ms, EVENT_DUMP_BEGIN, .dump_begin = {u.dump_kinds}},
		     &u);
		step(b, &(struct event){ev.now_ms, EVENT_DUMP_END, .dump_end = {.code = -1}}, &u);
	}
}

/* With one policy and no list, the brain leaves the tables for policies as they are. */
static void feed_policy(struct brain *b, const struct netpol *np, uint64_t now_ms)
{
	struct netpol_news news = {NETPOL_NEWS_MODE, .mode = np->mode};
	size_t at = 0;

	news.item = store_next(&np->store, NETPOL_BIT(NETPOL_POLICY), &at);
	if (!news.item)
		return;
	feed(b, (struct event){now_ms, EVENT_NETPOL, .netpol = &news});
	news.type = NETPOL_NEWS_PUT;
	feed(b, (struct event){now_ms, EVENT_NETPOL, .netpol = &news});
}

struct brain *preview_new(struct brain *now, const struct brain_conf *conf,
			  const struct netconf *net, const struct uplink *uplink, uint64_t now_ms)
{
	struct brain *b = brain_new(conf);
	const struct transport t = backend_transport(net);
	struct brain_keep known = {0};

	if (now) {
		brain_keep(now, &known);
		feed_policy(b, brain_netpol(now), now_ms);
	}
	feed(b, (struct event){now_ms, EVENT_CONFIG, .config = {net, NULL}});
	feed(b, (struct event){now_ms, EVENT_UPLINK, .uplink = {.uplink = uplink}});
	feed(b, (struct event){now_ms, EVENT_LIST_BEGIN});
	for (size_t i = 0; i < known.n; i++) {
		struct lease l = known.peers[i].lease;

		/* Its key or MAC is not known before it has the configuration. */
		if (l.backend != net->backend && (t.encrypted || t.kind == LINK_VXLAN))
			continue;
		if (l.backend != 0)
			l.backend = net->backend;
		l.also = BACKEND_NONE;
		l.held = false;
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			l.half[v6].vni_mark = 0; /* they get the new one, too */
		feed(b, (struct event){now_ms, EVENT_LEASE_PUT,
				       .put = {&l, offers_at(known.offers, known.peers[i].offer)}});
	}
	feed(b, (struct event){now_ms, EVENT_LIST_END});
	if (now && brain_own(now))
		feed(b, (struct event){now_ms, EVENT_OWN,
				       .own = {OWN_HELD, known.own, .expires_s = -1}});
	feed(b, (struct event){now_ms + SETTLED_MS, EVENT_TIMER});
	return b;
}

/* NULL = `network` covers this node's subnet and those of its peers. */
static const struct lease_half *find_uncovered(const struct brain_keep *known,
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

void preview_lost_subnets(struct brain *now, const struct netconf *net, struct text *t)
{
	char network[CIDR_STRLEN], subnet[CIDR_STRLEN], node[IP_STRLEN];
	struct brain_keep known = {0};

	if (brain_phase(now) != PHASE_RUN)
		return;
	brain_keep(now, &known);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const int version = v6 ? 6 : 4;
		const struct lease_half *lost;

		if (!brain_config(now)->enabled[v6] || !cidr_is_set(&known.own->half[v6].subnet))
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
