/* SPDX-License-Identifier: Apache-2.0 */
#include "core/change/change.h"

#include "core/planner/planner.h"

/* ---- configurations ---- */

static bool is_same_path(const struct netconf *a, const struct netconf *b)
{
	return backend_path(a) == backend_path(b);
}

bool change_may_follow(const struct change *c, const struct netconf *was, const struct netconf *is)
{
	return !change_is_on(c) || !c->moves || !backend_moves(is, was) ||
	       is_same_path(is, &c->second);
}

static void begin(struct planner *pl, const struct netconf *main, const struct netconf *second)
{
	struct change *c = &pl->learnt.change;

	*c = (struct change){.second = *second,
			     .third = c->third,
			     .moves = backend_moves(main, second),
			     .begin_ms = pl->now_ms,
			     .progress_ms = pl->now_ms,
			     .asks = c->asks,
			     .ask_ms = pl->now_ms,
			     .tick_ms = pl->now_ms};
}

static void end(struct change *c)
{
	*c = (struct change){.third = c->third, .asks = c->asks};
}

void change_follow(struct planner *pl, const struct netconf *net)
{
	struct learnt *l = &pl->learnt;
	const bool back = change_is_on(&l->change) && is_same_path(net, &l->change.second);
	const bool was_blocked = change_is_blocked(pl);

	change_follow_direct(pl, net);
	if (!l->have_own || !backend_runs_beside(net, &l->net)) {
		if (!backend_runs_beside(net, &l->change.second))
			end(&l->change);
		return;
	}
	begin(pl, net, &l->net);
	l->change.unoffered = was_blocked;
	leases_settle(&l->leases);
	for (struct peer *p = l->leases.peers; p < l->leases.peers + l->leases.n; p++) {
		/* The peer's packets keep their current path. */
		p->lease.moved = back && !p->lease.moved;
		p->answered = p->probed = p->alive = p->small = 0;
		p->n_silent = 0;
	}
}

void change_resume(struct planner *pl, const struct netconf *second)
{
	if (backend_runs_beside(&pl->learnt.net, second))
		begin(pl, &pl->learnt.net, second);
}

/* ---- peers ---- */

static bool may_send(const struct netconf *net, const struct lease *l)
{
	return backend_is_named(net, l) || (!l->drained && backend_is_heard(net, l));
}

/* Returns whether this node may send over the transport of `net`. Other nodes keep a transport only
 * while our lease says that we may send over it. So two versions of our lease must allow it: the
 * one that we have published, and the one that the source has returned. */
static bool we_may_send(const struct planner *pl, const struct netconf *net)
{
	const struct lease *shown = &pl->learnt.change.own, *told = pl->published.lease.backend
									    ? &pl->published.lease
									    : &pl->learnt.own;

	return !pl->learnt.change.moves || ((!shown->backend || may_send(net, shown)) &&
					    (!told->backend || may_send(net, told)));
}

int change_check(const struct planner *pl, const struct netconf *net, const struct peer *p,
		 struct err *err)
{
	const struct offer *offer = offers_at(&pl->learnt.leases.offers, p->offer);
	int r = 0;

	for (int v6 = 0; v6 < IPV__COUNT && r == 0; v6++) {
		if (net->enabled[v6] && cidr_is_set(&p->lease.half[v6].subnet))
			r = backend_check_peer(net, &pl->learnt.uplink, &p->lease.half[v6],
					       &offer->half[v6], v6, err);
	}
	return r;
}

/* Returns whether this node must roll back to its second transport. While a third configuration
 * waits, all nodes must agree on one of their two transports. They choose a transport that some
 * lease has as its `backend`, because nodes that have skipped a configuration have that transport,
 * too. */
static bool turns_back(const struct learnt *l)
{
	const struct change *c = &l->change;

	return c->third.backend && c->named[1] &&
	       (!c->named[0] || backend_path(&c->second) > backend_path(&l->net));
}

/* Returns whether this node stops using the second transport for the node with the lease `of`. This
 * breaks a deadlock: if turns_back() brings no agreement, two nodes in different changes would wait
 * for each other. The node with the third configuration stops sending first, and then the other
 * node does. Their traffic resumes once both run the third configuration. */
static bool is_estranged(const struct learnt *l, const struct lease *of)
{
	if (!of->changes || !l->change.moves)
		return false;
	if (!may_send(&l->change.second, of))
		return true;
	return l->change.third.backend && of->also && !turns_back(l);
}

static bool is_given_up(const struct peer *p)
{
	return p->n_silent >= CHANGE_GIVE_UP;
}

bool change_awaits(const struct planner *pl, const struct peer *p)
{
	const struct learnt *l = &pl->learnt;
	const enum peer_state state = p->state[netconf_leads6(&l->net)];

	if ((state != PEER_OK && state != PEER_OTHER) || is_given_up(p))
		return false;
	return p->needs_second || (p->lease.changes && may_send(&l->change.second, &p->lease));
}

struct choice {
	struct netconf main, second;
	bool by_main, by_second; /* whether this node may send over `main`, and over `second` */
};

static void choose(const struct planner *pl, const struct choice *c, struct peer *p)
{
	const bool hears_main = backend_is_heard(&c->main, &p->lease);
	const bool hears_second = backend_is_heard(&c->second, &p->lease);
	const bool by_main = hears_main && change_check(pl, &c->main, p, NULL) == 0;
	const bool proven = p->lease.moved || !pl->conf.probes;

	p->both = pl->learnt.change.moves && p->lease.changes && by_main && hears_second &&
		  change_check(pl, &c->second, p, NULL) == 0;
	if (p->both)
		p->needs_second = c->by_second && !(c->by_main && proven);
	else
		p->needs_second = hears_second && !by_main &&
				  (hears_main || !is_estranged(&pl->learnt, &p->lease));
	p->second = p->needs_second && (c->by_second || !p->lease.changes);
	p->withheld =
		p->lease.changes && !p->both && (p->needs_second ? !c->by_second : !c->by_main);
	if (p->lease.moved == p->needs_second) /* the peer switches transports */
		p->lease.held = false;
	p->lease.moved = !p->needs_second;
}

