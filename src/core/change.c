/* SPDX-License-Identifier: Apache-2.0 */
#include "core/change.h"

#include "core/brain.h"

/* ---- configurations ---- */

static bool is_same_way(const struct netconf *a, const struct netconf *b)
{
	return backend_way(a) == backend_way(b);
}

bool change_may_follow(const struct change *c, const struct netconf *was, const struct netconf *is)
{
	return !change_is_on(c) || !c->moves || !backend_moves(is, was) ||
	       is_same_way(is, &c->second);
}

static void begin(struct brain *b, const struct netconf *main, const struct netconf *second)
{
	struct change *c = &b->learnt.change;

	*c = (struct change){.second = *second,
			     .third = c->third,
			     .moves = backend_moves(main, second),
			     .begin_ms = b->now_ms,
			     .progress_ms = b->now_ms,
			     .asks = c->asks,
			     .ask_ms = b->now_ms,
			     .tick_ms = b->now_ms};
}

static void end(struct change *c)
{
	*c = (struct change){.third = c->third, .asks = c->asks};
}

void change_follow(struct brain *b, const struct netconf *net)
{
	struct learnt *l = &b->learnt;
	const bool back = change_is_on(&l->change) && is_same_way(net, &l->change.second);
	const bool was_blocked = change_is_blocked(b);

	change_follow_direct(b, net);
	if (!l->have_own || !backend_runs_beside(net, &l->net)) {
		if (!backend_runs_beside(net, &l->change.second))
			end(&l->change);
		return;
	}
	begin(b, net, &l->net);
	l->change.unoffered = was_blocked;
	leases_settle(&l->leases);
	for (struct peer *p = l->leases.peers; p < l->leases.peers + l->leases.n; p++) {
		p->lease.moved = back && !p->lease.moved; /* its packets keep their way */
		p->answered = p->probed = p->alive = p->small = 0;
		p->n_silent = 0;
	}
}

void change_resume(struct brain *b, const struct netconf *second)
{
	if (backend_runs_beside(&b->learnt.net, second))
		begin(b, &b->learnt.net, second);
}

/* ---- peers ---- */

static bool may_send(const struct netconf *net, const struct lease *l)
{
	return backend_is_named(net, l) || (!l->drained && backend_is_heard(net, l));
}

/* Others keep a transport for as long as our lease says that we may send by it. So the source must
 * have said that before we do, and we stop before it says the opposite. */
static bool we_may_send(const struct brain *b, const struct netconf *net)
{
	const struct lease *shown = &b->learnt.change.own, *told = b->published.lease.backend
									   ? &b->published.lease
									   : &b->learnt.own;

	return !b->learnt.change.moves || ((!shown->backend || may_send(net, shown)) &&
					   (!told->backend || may_send(net, told)));
}

int change_check(const struct brain *b, const struct netconf *net, const struct peer *p,
		 struct err *err)
{
	const struct offer *offer = offers_at(&b->learnt.leases.offers, p->offer);
	int r = 0;

	for (int v6 = 0; v6 < IPV__COUNT && r == 0; v6++) {
		if (net->enabled[v6] && cidr_is_set(&p->lease.half[v6].subnet))
			r = backend_check_peer(net, &b->learnt.uplink, &p->lease.half[v6],
					       &offer->half[v6], v6, err);
	}
	return r;
}

/* While a third configuration waits, all nodes go to the same one of their two transports: to the
 * one that leases name. Nodes that have skipped a configuration have that one, too. */
static bool turns_back(const struct learnt *l)
{
	const struct change *c = &l->change;

	return c->third.backend && c->named[1] &&
	       (!c->named[0] || backend_way(&c->second) > backend_way(&l->net));
}

/* If that fails, two nodes in different changes would wait for each other. So the one with the
 * third configuration stops sending, and the other one follows. They meet in the third. */
static bool is_estranged(const struct learnt *l, const struct lease *of)
{
	return of->changes && l->change.moves &&
	       (!may_send(&l->change.second, of) ||
		(l->change.third.backend && of->also && !turns_back(l)));
}

static bool is_given_up(const struct peer *p)
{
	return p->n_silent >= CHANGE_GIVE_UP;
}

bool change_awaits(const struct brain *b, const struct peer *p)
{
	const struct learnt *l = &b->learnt;
	const enum peer_state state = p->state[netconf_leads6(&l->net)];

	return (state == PEER_OK || state == PEER_OTHER) && !is_given_up(p) &&
	       (p->needs_second || (p->lease.changes && may_send(&l->change.second, &p->lease)));
}

struct choice {
	struct netconf main, second;
	bool by_main, by_second; /* we may send */
};

