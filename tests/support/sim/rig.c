/* SPDX-License-Identifier: Apache-2.0 */
#include "rig.h"
#include "backend/backend.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

void rig_init(struct rig *r, const struct planner_conf *conf, struct sim *kernel)
{
	*r = (struct rig){.planner = planner_new(conf), .conf = *conf, .kernel = kernel};
	r->now_ms = 1;
	r->wake_ms = UINT64_MAX;
}

void rig_fini(struct rig *r)
{
	planner_free(r->planner);
}

static struct update tell(struct rig *r, struct event ev)
{
	struct update u;

	ev.now_ms = r->now_ms;
	step(r->planner, &ev, &u);
	if (ev.type != EVENT_OBJECT)
		r->wake_ms = u.wake_ms;
	if (u.command && r->hooks.command)
		r->hooks.command(r->hooks.arg, u.command);
	for (size_t i = 0; i < u.n_asks && r->hooks.ask; i++)
		r->hooks.ask(r->hooks.arg, &u.asks[i]);
	if (u.dropped && r->hooks.dropped)
		r->hooks.dropped(r->hooks.arg, u.dropped);
	return u;
}

static void tell_object(void *arg, const struct object *o)
{
	tell(arg, (struct event){.type = EVENT_OBJECT, .object = {*o}});
}

static struct update dump(struct rig *r, unsigned kinds)
{
	char names[DEV__COUNT][LINK_NAME_SIZE];
	bool fails;

	r->n_dumps++;
	fails = r->n_dumps >= r->fail_at && r->n_dumps - r->fail_at < r->fail_n;
	planner_names(r->planner, names);
	sim_names(r->kernel, names, planner_seeks_leftovers(r->planner));
	if (r->hooks.dump)
		r->hooks.dump(r->hooks.arg, kinds);
	tell(r, (struct event){.type = EVENT_DUMP_BEGIN, .dump_begin = {kinds}});
	/* A dump that fails has shown some objects before. */
	sim_dump(r->kernel, fails ? kinds & OBJECT_BIT(OBJECT_LINK) : kinds, tell_object, r);
	return tell(
		r, (struct event){.type = EVENT_DUMP_END,
				  .dump_end = {.code = fails ? r->fail_code : 0,
					       .problem = "broken off",
					       .devs = &r->kernel->devs,
					       .hostports_ahead = r->hostports_ahead,
					       .flanneld = r->flanneld.pid ? &r->flanneld : NULL}});
}

static struct update apply(struct rig *r, const struct update *u)
{
	struct op_failure *failures = calloc(u->plan.n, sizeof(*failures));
	struct update next = {.wake_ms = UINT64_MAX};
	size_t n = 0;

	r->n_plans++;
	if (r->hooks.plan)
		r->hooks.plan(r->hooks.arg, &u->plan, u->repair);
	r->dead = !sim_apply(r->kernel, &u->plan, failures, &n);
	for (size_t i = 0; i < n && r->hooks.failure; i++)
		r->hooks.failure(r->hooks.arg, &u->plan.ops[failures[i].op], &failures[i]);
	if (!r->dead)
		next = tell(r, (struct event){.type = EVENT_APPLIED, .applied = {failures, n}});
	free(failures);
	return next;
}

static struct update unbind(struct rig *r)
{
	if (r->hooks.unbind)
		r->hooks.unbind(r->hooks.arg);
	return tell(r, (struct event){.type = EVENT_UNBOUND, .unbound = {r->n_outside}});
}

static struct lease own_lease(const struct rig *r)
{
	struct lease own = r->published;

	own.half[IPV4].subnet = r->subnet;
	if (own.ipv6_key != LEASE_KEY_USED)
		own.half[IPV6].subnet = r->subnet6;
	return own;
}

void rig_own(struct rig *r)
{
	const struct lease own = own_lease(r);

	rig_feed(r, (struct event){.type = EVENT_OWN,
				   .own = {.state = OWN_HELD, .lease = &own, .expires_s = 86400}});
}

