/* SPDX-License-Identifier: Apache-2.0 */
/* Sends rounds of echo requests during a backend change (core/change/change.h).
 *
 * A peer that accepts both transports gets a full-size request over the main transport. The reply
 * may come over either one. If none comes, a small request shows whether the size is the cause.
 * Each peer that the change waits for also gets a small request over its current route, which shows
 * whether the peer is alive. A request's number identifies the transport that carries it.
 *
 * If the old path is broken, no reply can return over it. Then each node confirms the other's
 * request with a receipt, over the main transport. Receiving a request proves only the direction
 * from the peer to this node. */
#include "backend/node_of.h"
#include "core/planner/planner.h"

/* The most peers that are probed at once, so that their replies fit into the socket's buffer. */
#define SLICE_PEERS 32
#define SLICE_MS    50
#define ROUND_MS    1000
#define QUICK	    30 /* after this many rounds without progress, rounds are SLOW_MS apart */
#define SLOW_MS	    20000
#define SMALL_BYTES 64
#define SMALL_AFTER 3 /* rounds without progress before small requests are sent */
#define HELD_ROUNDS 3 /* rounds of silence before count_held_silence() moves a peer */
#define PEER_ASKS   (2 * IPV__COUNT + 2)

static_assert(BACKEND__COUNT << 7 <= CHANGE_RECEIPT, "backend_path() lies below the flags");

static uint16_t number_of(const struct netconf *net)
{
	return CHANGE_NUMBERS | backend_path(net);
}

static bool may_move(const struct peer *p)
{
	return p->both && p->second;
}

/* Returns the IP families, as bits, in which a probe must confirm the peer's new path before the
 * peer moves. */
static unsigned to_prove(const struct planner *pl, const struct peer *p)
{
	if (!may_move(p))
		return pl->learnt.change.firewall[0] ? 0 : change_holds(pl, p);
	if (!backend_is_heard(&pl->learnt.net, &pl->published.lease))
		return 0; /* our lease does not offer the main transport yet */
	return (p->state[IPV4] == PEER_OK) << IPV4 | (p->state[IPV6] == PEER_OK) << IPV6;
}

static bool is_asked(const struct planner *pl, const struct peer *p)
{
	if (!change_is_on(&pl->learnt.change))
		return change_holds(pl, p);
	return p->lease.changes && change_awaits(pl, p) &&
	       (pl->learnt.change.asked_all || may_move(p));
}

static void move(struct planner *pl, struct peer *p)
{
	p->lease.moved = true;
	p->lease.held = false;
	p->answered = 0;
	pl->learnt.change.any_moved = true;
	planner_lease_changed(pl);
}

/* Returns whether the change may stop waiting for this peer if it stays silent. Silence alone
 * proves little, because a firewall may drop echo requests. So some other peer must already have
 * moved. And this peer must either not have taken part in the change, or have answered before. */
static bool may_be_dead(const struct change *c, const struct peer *p)
{
	return !may_move(p) && c->count.n_main;
}

static void count_silence(struct planner *pl, struct peer *p, uint64_t n_ticks)
{
	const uint64_t most = may_be_dead(&pl->learnt.change, p) ? CHANGE_GIVE_UP : CHANGE_MUTE;

	p->n_silent = p->alive ? 0 : MIN(p->n_silent + n_ticks, most) & 0x7f;
	p->alive = false;
	if (p->n_silent == CHANGE_GIVE_UP)
		planner_lease_changed(pl);
}

/* Counts the silent rounds of a flannel peer that keeps its old path after a DirectRouting switch.
 * After more than HELD_ROUNDS rounds without an answer on either path, the peer moves without a
 * successful probe. flannel does not confirm our requests, so only the move can restore its
 * traffic. */
static void count_held_silence(struct planner *pl, struct peer *p)
{
	if (p->lease.changes)
		return;
	p->n_silent = p->alive ? 0 : (p->n_silent + 1) & 0x7f;
	p->alive = false;
	if (p->n_silent > HELD_ROUNDS)
		move(pl, p);
}

static void begin_round(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	struct change *c = &l->change;
	const uint64_t n_ticks = (pl->now_ms - c->tick_ms) / CHANGE_TICK_MS;
	const bool lead = netconf_leads6(&l->net);

	c->tick_ms += n_ticks * CHANGE_TICK_MS;
	for (size_t i = 0; i < l->leases.n; i++) {
		struct peer *p = &l->leases.peers[i];

		if (cidr_eq(&p->lease.half[lead].subnet, &l->own.half[lead].subnet))
			c->at = i; /* so that each node probes a different peer first */
		if (change_holds(pl, p))
			count_held_silence(pl, p);
		else if (is_asked(pl, p))
			count_silence(pl, p, n_ticks);
	}
	c->n_left = l->leases.n;
	c->asked_all = ++c->n_idle > QUICK;
}

/* Returns the address to probe in a peer's subnet. IPv6 rounds alternate between the subnet's first
 * address and its gateway address, because either may fail. The first address is also the bridge's
 * anycast address, so the reply may come from the node's own address, which conntrack does not
 * match. The gateway address is missing on a node without a bridge. */
static struct ip address_in(const struct change *c, const struct cidr *subnet)
{
	return node_of_gateway(subnet, ip_is_v4(&subnet->ip) || c->n_idle % 2);
}

/* Builds a full-size echo request over the main transport. It is sent on the link of the standby
 * route to `subnet`. Returns false if that route or its link does not exist. */
