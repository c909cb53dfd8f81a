/* SPDX-License-Identifier: Apache-2.0 */
#include "core/step.h"

#include <string.h>

#include "backend/backend.h"
#include "core/brain.h"

#define UPLINK_STABLE_MS 3000 /* a link that is restarted is back by then */
/* kube-proxy in IPVS mode adds an address for each Service, one by one: wait for more. */
#define HOST_MS		 1000

/* Stores a problem as one line, also if it has several. */
static void say(char *field, size_t size_bytes, const char *problem, const char *otherwise)
{
	struct text t = {.buf = field, .size_bytes = size_bytes};
	const char *line = problem && problem[0] ? problem : otherwise;

	field[0] = '\0';
	while (*line) {
		const size_t n = strcspn(line, "\n");

		if (n)
			text_add(&t, "%s%.*s", t.len ? "; " : "", (int)n, line);
		line += n + (line[n] == '\n');
	}
}

#define SAY(field, problem, otherwise) say(field, sizeof(field), problem, otherwise)

/* ---- learning from events ---- */

/* Would the new configuration cut off the pods of this node? */
static bool loses_own(const struct netconf *net, const struct lease *own, struct text *ret_why)
{
	char network[CIDR_STRLEN], subnet[CIDR_STRLEN];

	for (int v6 = 0; v6 < 2; v6++) {
		const struct cidr *within = &net->network[v6];
		struct cidr held = own->half[v6].subnet;

		if (!net->enabled[v6] || !cidr_is_set(&held) || cidr_covers(within, &held))
			continue;
		text_add(ret_why, "%s: %s does not contain this node's subnet %s, which pods use",
			 v6 ? "IPv6Network" : "Network", cidr_format(within, network),
			 cidr_format(&held, subnet));
		return true;
	}
	return false;
}

static void use_config(struct brain *b, struct netconf net, struct update *ret)
{
	struct learnt *l = &b->learnt;

	if (l->have_config)
		change_follow(b, &net);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (b->swept || net.enabled[v6])
			l->disabled[v6] = (struct cidr){0};
		if (l->have_config && l->net.enabled[v6] && !net.enabled[v6])
			l->disabled[v6] = l->net.network[v6];
	}
	b->swept = false; /* a link may be left over */
	for (int v6 = 0; v6 < IPV__COUNT && l->net.backend != net.backend; v6++)
		b->wanted.mac_decided[dev_overlay(v6)] = false; /* the saved state had another */
	l->have_config = true;
	l->net = net;
	l->version++;
	ret->flags |= UPDATE_UPLINK; /* families may have changed */
	brain_change_now(b, OBJECT_ALL);
}

static void on_config(struct brain *b, const struct event *ev, struct update *ret)
{
	const struct netconf *net = ev->config.conf;
	struct learnt *l = &b->learnt;
	char problem[sizeof(l->config_problem)];
	uint16_t ports[IPV__COUNT];
	struct netconf used;
	bool loses;

	if (!net) {
		SAY(l->config_problem, ev->config.problem, "cannot be read");
		return;
	}
	assert(backend_find(net->backend)); /* the decoder refuses others */
	/* Some backends cannot run beside each other. Then the operator decides when a node changes
	 * over, by restarting its agent, as with flannel. */
	if (l->have_config && !l->saved.conf && net->backend != l->net.backend &&
	    !backend_moves(net, &l->net)) {
		l->next_backend = net->backend;
		return;
	}
	l->next_backend = BACKEND_NONE;
	if (backend_find(net->backend)->commands && !b->conf.allow_commands) {
		text_add(
			&TEXT(l->config_problem),
			"the backend %s runs commands as root. If you trust all who can change the "
			"configuration, start the agent with --allow-extension",
			backend_name(net->backend));
		return;
	}
	loses = l->have_own && loses_own(net, &l->own, &TEXT(problem));
	if (loses && !l->saved.own) {
		SAY(l->config_problem, problem, "");
		l->foreign_config = true;
		return;
	}
	if (loses) {
		l->have_own = l->saved.own = false; /* the source will tell which one it is */
		brain_change_now(b, OBJECT_ALL);
	}
	if (l->foreign_config) /* changes since then were ignored */
		ret->flags |= UPDATE_RELIST;
	l->foreign_config = false;
	l->config_problem[0] = '\0';
	l->saved.conf = false;
	used = *net;
	if (b->commands)
		commands_keep(b->commands, &used);
	else if (backend_find(net->backend)->commands)
		b->commands = commands_new(net, &b->arena);
	if (l->change.third.backend)
		brain_change_now(b, OBJECT_PEER_KINDS | OBJECT_BIT(OBJECT_FW_CHAIN));
	l->change.third.backend = BACKEND_NONE;
	if (l->have_config && netconf_eq(&l->net, &used))
		return;
	if (change_may_follow(&l->change, &l->net, &used) && !change_new_ports(b, &used, ports)) {
		use_config(b, used, ret);
		return;
	}
	l->change.third = used;
	brain_change_now(b, OBJECT_PEER_KINDS | OBJECT_BIT(OBJECT_FW_CHAIN));
}