static void show_own(struct rig *r)
{
	const struct lease own = own_lease(r);

	rig_feed(r, (struct event){.type = EVENT_LEASE_PUT, .put.lease = &own});
}

void rig_uplink(struct rig *r)
{
	bool have;

	if (r->hooks.choose)
		r->hooks.choose(r->hooks.arg);
	have = r->uplink.ifindex;
	rig_feed(r,
		 (struct event){.type = EVENT_UPLINK,
				.uplink = {have ? &r->uplink : NULL, have ? r->lacks : r->no_uplink,
					   r->n_unfiltered_ports, r->ifaces}});
}

void rig_feed(struct rig *r, struct event ev)
{
	struct update u = tell(r, ev);
	unsigned todo = u.flags;
	size_t n_rounds = 0;

	while (!r->dead && (u.flags & (UPDATE_PLAN | UPDATE_DUMP | UPDATE_UNBIND))) {
		if (++n_rounds > 1000)
			abort(); /* an endless loop */
		u = u.flags & UPDATE_PLAN   ? apply(r, &u)
		    : u.flags & UPDATE_DUMP ? dump(r, u.dump_kinds)
					    : unbind(r);
		todo |= u.flags;
	}
	if (r->dead)
		return;
	if (todo & UPDATE_UPLINK)
		rig_uplink(r);
	if ((todo & UPDATE_SAVE) && r->hooks.save)
		r->hooks.save(r->hooks.arg);
	if (todo & UPDATE_PUBLISH) {
		r->published = planner_claim(r->planner)->lease;
		r->is_published = true;
		if (r->hooks.publish)
			r->hooks.publish(r->hooks.arg, &r->published);
		if (cidr_is_set(&r->subnet) || cidr_is_set(&r->subnet6))
			rig_own(r);
		if (r->shows_own)
			show_own(r);
	}
	if ((todo & UPDATE_REFERENCE_NODES) && r->hooks.liveness_routes)
		r->hooks.liveness_routes(r->hooks.arg);
	if ((todo & UPDATE_RELIST) && r->hooks.relist)
		r->hooks.relist(r->hooks.arg);
}

void rig_put(struct rig *r, const struct lease *lease)
{
	struct offer offer = {0};
	struct lease l = *lease;

	if ((l.backend == BACKEND_WIREGUARD || l.also == BACKEND_WIREGUARD) &&
	    l.half[IPV4].mac.b[0]) {
		offer.half[IPV4].key = offer.half[IPV6].key = sim_key(l.half[IPV4].mac.b[0] - 'A');
		offer.half[IPV4].port = 51820;
		offer.half[IPV6].port = 51821;
		memcpy(offer.half[IPV4].local, l.half[IPV4].mac.b + 2,
		       sizeof(offer.half[IPV4].local));
		l.half[IPV4].mac = (struct mac){0};
	}
	rig_feed(r, (struct event){.type = EVENT_LEASE_PUT, .put = {&l, &offer}});
}

void rig_list(struct rig *r, const struct lease *leases, size_t n, size_t n_malformed)
{
	rig_feed(r, (struct event){.type = EVENT_LIST_BEGIN});
	for (size_t i = 0; i < n && !r->dead; i++)
		rig_put(r, &leases[i]);
	if (r->shows_own && r->is_published && !r->dead)
		show_own(r);
	if (!r->dead)
		rig_feed(r, (struct event){.type = EVENT_LIST_END, .list_end = {n_malformed}});
}

void rig_run(struct rig *r, uint64_t until_ms)
{
	size_t n_at_once = 0;

	while (!r->dead && r->wake_ms <= until_ms) {
		n_at_once = r->wake_ms <= r->now_ms ? n_at_once + 1 : 0;
		if (n_at_once > 100)
			abort(); /* a busy loop */
		r->now_ms = r->now_ms > r->wake_ms ? r->now_ms : r->wake_ms;
		r->n_wakes++;
		rig_feed(r, (struct event){.type = EVENT_TIMER});
	}
	if (r->now_ms < until_ms)
		r->now_ms = until_ms;
}