static bool ask_by_main(const struct planner *pl, const struct cidr *subnet, struct change_ask *ret)
{
	const struct route key = {.dst = *subnet, .metric = ROUTE_METRIC_STANDBY};
	const ptrdiff_t i =
		netstate_find(&pl->wanted.state, &(struct object){OBJECT_ROUTE, {&key}});
	const struct route *r =
		i < 0 ? NULL : netstate_at(&pl->wanted.state, OBJECT_ROUTE, i).route;
	const struct learnt *l = &pl->learnt;

	if (!r || !pl->pass.devs.dev[r->dev].ifindex)
		return false;
	*ret = (struct change_ask){
		address_in(&l->change, subnet), pl->pass.devs.dev[r->dev].ifindex,
		r->mtu_bytes ?: backend_mtu(&l->net, &l->uplink, !ip_is_v4(&subnet->ip)),
		number_of(&l->net)};
	/* A probe over the uplink gets a source address in the pod network. That tests whether a
	 * cloud or rp_filter refuses such sources. IPv6 probes get no source address, because the
	 * kernel could then ignore the chosen link (ip6_route_output_flags). */
	if (r->dev == DEV_UPLINK && ip_is_v4(&subnet->ip))
		ret->from = l->own.half[IPV4].subnet.ip;
	return true;
}

static struct change_ask small_ask(struct change_ask ask, uint16_t flag)
{
	ask.size_bytes = SMALL_BYTES;
	ask.number |= flag;
	return ask;
}

static size_t ask_peer(const struct planner *pl, struct peer *p, struct change_ask *ret)
{
	const struct learnt *l = &pl->learnt;
	const struct netconf *net = p->second ? &l->change.second : &l->net;
	const bool lead = netconf_leads6(&l->net);
	bool tries_small = l->change.n_idle > SMALL_AFTER;
	struct change_ask ask;
	size_t n = 0;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!(to_prove(pl, p) >> v6 & 1) ||
		    !ask_by_main(pl, &p->lease.half[v6].subnet, &ask))
			continue;
		if (p->probed >> v6 & 1)
			ret[n++] = small_ask(ask, CHANGE_RECEIPT);
		if (p->answered >> v6 & 1)
			continue;
		ret[n++] = ask;
		if (tries_small)
			ret[n++] = small_ask(ask, CHANGE_SMALL);
		tries_small = false;
	}
	p->probed = 0;
	ret[n++] = (struct change_ask){
		node_of_gateway(&p->lease.half[lead].subnet, backend_transport(net).link[lead][0]),
		0, SMALL_BYTES, p->lease.held ? CHANGE_NUMBERS : number_of(net)};
	return n;
}

void change_ask(struct planner *pl, struct update *ret)
{
	const struct leases *t = &pl->learnt.leases;
	struct change *c = &pl->learnt.change;

	ret->remeasure |= c->any_moved && pl->learnt.losses.n;
	c->any_moved = false;
	if (!change_is_probing(c) || c->ask_ms > pl->now_ms)
		return;
	c->ask_ms = pl->now_ms + SLICE_MS;
	if (!pl->conf.probes || planner_phase(pl) != PHASE_RUN) {
		c->tick_ms = pl->now_ms;
		c->ask_ms = pl->now_ms + SLOW_MS;
		return;
	}
	if (pl->wanted.stale || pl->pass_state != PASS_IDLE)
		return;
	if (!c->asks)
		c->asks = arena_array(&pl->arena, struct change_ask, SLICE_PEERS * PEER_ASKS);
	if (!c->n_left)
		begin_round(pl);
	for (size_t n = 0; c->n_left && t->n && n < SLICE_PEERS; c->n_left--) {
		struct peer *p = &t->peers[c->at = (c->at + 1) % t->n];

		if (!is_asked(pl, p) || p->state[netconf_leads6(&pl->learnt.net)] != PEER_OK)
			continue;
		ret->n_asks += ask_peer(pl, p, c->asks + ret->n_asks);
		n++;
	}
	ret->asks = c->asks;
	if (!c->n_left || !t->n)
		c->ask_ms = pl->now_ms + (c->asked_all ? SLOW_MS : ROUND_MS);
}

/* Returns the peer with this address, or NULL. It searches backwards from the last probed peer. */
static struct peer *find(struct learnt *l, const struct ip *ip)
{
	const size_t n = l->leases.n;

	for (size_t i = 0; i < n; i++) {
		struct peer *p = &l->leases.peers[(l->change.at % n + n - i) % n];

		if (p->state[!ip_is_v4(ip)] == PEER_OK && node_of_has(&p->lease, ip))
			return p;
	}
	return NULL;
}

static void prove(struct planner *pl, struct peer *p, unsigned family)
{
	const unsigned families = to_prove(pl, p);

	p->small = false;
	p->answered |= family & families;
	if (families && (p->answered & families) == families)
		move(pl, p);
}

void change_hear(struct planner *pl, const struct change_echo *e)
{
	struct learnt *l = &pl->learnt;
	const uint16_t probe = number_of(&l->net);
	const unsigned family = 1u << !ip_is_v4(&e->from);
	const bool is_proof = e->number == (e->request ? probe | CHANGE_RECEIPT : probe);
	/* Finding the sender of an ordinary request takes a long search. So ignore such requests
	 * while the change makes progress. */
	const bool matters = is_proof || !e->request || l->change.n_idle > SMALL_AFTER;
	struct peer *p = change_is_probing(&l->change) && matters ? find(l, &e->from) : NULL;

	if (!p)
		return;
	p->alive = true;
	if (is_proof)
		prove(pl, p, family);
	else if (e->number == probe)
		p->probed |= family;
	else if (!e->request && e->number == (probe | CHANGE_SMALL))
		p->small = true;
}