static void adopt_uplink(struct brain *b, const struct uplink *u)
{
	struct learnt *l = &b->learnt;

	l->have_uplink = true;
	l->uplink = *u;
	l->uplink_problem[0] = l->uplink_lacks[0] = '\0';
	l->next_ms = LOOK_NEVER;
	brain_change_now(b, OBJECT_ALL);
	saved_check_node(b);
}

/* A family that has lost its address keeps the last one, so that its objects stay as they are.
 *
 * A link that had an advertised route stays in the list, too: its route disappears if somebody else
 * makes the host a router before us, and the link must still be prepared for that. */
static void keep_what_is_gone(const struct learnt *l, struct uplink *u)
{
	const struct uplink *old = &l->uplink;
	struct uplink new = *u;
	size_t n = 0;

	if (strcmp(old->name, u->name) != 0)
		return;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!l->net.enabled[v6] || ip_is_set(&u->public_ip[v6]))
			continue;
		u->ip[v6] = old->ip[v6];
		u->public_ip[v6] = old->public_ip[v6];
	}
	memcpy(u->advertised, old->advertised, sizeof(u->advertised));
	while (n < UPLINK_ADVERTISED_MAX && u->advertised[n][0])
		n++;
	for (size_t i = 0; i < UPLINK_ADVERTISED_MAX && n < UPLINK_ADVERTISED_MAX; i++) {
		bool have = !new.advertised[i][0];

		for (size_t j = 0; j < n; j++)
			have = have || strcmp(u->advertised[j], new.advertised[i]) == 0;
		if (!have)
			memcpy(u->advertised[n++], new.advertised[i], LINK_NAME_SIZE);
	}
}

static bool keeps_address(const struct ip *old, const struct ip *ip)
{
	return !ip_is_set(old) || ip_eq(old, ip);
}

/* Does the family have the same addresses as before, or its first ones? */
static bool keeps_family(const struct learnt *l, const struct uplink *u, bool v6)
{
	return !l->net.enabled[v6] || (keeps_address(&l->uplink.ip[v6], &u->ip[v6]) &&
				       keeps_address(&l->uplink.public_ip[v6], &u->public_ip[v6]));
}

/* Has no other node been told the address that we use now? */
static bool is_unpublished(const struct brain *b)
{
	return !ip_is_set(&b->published.lease.half[IPV4].public_ip) &&
	       !ip_is_set(&b->published.lease.half[IPV6].public_ip) && !b->learnt.have_own;
}

/* May we use the new uplink at once? Only if other nodes reach us as before. Then it differs in
 * MTU, carrier, index, or has one more family. */
static bool can_follow(const struct brain *b, const struct uplink *u)
{
	const struct learnt *l = &b->learnt;
	bool is_first = !l->uplink.ifindex;
	bool same_link = strcmp(l->uplink.name, u->name) == 0;

	return is_first || is_unpublished(b) ||
	       (same_link && keeps_family(l, u, false) && keeps_family(l, u, true));
}

/* Another interface or address: it may be there for a moment only. IPv4 goes on if only the IPv6
 * address has changed. */