static void survey(struct learnt *l)
{
	const bool lead = netconf_leads6(&l->net);
	struct change *c = &l->change;

	c->own = (struct lease){0};
	c->named[0] = c->named[1] = false;
	for (const struct peer *p = l->leases.peers; p < l->leases.peers + l->leases.n; p++) {
		if (cidr_eq(&p->lease.half[lead].subnet, &l->own.half[lead].subnet))
			c->own = p->lease;
		c->named[0] |= !is_given_up(p) && backend_is_named(&l->net, &p->lease);
		c->named[1] |= !is_given_up(p) && backend_is_named(&c->second, &p->lease);
	}
}

void change_choose(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	struct choice c;

	if (!planner_second(pl, &c.second))
		return;
	planner_net(pl, &c.main);
	leases_settle(&l->leases);
	survey(l);
	c.by_main = we_may_send(pl, &c.main);
	c.by_second = we_may_send(pl, &c.second);
	for (size_t i = 0; i < l->leases.n; i++)
		choose(pl, &c, &l->leases.peers[i]);
}

void change_count(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	struct change *c = &l->change;
	struct change_count n = {0};

	if (!change_is_on(c))
		n.n_held = change_count_held(pl);
	for (size_t i = 0; change_is_on(c) && i < l->leases.n; i++) {
		const struct peer *p = &l->leases.peers[i];
		const bool ok = p->state[netconf_leads6(&l->net)] == PEER_OK;
		const bool awaited = change_awaits(pl, p);

		n.n_main += ok && !p->second;
		n.n_second += ok && p->second;
		n.n_awaited += awaited;
		n.n_unmoved += awaited && p->needs_second;
		n.n_both += awaited && p->both && p->second;
	}
	if (n.n_both != c->count.n_both || n.n_held != c->count.n_held ||
	    n.n_awaited != c->count.n_awaited) {
		c->n_idle = 0;
		c->progress_ms = pl->now_ms;
		c->ask_ms = MIN(c->ask_ms, pl->now_ms + CHANGE_SOON_MS);
	}
	c->count = n;
}

/* ---- this node ---- */

/* Returns whether the kernel has all objects for the latest leases, apart from objects whose ops
 * cannot run yet. */
static bool is_settled(const struct planner *pl)
{
	return planner_sweep(pl) && pl->pass_state == PASS_IDLE && !pl->wanted.stale &&
	       !pl->changed && !carry_is_busy(&pl->carry);
}

static bool hears_main(const struct planner *pl)
{
	const struct learnt *l = &pl->learnt;
	const bool lead = netconf_leads6(&l->net);
	const struct lease_half half = {.mac = planner_mac(pl, lead)};

	return !pl->main_lacks && backend_is_complete(backend_find(l->net.backend), &half,
						      &pl->wanted.offer.half[lead]);
}

static bool has_bad_routes(const struct planner *pl)
{
	return pl->bad[planner_leader(pl)] & OBJECT_BIT(OBJECT_ROUTE);
}

static void decide(struct planner *pl)
{
	struct change *c = &pl->learnt.change;
	const bool hears = hears_main(pl) && !change_is_blocked(pl);
	const bool named_main = backend_is_named(&pl->learnt.net, &c->own);
	const bool shown = c->own.backend && !backend_is_heard(&c->second, &c->own);

	c->decided = true;
	c->drained = hears && !c->count.n_unmoved && !has_bad_routes(pl);
	c->by_second = c->moves && !c->drained && !named_main;
	c->hears_both = c->by_second ? hears : !c->drained || (c->count.n_awaited && !c->unoffered);
	if (c->by_second || c->hears_both || !shown)
		c->end_ms = 0;
	else if (!c->end_ms)
		c->end_ms = pl->now_ms + CHANGE_LINGER_MS;
}

bool change_step(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	struct change *c = &l->change;

	if (!change_is_on(c) || !is_settled(pl))
		return false;
	if (turns_back(l))
		return true;
	decide(pl);
	if (!c->end_ms || c->end_ms > pl->now_ms)
		return false;
	end(c);
	pl->sealed_ms = pl->now_ms;
	pl->sealed = 0;
	pl->swept = false;
	l->version++;
	planner_change_now(pl, OBJECT_ALL);
	return false;
}

/* An `end_ms` in the past sets no timer: the change then ends after the next dump. */
uint64_t change_wake_ms(const struct change *c, uint64_t now_ms)
{
	return MIN(change_is_probing(c) ? c->ask_ms : UINT64_MAX,
		   c->end_ms > now_ms ? c->end_ms : UINT64_MAX);
}

bool change_claim(const struct planner *pl, struct claim *ret)
{
	const struct change *c = &pl->learnt.change;
	const struct netconf *named = c->by_second ? &c->second : &pl->learnt.net,
			     *also = c->by_second ? &pl->learnt.net : &c->second;

	ret->lease.changes = true;
	ret->lease.backend = named->backend;
	ret->vni = backend_transport(named).vni;
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		ret->lease.half[v6].vni_mark = backend_vni_mark(named);
	if (c->hears_both || (change_is_on(c) && !c->decided)) {
		ret->lease.also = also->backend;
		ret->lease.also_mark = backend_vni_mark(also);
		ret->lease.drained = c->drained;
		ret->also_vni = backend_transport(also).vni;
	}
	return c->decided || !c->moves;
}