static void choose(const struct brain *b, const struct choice *c, struct peer *p)
{
	const bool hears_main = backend_is_heard(&c->main, &p->lease);
	const bool hears_second = backend_is_heard(&c->second, &p->lease);
	const bool by_main = hears_main && change_check(b, &c->main, p, NULL) == 0;
	const bool proven = p->lease.moved || !b->conf.probes;

	p->both = b->learnt.change.moves && p->lease.changes && by_main && hears_second &&
		  change_check(b, &c->second, p, NULL) == 0;
	if (p->both)
		p->needs_second = c->by_second && !(c->by_main && proven);
	else
		p->needs_second = hears_second && !by_main &&
				  (hears_main || !is_estranged(&b->learnt, &p->lease));
	p->second = p->needs_second && (c->by_second || !p->lease.changes);
	p->withheld =
		p->lease.changes && !p->both && (p->needs_second ? !c->by_second : !c->by_main);
	if (p->lease.moved == p->needs_second) /* it gets the other transport */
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

void change_choose(struct brain *b)
{
	struct learnt *l = &b->learnt;
	struct choice c;

	if (!brain_second(b, &c.second))
		return;
	brain_net(b, &c.main);
	leases_settle(&l->leases);
	survey(l);
	c.by_main = we_may_send(b, &c.main);
	c.by_second = we_may_send(b, &c.second);
	for (size_t i = 0; i < l->leases.n; i++)
		choose(b, &c, &l->leases.peers[i]);
}

void change_count(struct brain *b)
{
	struct learnt *l = &b->learnt;
	struct change *c = &l->change;
	struct change_count n = {0};

	if (!change_is_on(c))
		n.n_held = change_count_held(b);
	for (size_t i = 0; change_is_on(c) && i < l->leases.n; i++) {
		const struct peer *p = &l->leases.peers[i];
		const bool ok = p->state[netconf_leads6(&l->net)] == PEER_OK;
		const bool awaited = change_awaits(b, p);

		n.n_main += ok && !p->second;
		n.n_second += ok && p->second;
		n.n_awaited += awaited;
		n.n_unmoved += awaited && p->needs_second;
		n.n_both += awaited && p->both && p->second;
	}
	if (n.n_both != c->count.n_both || n.n_held != c->count.n_held ||
	    n.n_awaited != c->count.n_awaited) {
		c->n_idle = 0;
		c->progress_ms = b->now_ms;
		c->ask_ms = MIN(c->ask_ms, b->now_ms + CHANGE_SOON_MS);
	}
	c->count = n;
}

/* ---- this node ---- */

/* Does the kernel have what the last leases call for, as far as it ever will? */
static bool is_settled(const struct brain *b)
{
	return brain_sweep(b) && b->circle == CIRCLE_IDLE && !b->wanted.stale && !b->changed &&
	       !carry_is_busy(&b->carry);
}

static bool hears_main(const struct brain *b)
{
	const struct learnt *l = &b->learnt;
	const bool lead = netconf_leads6(&l->net);
	const struct lease_half half = {.mac = brain_mac(b, lead)};

	return !b->main_lacks && backend_is_complete(backend_find(l->net.backend), &half,
						     &b->wanted.offer.half[lead]);
}

static bool has_bad_routes(const struct brain *b)
{
	return b->bad[brain_leader(b)] & OBJECT_BIT(OBJECT_ROUTE);
}

static void decide(struct brain *b)
{
	struct change *c = &b->learnt.change;
	const bool hears = hears_main(b) && !change_is_blocked(b);
	const bool named_main = backend_is_named(&b->learnt.net, &c->own);
	const bool shown = c->own.backend && !backend_is_heard(&c->second, &c->own);

	c->decided = true;
	c->drained = hears && !c->count.n_unmoved && !has_bad_routes(b);
	c->by_second = c->moves && !c->drained && !named_main;
	c->hears_both = c->by_second ? hears : !c->drained || (c->count.n_awaited && !c->unoffered);
	if (c->by_second || c->hears_both || !shown)
		c->end_ms = 0;
	else if (!c->end_ms)
		c->end_ms = b->now_ms + CHANGE_LINGER_MS;
}

bool change_step(struct brain *b)
{
	struct learnt *l = &b->learnt;
	struct change *c = &l->change;

	if (!change_is_on(c) || !is_settled(b))
		return false;
	if (turns_back(l))
		return true;
	decide(b);
	if (!c->end_ms || c->end_ms > b->now_ms)
		return false;
	end(c);
	b->sealed_ms = b->now_ms;
	b->sealed = 0;
	b->swept = false;
	l->version++;
	brain_change_now(b, OBJECT_ALL);
	return false;
}

/* An end that is due waits for the next look at the kernel. */
uint64_t change_wake_ms(const struct change *c, uint64_t now_ms)
{
	return MIN(change_is_probing(c) ? c->ask_ms : UINT64_MAX,
		   c->end_ms > now_ms ? c->end_ms : UINT64_MAX);
}

bool change_claim(const struct brain *b, struct claim *ret)
{
	const struct change *c = &b->learnt.change;
	const struct netconf *named = c->by_second ? &c->second : &b->learnt.net,
			     *also = c->by_second ? &b->learnt.net : &c->second;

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