static void wait_for_uplink(struct brain *b, const struct uplink *u)
{
	struct learnt *l = &b->learnt;
	char from[IP_STRLEN], to[IP_STRLEN];
	bool same_link = strcmp(l->uplink.name, u->name) == 0;
	bool only6 = same_link && l->net.enabled[IPV4] && keeps_family(l, u, false);
	struct text t = only6 ? TEXT(l->uplink_lacks) : TEXT(l->uplink_problem);

	l->next = *u;
	l->next_ms = b->now_ms + UPLINK_STABLE_MS;
	l->have_uplink = only6;
	if (only6)
		text_add(&t, "the IPv6 address of %s has changed from %s to %s", u->name,
			 ip_format(&l->uplink.public_ip[IPV6], from),
			 ip_format(&u->public_ip[IPV6], to));
	else
		text_add(&t, "the uplink has changed from %s %s to %s %s", l->uplink.name,
			 ip_format(brain_leading_ip(b, &l->uplink), from), u->name,
			 ip_format(brain_leading_ip(b, u), to));
	text_add(&t, ": waiting %d s, in case it changes back", UPLINK_STABLE_MS / 1000);
}

static void on_host(struct brain *b, const struct ifaces *ifaces)
{
	const bool sealed = backend_transport(&b->learnt.net).encrypted;
	char names[DEV__COUNT][LINK_NAME_SIZE];

	brain_names(b, names);
	if (host_learn(&b->learnt.host, ifaces, names[DEV_BRIDGE],
		       sealed ? b->learnt.net.network : NULL)) {
		brain_note_host(b);
		if (wanted_seal(b))
			brain_change_now(b, OBJECT_NFT_KINDS);
	}
	bridge_choose(b);
	if (hostports_learn_node(&b->learnt.hostports, ifaces, b->learnt.net.network,
				 names[DEV_BRIDGE]))
		brain_change_now(b, OBJECT_NFT_KINDS | OBJECT_BIT(OBJECT_SYSCTL));
}

static void on_uplink(struct brain *b, const struct event *ev)
{
	struct learnt *l = &b->learnt;
	struct uplink u;
	bool is_same, is_awaited;

	l->n_shortcuts = ev->uplink.n_shortcuts;
	if (ev->uplink.ifaces)
		on_host(b, ev->uplink.ifaces);
	if (!ev->uplink.uplink) {
		l->have_uplink = false;
		l->next_ms = LOOK_NEVER;
		SAY(l->uplink_problem, ev->uplink.problem, "no uplink");
		return;
	}
	u = *ev->uplink.uplink;
	l->lacks[FAMILY_V4] = !ip_is_set(&u.public_ip[IPV4]);
	l->lacks[FAMILY_V6] = !ip_is_set(&u.public_ip[IPV6]);
	keep_what_is_gone(l, &u);
	is_same = l->have_uplink && uplink_eq(&l->uplink, &u);
	is_awaited = l->next_ms != LOOK_NEVER && uplink_eq(&l->next, &u);
	if (is_same) {
		l->next_ms = LOOK_NEVER;
		l->uplink_lacks[0] = '\0';
	} else if (can_follow(b, &u)) {
		adopt_uplink(b, &u);
	} else if (!is_awaited) {
		wait_for_uplink(b, &u);
	}
	if (ev->uplink.problem)
		SAY(l->uplink_lacks, ev->uplink.problem, "");
}

static void on_list_end(struct brain *b, const struct event *ev)
{
	struct learnt *l = &b->learnt;
	size_t before;

	l->listing = false;
	if (l->foreign_config)
		return;
	before = leases_list_end(&l->leases);
	shrink_listed(&l->shrink, before, l->leases.n, b->now_ms);
	l->n_malformed = ev->list_end.n_malformed;
	l->version++;
	l->saved.leases = false;
	l->saved.dropped[0] = '\0';
	if (l->listed) {
		brain_change_now(b, OBJECT_PEER_KINDS);
	} else {
		l->listed = true;
		brain_change_now(b, OBJECT_ALL);
	}
}

/* Another subnet, while pods have addresses of the first one. */
static bool is_moved(const struct cidr *from, const struct cidr *to)
{
	return cidr_is_set(from) && !cidr_eq(from, to);
}

static void on_put(struct brain *b, const struct event *ev)
{
	if (!leases_put(&b->learnt.leases, ev->put.lease, ev->put.offer) || b->learnt.listing)
		return;
	shrink_put(&b->learnt.shrink);
	brain_lease_changed(b);
}

static void on_gone(struct brain *b, const struct event *ev)
{
	struct learnt *l = &b->learnt;
	size_t before;

	if (l->listing) {
		leases_gone(&l->leases, ev->gone.lease);
		return;
	}
	if (shrink_counts(&l->shrink, b->now_ms))
		leases_settle(&l->leases);
	before = l->leases.n;
	if (!leases_gone(&l->leases, ev->gone.lease))
		return;
	shrink_gone(&l->shrink, before, b->now_ms);
	brain_lease_changed(b);
}

static bool own_eq(const struct lease *a, const struct lease *b)
{
	return cidr_eq(&a->half[IPV4].subnet, &b->half[IPV4].subnet) &&
	       cidr_eq(&a->half[IPV6].subnet, &b->half[IPV6].subnet) &&
	       a->half[IPV4].overwritten == b->half[IPV4].overwritten &&
	       a->half[IPV6].overwritten == b->half[IPV6].overwritten;
}

/* Beside IPv4: if the lease has another IPv6 subnet now, or none, pods keep the
 * one that they use. */
static void keep_ipv6(struct learnt *l, struct lease *own)
{
	char ours[CIDR_STRLEN], theirs[CIDR_STRLEN];
	struct text t = TEXT(l->own_problem6);
	bool lost = !cidr_is_set(&own->half[IPV6].subnet);

	l->own_problem6[0] = '\0';
	if (!is_moved(&l->own.half[IPV6].subnet, &own->half[IPV6].subnet))
		return;
	text_add(&t, "the lease is for %s now, but pods use %s, which stays in use",
		 lost ? "IPv4 alone" : cidr_format(&own->half[IPV6].subnet, theirs),
		 cidr_format(&l->own.half[IPV6].subnet, ours));
	if (!lost)
		text_add(&t, "; to change it, drain the node and restart the agent");
	own->half[IPV6].subnet = l->own.half[IPV6].subnet;
}

static void on_held(struct brain *b, const struct event *ev)
{
	struct lease own = *ev->own.lease;
	struct learnt *l = &b->learnt;
	char ours[CIDR_STRLEN], theirs[CIDR_STRLEN];
	struct text t = TEXT(l->own_problem);
	struct cidr held = l->own.half[netconf_leads6(&l->net)].subnet;
	struct cidr held_now = own.half[netconf_leads6(&l->net)].subnet;
	bool pods_use = l->have_own && !l->saved.own;
	bool other;

	l->saved.own = false;
	if (pods_use && is_moved(&held, &held_now)) {
		text_add(&t,
			 "the lease is for %s now, but pods use %s, which stays in use; to change "
			 "it, drain the node and restart the agent",
			 cidr_format(&held_now, theirs), cidr_format(&held, ours));
		return;
	}
	if (pods_use)
		keep_ipv6(l, &own);
	other = !l->have_own || !own_eq(&l->own, &own);
	l->version++;
	l->have_own = true;
	l->own = own;
	l->own_problem[0] = '\0';
	l->own_expires_ms =
		ev->own.expires_s < 0 ? -1 : (int64_t)b->now_ms + ev->own.expires_s * 1000;
	if (other)
		brain_change_now(b, OBJECT_ALL);
}

static void on_notice(struct brain *b, const struct event *ev)
{
	const struct hostport_news *ports = ev->notice.hostports;
	struct learnt *l = &b->learnt;
	unsigned kinds = ev->notice.kinds;
	bool uplink = ev->notice.uplink;

	/* The kernel has what the plugin wants: so no kind counts as changed, and what another
	 * program does at the same time is still a repair. */
	if (ports) {
		uplink |= hostports_learn_news(&l->hostports, ports);
		brain_changed(b, 0);
	}
	if (kinds & (OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_ADDR)))
		kinds |= LINK_FALLOUT;
	look_notice(&b->look, kinds & brain_kinds(b), ev->notice.who, b->now_ms);
	if (uplink)
		l->facts_ms = MIN(l->facts_ms, b->now_ms + LOOK_BURST_MS);
	/* A pod with host ports may have come or gone. */
	if (ev->notice.host || ports || (l->hostports.n && (kinds & OBJECT_BIT(OBJECT_PORT))))
		l->host_ms = MIN(l->host_ms, b->now_ms + HOST_MS);
}

static void on_source(struct brain *b, const struct event *ev)
{
	struct learnt *l = &b->learnt;

	if (l->source_up)
		l->source_seen_ms = ev->now_ms;
	l->source_up = ev->source.up;
	if (!ev->source.up && ev->source.problem && ev->source.problem[0])
		netpol_source_is_away(&l->netpol);
	l->unreached = ev->source.unreached;
	l->unreached_port = ev->source.unreached_port;
	brain_exempt_source(b);
	SAY(l->source, ev->source.name, "");
	SAY(l->source_problem, ev->source.up ? "" : ev->source.problem, "");
}

static void on_podway(struct brain *b, const struct reach_pods *pods)
{
	bool passed = true;

	b->learnt.pods = *pods;
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		passed &= !b->learnt.net.enabled[v6] || pods->podway[v6] == REACH_PODWAY_PASSES;
	doubt_probed(&b->forward_doubt, passed);
}

static void on_measured(struct brain *b, const struct event *ev, struct update *ret)
{
	struct learnt *l = &b->learnt;

	status_losses(b, ev->measured.peers, ev->measured.n, &l->losses);
	/* Answers by a plain route do not come to the overlay's port. */
	doubt_probed(&b->input_doubt,
		     l->losses.all_answer && !backend_transport(&l->net).by_routes);
	if (cut_off_measured(&l->cut_off, ev->measured.peers, ev->measured.n))
		ret->flags |= UPDATE_WITNESSES;
	if (reach_needs_eq(&l->needs, ev->measured.needs))
		return;
	l->needs = *ev->measured.needs;
	brain_change_now(b, OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_ROUTE));
}

static void on_command(struct brain *b, const struct event *ev)
{
	struct offer *offer = &b->wanted.offer;

	if (!b->commands)
		return;
	if (ev->command.data)
		text_copy(offer->text, sizeof(offer->text), ev->command.data);
	commands_done(b->commands, ev->command.problem, b->now_ms, brain_random(b));
}

static void on_unbound(struct brain *b, const struct event *ev)
{
	b->carry = (struct carry){CARRY_READY, b->now_ms + CARRY_MS, ev->unbound.n_outside};
	SAY(b->carry.problem, ev->unbound.problem, "");
	brain_change_now(b, OBJECT_ALL);
}

static void on_netpol(struct brain *b, const struct netpol_news *news)
{
	if (news->type == NETPOL_NEWS_ATTACHED)
		look_put_off(&b->look, OBJECT_BIT(OBJECT_PORT), b->now_ms + NETPOL_START_MS);
	look_now(&b->look, netpol_learn(&b->learnt.netpol, news), b->now_ms);
}

static void learn(struct brain *b, const struct event *ev, struct update *ret)
{
	struct learnt *l = &b->learnt;

	switch (ev->type) {
	case EVENT_CONFIG:
		on_config(b, ev, ret);
		break;
	case EVENT_UPLINK:
		on_uplink(b, ev);
		break;
	case EVENT_LIST_BEGIN:
		l->listing = true;
		leases_list_begin(&l->leases);
		break;
	case EVENT_LIST_END:
		on_list_end(b, ev);
		break;
	case EVENT_LEASE_PUT:
		if (!l->foreign_config)
			on_put(b, ev);
		break;
	case EVENT_LEASE_SAME:
		leases_same(&l->leases, ev->gone.lease);
		break;
	case EVENT_LEASE_GONE:
		if (!l->foreign_config)
			on_gone(b, ev);
		break;
	case EVENT_OWN:
		if (ev->own.state == OWN_HELD)
			on_held(b, ev);
		else
			SAY(l->own_problem, ev->own.problem, "this node has lost its lease");
		break;
	case EVENT_SOURCE:
		on_source(b, ev);
		break;
	case EVENT_STORE:
		l->store_id = ev->store.id;
		saved_check_store(b, ev->store.id, ev->store.of_node);
		break;
	case EVENT_SAVED:
		saved_start(b, ev);
		if (l->saved.conf)
			ret->flags |= UPDATE_UPLINK;
		break;
	case EVENT_BRIDGE:
		text_copy(l->bridge.next, sizeof(l->bridge.next),
			  ev->bridge.name ? ev->bridge.name : "");
		l->bridge.used = ev->bridge.used;
		bridge_choose(b);
		break;
	case EVENT_NOTICE:
		on_notice(b, ev);
		break;
	case EVENT_DUMP_BEGIN:
		converge_dump_begin(b, ev->dump_begin.kinds);
		break;
	case EVENT_OBJECT:
		converge_object(b, &ev->object.object);
		break;
	case EVENT_DUMP_END:
		converge_dump_end(b, ev, ret);
		break;
	case EVENT_APPLIED:
		converge_applied(b, ev->applied.failures, ev->applied.n_failures, ret);
		break;
	case EVENT_MEASURED:
		on_measured(b, ev, ret);
		break;
	case EVENT_PODWAY:
		on_podway(b, ev->podway);
		break;
	case EVENT_ECHO:
		change_hear(b, ev->echo);
		break;
	case EVENT_UNBOUND:
		on_unbound(b, ev);
		break;
	case EVENT_COMMAND:
		on_command(b, ev);
		break;
	case EVENT_NODE_READY:
		cut_off_node_ready(&l->cut_off, ev->ready_node);
		break;
	case EVENT_HINTS:
		l->version += self_learn(&l->self, ev->hints);
		ret->flags |= UPDATE_UPLINK;
		break;
	case EVENT_KEY:
		brain_change_now(b, OBJECT_BIT(OBJECT_LINK));
		break;
	case EVENT_NETPOL:
		on_netpol(b, ev->netpol);
		break;
	case EVENT_TIMER:
	case EVENT__COUNT:
		break;
	}
}

/* ---- deciding ---- */

static void plan_audit(struct brain *b)
{
	b->look.audit_ms = b->now_ms + backoff_interval_ms(b->conf.audit_ms, brain_random(b));
}

static void run_timers(struct brain *b, struct update *ret)
{
	struct learnt *l = &b->learnt;

	if (l->next_ms <= b->now_ms) {
		adopt_uplink(b, &l->next);
		b->n_uplinks++;
	}
	if (b->carry.state == CARRY_READY && b->carry.end_ms <= b->now_ms) {
		b->carry.state = CARRY_OFF;
		brain_change_now(b, OBJECT_ALL);
	}
	if (shrink_wants_list(&l->shrink, b->now_ms))
		ret->flags |= UPDATE_RELIST;
	if (shrink_burst_over(&l->shrink, b->now_ms))
		brain_change_now(b, OBJECT_PEER_KINDS);
	if (b->look.audit_ms == LOOK_NEVER) {
		plan_audit(b);
	} else if (b->look.audit_ms <= b->now_ms) {
		plan_audit(b);
		look_now(&b->look, OBJECT_ALL, b->now_ms);
		l->facts_ms = b->now_ms;
		b->n_audits++;
	}
	if (l->facts_ms <= b->now_ms || l->host_ms <= b->now_ms) {
		ret->flags |= UPDATE_UPLINK;
		l->facts_ms = l->host_ms = LOOK_NEVER;
	}
}

static void run_change(struct brain *b, struct update *ret)
{
	struct change *c = &b->learnt.change;

	if (b->carry.state == CARRY_RULES && b->circle == CIRCLE_IDLE && !b->changed &&
	    look_next_ms(&b->look) > b->now_ms) {
		b->carry.state = CARRY_UNBINDS;
		ret->flags |= UPDATE_UNBIND;
	}
	if (change_step(b))
		use_config(b, c->second, ret);
	if (change_third_is_due(b)) {
		const struct netconf third = c->third;

		c->third.backend = BACKEND_NONE;
		use_config(b, third, ret);
	}
	change_ask(b, ret);
}

static void run_commands(struct brain *b, struct update *ret)
{
	const struct learnt *l = &b->learnt;
	const bool judged =
		brain_phase(b) == PHASE_RUN && l->listed && !l->listing && !b->wanted.stale;
	const struct commands_input in = {
		.net = &l->net,
		.uplink = l->have_uplink ? &l->uplink : NULL,
		.own = l->have_own && !l->saved.own ? &l->own : NULL,
		.leases = judged ? &l->leases : NULL,
		.generation = b->wanted.generation,
		.may_remove = brain_sweep(b),
		.now_ms = b->now_ms,
	};

	ret->command = commands_next(b->commands, &in);
	if (ret->command)
		ret->flags |= UPDATE_COMMAND;
}

static void report(struct brain *b, struct update *ret)
{
	_cleanup_(conditions_clear) struct conditions now = {0};
	uint64_t hash;

	status_judge(b, &now);
	hash = conditions_hash(&now, HASH_SEED);
	if (hash != b->reported_hash)
		ret->flags |= UPDATE_STATUS;
	b->reported_hash = hash;
}

static uint64_t next_wake(const struct brain *b)
{
	const struct learnt *l = &b->learnt;
	uint64_t wake =
		MIN(MIN(l->next_ms, shrink_next_ms(&l->shrink)), MIN(l->facts_ms, l->host_ms));

	if (b->commands)
		wake = MIN(wake, commands_wake_ms(b->commands));
	if (b->carry.state == CARRY_READY)
		wake = MIN(wake, b->carry.end_ms);
	wake = MIN(wake, change_wake_ms(&l->change, b->now_ms));
	if (b->circle != CIRCLE_IDLE)
		return wake; /* the answer to the last update comes by itself */
	if (brain_phase(b) == PHASE_RUN)
		wake = MIN(wake, netpol_due_ms(&l->netpol));
	/* While nothing is kept yet, only the audit needs a timer. */
	return MIN(wake, brain_kinds(b) ? look_next_ms(&b->look) : b->look.audit_ms);
}

/* After a change of the uplink, EVENT_UPLINK must come before the next dump. Else we would try to
 * restore routes whose addresses are gone. */
static bool facts_first(struct brain *b, struct update *ret)
{
	if (b->learnt.facts_ms != LOOK_NEVER && look_next_ms(&b->look) <= b->now_ms) {
		ret->flags |= UPDATE_UPLINK;
		b->learnt.facts_ms = LOOK_NEVER;
	}
	return ret->flags & UPDATE_UPLINK;
}

void step(struct brain *b, const struct event *ev, struct update *ret)
{
	*ret = (struct update){.wake_ms = LOOK_NEVER};
	b->now_ms = MAX(b->now_ms, ev->now_ms);
	if (!b->started_ms)
		b->started_ms = b->now_ms;
	learn(b, ev, ret);
	if (ev->type == EVENT_OBJECT)
		return;
	if (ev->type == EVENT_NETPOL && netpol_is_listing(&b->learnt.netpol, ev->netpol)) {
		ret->wake_ms = next_wake(b);
		return;
	}
	run_timers(b, ret);
	run_change(b, ret);
	wanted_netpol(b);
	if (b->circle == CIRCLE_IDLE && brain_kinds(b) && !facts_first(b, ret)) {
		unsigned due = look_take(&b->look, b->now_ms) & brain_kinds(b);

		if (due)
			converge_start(b, due, ret);
	}
	if (b->learnt.saved.tell_dropped)
		ret->dropped = b->learnt.saved.dropped;
	if (ret->dropped && b->learnt.saved.other_store)
		ret->other_store = &b->learnt.self.saved;
	b->learnt.saved.tell_dropped = false;
	publish_lease(b, ret);
	if (b->commands)
		run_commands(b, ret);
	report(b, ret);
	ret->wake_ms = next_wake(b);
}
