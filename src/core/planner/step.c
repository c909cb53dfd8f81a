/* SPDX-License-Identifier: Apache-2.0 */
#include "core/planner/step.h"

#include <string.h>

#include "backend/backend.h"
#include "core/change/derived.h"
#include "core/planner/planner.h"
#include "core/status/local_cause.h"

/* How long to wait before reading the host's addresses after a change. kube-proxy in IPVS mode adds
 * an address for each Service, one by one. */
#define HOST_MS 1000

/* ---- learning from events ---- */

/* Returns whether the new configuration would cut off the pods of this node. */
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

static void use_config(struct planner *pl, struct netconf net, struct update *ret)
{
	struct learnt *l = &pl->learnt;

	if (l->have_config)
		change_follow(pl, &net);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (pl->swept || net.enabled[v6])
			l->disabled[v6] = (struct cidr){0};
		if (l->have_config && l->net.enabled[v6] && !net.enabled[v6])
			l->disabled[v6] = l->net.network[v6];
	}
	pl->swept = false; /* the previous configuration may have left a link */
	for (int v6 = 0; v6 < IPV__COUNT && l->net.backend != net.backend; v6++)
		pl->wanted.mac_decided[dev_overlay(v6)] = false; /* the backend has changed */
	l->have_config = true;
	l->net = net;
	l->version++;
	ret->flags |= UPDATE_UPLINK; /* the enabled IP families may have changed */
	planner_change_now(pl, OBJECT_ALL);
}

/* Applies, postpones or refuses a valid configuration. `read` is the configuration as the source
 * has sent it, without a default backend. */
static void on_valid_config(struct planner *pl, const struct netconf *read, struct update *ret)
{
	struct netconf used = default_backend_apply(pl, read);
	const struct netconf *net = &used;
	struct learnt *l = &pl->learnt;
	char problem[sizeof(l->config_problem)];
	uint16_t ports[IPV__COUNT];
	bool loses;

	assert(backend_find(net->backend)); /* the decoder refuses unknown backends */
	/* A running agent cannot migrate between some backends. The operator then switches each
	 * node by restarting its agent, as with flannel. */
	if (l->have_config && !l->saved.conf && net->backend != l->net.backend &&
	    !backend_moves(net, &l->net)) {
		l->next_backend = net->backend;
		return;
	}
	l->next_backend = BACKEND_NONE;
	if (backend_find(net->backend)->commands && !pl->conf.allow_commands) {
		text_add(
			&TEXT(l->config_problem),
			"the backend %s runs commands as root. If you trust all who can change the "
			"configuration, start the agent with --allow-extension",
			backend_name(net->backend));
		return;
	}
	if (!derived_accept(pl, net, &TEXT(problem))) {
		SAY(l->config_problem, problem, "");
		return;
	}
	loses = l->have_own && loses_own(net, &l->own, &TEXT(problem));
	if (loses && !l->saved.own) {
		SAY(l->config_problem, problem, "");
		l->foreign_config = true;
		return;
	}
	if (loses) {
		l->have_own = l->saved.own = false; /* the source will send the right lease */
		planner_change_now(pl, OBJECT_ALL);
	}
	if (l->foreign_config) /* lease events were ignored, so list the leases again */
		ret->flags |= UPDATE_RELIST;
	l->foreign_config = false;
	l->config_problem[0] = '\0';
	l->saved.conf = false;
	default_backend_follow(pl, read);
	derived_hold_back(pl, &used);
	if (pl->commands)
		commands_keep(pl->commands, &used);
	else if (backend_find(net->backend)->commands)
		pl->commands = commands_new(net, &pl->arena);
	if (l->change.third.backend)
		planner_change_now(pl, OBJECT_PEER_KINDS | OBJECT_BIT(OBJECT_FW_CHAIN));
	l->change.third.backend = BACKEND_NONE;
	if (l->have_config && netconf_eq(&l->net, &used))
		return;
	if (change_may_follow(&l->change, &l->net, &used) && !change_new_ports(pl, &used, ports)) {
		use_config(pl, used, ret);
		return;
	}
	l->change.third = used;
	planner_change_now(pl, OBJECT_PEER_KINDS | OBJECT_BIT(OBJECT_FW_CHAIN));
}

static void on_config(struct planner *pl, const struct event *ev, struct update *ret)
{
	if (ev->config.conf)
		on_valid_config(pl, ev->config.conf, ret);
	else
		SAY(pl->learnt.config_problem, ev->config.problem, "cannot be read");
}

/* Updates the border's layout, unless wanted_judge() is about to do that. */
static void follow_border(struct planner *pl)
{
	if (!pl->wanted.stale && !pl->wanted.only_policies && wanted_border(pl))
		planner_change_now(pl, OBJECT_NFT_KINDS);
}

static void on_host(struct planner *pl, const struct ifaces *ifaces)
{
	const bool is_routed = !backend_transport(&pl->learnt.net).unrouted;
	char names[DEV__COUNT][LINK_NAME_SIZE];

	planner_names(pl, names);
	if (host_learn(&pl->learnt.host, ifaces, names[DEV_BRIDGE],
		       is_routed ? pl->learnt.net.network : NULL))
		planner_note_host(pl);
	bridge_choose(pl);
	if (hostports_learn_node(&pl->learnt.hostports, ifaces, pl->learnt.net.network,
				 names[DEV_BRIDGE]))
		planner_change_now(pl, OBJECT_NFT_KINDS | OBJECT_BIT(OBJECT_SYSCTL));
}

static void on_uplink(struct planner *pl, const struct event *ev)
{
	struct learnt *l = &pl->learnt;

	l->n_unfiltered_ports = ev->uplink.n_unfiltered_ports;
	l->n_blocked_ports = ev->uplink.ifaces ? ev->uplink.ifaces->n_blocked_ports : 0;
	if (ev->uplink.ifaces)
		on_host(pl, ev->uplink.ifaces);
	for (size_t i = 0; i < BORDER_SERVERS - 1; i++)
		l->servers[1 + i] = i < ev->uplink.n_name_servers ? ev->uplink.name_servers[i]
								  : (struct ip){{0}};
	uplink_follow_choice(pl, ev);
	follow_border(pl);
}

static void on_list_end(struct planner *pl, const struct event *ev)
{
	struct learnt *l = &pl->learnt;
	size_t before;

	l->listing = false;
	if (l->foreign_config)
		return;
	before = leases_list_end(&l->leases);
	mass_delete_listed(&l->mass_delete, before, l->leases.n, pl->now_ms);
	l->n_malformed = ev->list_end.n_malformed;
	l->version++;
	l->saved.leases = false;
	l->saved.dropped[0] = '\0';
	if (l->listed) {
		planner_change_now(pl, OBJECT_PEER_KINDS);
	} else {
		l->listed = true;
		planner_change_now(pl, OBJECT_ALL);
	}
}

/* Returns whether the subnet `from` is set, and `to` is a different one. */
static bool is_moved(const struct cidr *from, const struct cidr *to)
{
	return cidr_is_set(from) && !cidr_eq(from, to);
}

static void on_put(struct planner *pl, const struct event *ev)
{
	if (!leases_put(&pl->learnt.leases, ev->put.lease, ev->put.offer) || pl->learnt.listing)
		return;
	mass_delete_put(&pl->learnt.mass_delete);
	planner_lease_changed(pl);
}

static void on_gone(struct planner *pl, const struct event *ev)
{
	struct learnt *l = &pl->learnt;
	size_t before;

	if (l->listing) {
		leases_gone(&l->leases, ev->gone.lease);
		return;
	}
	if (mass_delete_counts(&l->mass_delete, pl->now_ms))
		leases_settle(&l->leases);
	before = l->leases.n;
	if (!leases_gone(&l->leases, ev->gone.lease))
		return;
	mass_delete_gone(&l->mass_delete, before, pl->now_ms);
	planner_lease_changed(pl);
}

static bool own_eq(const struct lease *a, const struct lease *b)
{
	return cidr_eq(&a->half[IPV4].subnet, &b->half[IPV4].subnet) &&
	       cidr_eq(&a->half[IPV6].subnet, &b->half[IPV6].subnet) &&
	       a->half[IPV4].overwritten == b->half[IPV4].overwritten &&
	       a->half[IPV6].overwritten == b->half[IPV6].overwritten;
}

/* Keeps the IPv6 subnet that dual-stack pods use, if the new lease `own` has another IPv6 subnet or
 * none. */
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
		text_add(&t, ". To change it, drain the node and restart the agent");
	own->half[IPV6].subnet = l->own.half[IPV6].subnet;
	own->ipv6_key = l->own.ipv6_key;
}

/* Returns whether this node is known to have no pods. That can be known only if a CNI configuration
 * uses our bridge, because containers on another bridge, such as Docker's, are not seen. */
static bool is_drained(const struct planner *pl)
{
	return pl->learnt.bridge.used && pl->learnt.bridge.looked && !planner_has_pods(pl);
}

static void on_held(struct planner *pl, const struct event *ev, struct update *ret)
{
	struct lease own = *ev->own.lease;
	struct learnt *l = &pl->learnt;
	char ours[CIDR_STRLEN], theirs[CIDR_STRLEN];
	struct text t = TEXT(l->own_problem);
	struct cidr held = l->own.half[netconf_leads6(&l->net)].subnet;
	struct cidr held_now = own.half[netconf_leads6(&l->net)].subnet;
	bool pods_use = l->have_own && !l->saved.own;
	bool other;

	l->saved.own = false;
	if (own.node && own.node != l->own.node && is_drained(pl))
		pods_use = false;
	if (pods_use && is_moved(&held, &held_now)) {
		l->next_own = own;
		text_add(&t,
			 "the lease is for %s now, but pods use %s, which stays in use. To change "
			 "it, drain the node%s",
			 cidr_format(&held_now, theirs), cidr_format(&held, ours),
			 own.node && l->bridge.used ? ", and delete the pods of DaemonSets there"
						    : " and restart the agent");
		return;
	}
	if (derived_see_own(pl, &own))
		ret->flags |= UPDATE_SAVE; /* for a reboot while the API server is down */
	if (pods_use)
		keep_ipv6(l, &own);
	other = !l->have_own || !own_eq(&l->own, &own);
	l->version++;
	l->have_own = true;
	l->own = own;
	l->own_problem[0] = '\0';
	l->own_expires_ms =
		ev->own.expires_s < 0 ? -1 : (int64_t)pl->now_ms + ev->own.expires_s * 1000;
	if (other)
		planner_change_now(pl, OBJECT_ALL);
}

static void on_own(struct planner *pl, const struct event *ev, struct update *ret)
{
	pl->learnt.next_own.node = 0;
	if (ev->own.state == OWN_HELD)
		on_held(pl, ev, ret);
	else
		SAY(pl->learnt.own_problem, ev->own.problem, "this node has lost its lease");
}

static void on_notice(struct planner *pl, const struct event *ev)
{
	const struct hostport_news *ports = ev->notice.hostports;
	struct learnt *l = &pl->learnt;
	unsigned kinds = ev->notice.kinds;
	bool uplink = ev->notice.uplink;

	/* The CNI plugin has already written its host ports to the kernel, so mark no kind as
	 * changed. Undoing another program's simultaneous change then still counts as a repair. */
	if (ports) {
		uplink |= hostports_learn_news(&l->hostports, ports);
		planner_changed(pl, 0);
	}
	if (kinds & (OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_ADDR)))
		kinds |= LINK_FALLOUT;
	resync_notice(&pl->resync, kinds & planner_kinds(pl), ev->notice.who, pl->now_ms);
	if (uplink)
		l->facts_ms = MIN(l->facts_ms, pl->now_ms + RESYNC_BURST_MS);
	/* Read the host's interfaces again if their addresses have changed, or if a pod with host
	 * ports may have started or ended. */
	if (ev->notice.host || ports || (l->hostports.n && (kinds & OBJECT_BIT(OBJECT_PORT))))
		l->host_ms = MIN(l->host_ms, pl->now_ms + HOST_MS);
}

static void on_source(struct planner *pl, const struct event *ev)
{
	struct learnt *l = &pl->learnt;

	if (l->source_up)
		l->source_seen_ms = ev->now_ms;
	l->source_up = ev->source.up;
	if (!ev->source.up && ev->source.problem && ev->source.problem[0])
		netpol_source_is_away(&l->netpol);
	l->unreached = ev->source.unreached;
	l->unreached_port = ev->source.unreached_port;
	planner_exempt_source(pl);
	if (ip_is_set(&ev->source.connected)) {
		l->servers[0] = ev->source.connected;
		follow_border(pl);
	}
	SAY(l->source, ev->source.name, "");
	SAY(l->source_problem, ev->source.up ? "" : ev->source.problem, "");
}

static void on_forward_probe(struct planner *pl, const struct reach_pods *pods)
{
	bool passed = true;

	pl->learnt.pods = *pods;
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		passed &= !pl->learnt.net.enabled[v6] ||
			  pods->forward_probe[v6] == REACH_FORWARD_PROBE_PASSES;
	chain_notes_take_round(&pl->forward_notes, passed);
}

static void on_measured(struct planner *pl, const struct event *ev, struct update *ret)
{
	struct learnt *l = &pl->learnt;

	if (cut_off_take_round(&l->cut_off, ev->measured.peers, ev->measured.n))
		ret->flags |= UPDATE_REFERENCE_NODES;
	status_losses(pl, ev->measured.peers, ev->measured.n, &l->losses);
	l->losses.duplicate = ev->measured.duplicate;
	local_cause_record_shortage(pl, &ev->measured.shortage);
	uplink_follow_probes(pl, ret);
	/* A reply over a direct route does not show that the overlay's port is open. */
	chain_notes_take_round(&pl->input_notes,
			       l->losses.all_answer && !backend_transport(&l->net).by_routes);
	if (reach_needs_eq(&l->needs, ev->measured.needs))
		return;
	l->needs = *ev->measured.needs;
	planner_change_now(pl, OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_ROUTE));
}

static void on_command(struct planner *pl, const struct event *ev)
{
	struct offer *offer = &pl->wanted.offer;

	if (!pl->commands)
		return;
	if (ev->command.data)
		text_copy(offer->text, sizeof(offer->text), ev->command.data);
	commands_done(pl->commands, ev->command.problem, pl->now_ms, planner_random(pl));
}

static void on_unbound(struct planner *pl, const struct event *ev)
{
	pl->carry = (struct carry){CARRY_READY, pl->now_ms + CARRY_MS, ev->unbound.n_outside};
	SAY(pl->carry.problem, ev->unbound.problem, "");
	planner_change_now(pl, OBJECT_ALL);
}

static void on_netpol(struct planner *pl, const struct netpol_news *news)
{
	if (news->type == NETPOL_NEWS_ATTACHED)
		resync_put_off(&pl->resync, OBJECT_BIT(OBJECT_PORT), pl->now_ms + NETPOL_START_MS);
	resync_now(&pl->resync, netpol_learn(&pl->learnt.netpol, news), pl->now_ms);
}

static void on_bridge(struct planner *pl, const struct event *ev)
{
	struct learnt *l = &pl->learnt;

	text_copy(l->bridge.next, sizeof(l->bridge.next), ev->bridge.name ? ev->bridge.name : "");
	l->bridge.used = ev->bridge.used;
	bridge_choose(pl);
}

static void on_flow_history(struct planner *pl, const struct event *ev)
{
	struct learnt *l = &pl->learnt;

	if (!l->flow_retention_s != !ev->flow_history.retention_s)
		planner_change_now(pl, OBJECT_NFT_KINDS);
	l->flow_retention_s = ev->flow_history.retention_s;
	SAY(l->flow_problem, ev->flow_history.problem, "");
}

static void learn(struct planner *pl, const struct event *ev, struct update *ret)
{
	struct learnt *l = &pl->learnt;

	switch (ev->type) {
	case EVENT_CONFIG:
		on_config(pl, ev, ret);
		break;
	case EVENT_UPLINK:
		on_uplink(pl, ev);
		break;
	case EVENT_LIST_BEGIN:
		l->listing = true;
		leases_list_begin(&l->leases);
		break;
	case EVENT_LIST_END:
		on_list_end(pl, ev);
		break;
	case EVENT_LEASE_PUT:
		if (!l->foreign_config)
			on_put(pl, ev);
		break;
	case EVENT_LEASE_SAME:
		leases_same(&l->leases, ev->gone.lease);
		break;
	case EVENT_LEASE_GONE:
		if (!l->foreign_config)
			on_gone(pl, ev);
		break;
	case EVENT_OWN:
		on_own(pl, ev, ret);
		break;
	case EVENT_SOURCE:
		on_source(pl, ev);
		break;
	case EVENT_STORE:
		l->store_id = ev->store.id;
		saved_check_store(pl, ev->store.id, ev->store.of_node);
		break;
	case EVENT_SAVED:
		saved_start(pl, ev);
		if (l->saved.conf)
			ret->flags |= UPDATE_UPLINK;
		break;
	case EVENT_CANARY:
		l->canary = ev->canary;
		planner_change_now(pl, OBJECT_NFT_KINDS);
		break;
	case EVENT_BRIDGE:
		on_bridge(pl, ev);
		break;
	case EVENT_NOTICE:
		on_notice(pl, ev);
		break;
	case EVENT_DUMP_BEGIN:
		converge_dump_begin(pl, ev->dump_begin.kinds);
		break;
	case EVENT_OBJECT:
		converge_object(pl, &ev->object.object);
		break;
	case EVENT_DUMP_END:
		converge_dump_end(pl, ev, ret);
		break;
	case EVENT_APPLIED:
		converge_applied(pl, ev->applied.failures, ev->applied.n_failures, ret);
		break;
	case EVENT_MEASURED:
		on_measured(pl, ev, ret);
		break;
	case EVENT_FORWARD_PROBE:
		on_forward_probe(pl, ev->forward_probe);
		break;
	case EVENT_ECHO:
		change_hear(pl, ev->echo);
		break;
	case EVENT_UNBOUND:
		on_unbound(pl, ev);
		break;
	case EVENT_COMMAND:
		on_command(pl, ev);
		break;
	case EVENT_NODE_READY:
		cut_off_set_readiness(&l->cut_off, ev->ready.node, ev->ready.readiness);
		ret->remeasure = ev->ready.readiness == REACH_NOT_READY;
		break;
	case EVENT_HINTS:
		l->version += self_learn(&l->self, ev->hints);
		ret->flags |= UPDATE_UPLINK;
		break;
	case EVENT_KEY:
		planner_change_now(pl, OBJECT_BIT(OBJECT_LINK));
		break;
	case EVENT_NETPOL:
		on_netpol(pl, ev->netpol);
		break;
	case EVENT_FLOW_HISTORY:
		on_flow_history(pl, ev);
		break;
	case EVENT_TIMER:
	case EVENT__COUNT:
		break;
	}
}

/* ---- deciding ---- */

static void plan_audit(struct planner *pl)
{
	pl->resync.audit_ms =
		pl->now_ms + backoff_interval_ms(pl->conf.audit_ms, planner_random(pl));
}

/* Returns the kinds of objects that the periodic resync dumps. Recently dumped kinds may be left
 * out, but not proxy entries and liveness routes, which can disappear without a notification. */
static unsigned audit_kinds(const struct planner *pl)
{
	unsigned recent;

	if (!pl->conf.audit_scales)
		return OBJECT_ALL;
	recent = resync_recent(&pl->resync, pl->learnt.leases.n, pl->conf.audit_ms, pl->now_ms);
	if (pl->learnt.proxies.wanted.n)
		recent &= ~OBJECT_BIT(OBJECT_NEIGH);
	if (pl->wanted.state.of[OBJECT_LIVENESS_ROUTE].n)
		recent &= ~OBJECT_BIT(OBJECT_LIVENESS_ROUTE);
	return OBJECT_ALL & ~recent;
}

static void run_timers(struct planner *pl, struct update *ret)
{
	struct learnt *l = &pl->learnt;

	uplink_follow_timer(pl);
	if (pl->carry.state == CARRY_READY && pl->carry.end_ms <= pl->now_ms) {
		pl->carry.state = CARRY_OFF;
		planner_change_now(pl, OBJECT_ALL);
	}
	if (mass_delete_wants_list(&l->mass_delete, pl->now_ms))
		ret->flags |= UPDATE_RELIST;
	if (mass_delete_burst_over(&l->mass_delete, pl->now_ms))
		planner_change_now(pl, OBJECT_PEER_KINDS);
	if (pl->resync.audit_ms == RESYNC_NEVER) {
		plan_audit(pl);
	} else if (pl->resync.audit_ms <= pl->now_ms) {
		plan_audit(pl);
		resync_now(&pl->resync, audit_kinds(pl), pl->now_ms);
		l->facts_ms = pl->now_ms;
		pl->n_audits++;
	}
	if (l->facts_ms <= pl->now_ms || l->host_ms <= pl->now_ms) {
		ret->flags |= UPDATE_UPLINK;
		l->facts_ms = l->host_ms = RESYNC_NEVER;
	}
}

static void run_next_own(struct planner *pl, struct update *ret)
{
	const struct lease next = pl->learnt.next_own;

	if (next.node && is_drained(pl))
		on_own(pl,
		       &(struct event){.own = {.state = OWN_HELD, .lease = &next, .expires_s = -1}},
		       ret);
}

static void run_default_backend(struct planner *pl, struct update *ret)
{
	struct netconf net;

	if (default_backend_choose(pl, &net))
		use_config(pl, net, ret);
}

static void run_change(struct planner *pl, struct update *ret)
{
	struct change *c = &pl->learnt.change;

	if (pl->carry.state == CARRY_RULES && pl->pass_state == PASS_IDLE && !pl->changed &&
	    resync_next_ms(&pl->resync) > pl->now_ms) {
		pl->carry.state = CARRY_UNBINDS;
		ret->flags |= UPDATE_UNBIND;
	}
	if (change_step(pl))
		use_config(pl, c->second, ret);
	if (change_third_is_due(pl)) {
		const struct netconf third = c->third;

		c->third.backend = BACKEND_NONE;
		use_config(pl, third, ret);
	}
	if (derived_is_due(pl))
		use_config(pl, derived_release(pl), ret);
	change_ask(pl, ret);
}

static void run_commands(struct planner *pl, struct update *ret)
{
	const struct learnt *l = &pl->learnt;
	const bool judged =
		planner_phase(pl) == PHASE_RUN && l->listed && !l->listing && !pl->wanted.stale;
	const struct commands_input in = {
		.net = &l->net,
		.uplink = l->have_uplink ? &l->uplink : NULL,
		.own = l->have_own && !l->saved.own ? &l->own : NULL,
		.leases = judged ? &l->leases : NULL,
		.generation = pl->wanted.generation,
		.may_remove = planner_sweep(pl),
		.now_ms = pl->now_ms,
	};

	ret->command = commands_next(pl->commands, &in);
	if (ret->command)
		ret->flags |= UPDATE_COMMAND;
}

static void report(struct planner *pl, struct update *ret)
{
	_cleanup_(conditions_clear) struct conditions now = {0};
	uint64_t hash;

	status_judge(pl, &now);
	hash = conditions_hash(&now, HASH_SEED);
	if (hash != pl->reported_hash)
		ret->flags |= UPDATE_STATUS;
	pl->reported_hash = hash;
}

static uint64_t next_wake(const struct planner *pl)
{
	const struct learnt *l = &pl->learnt;
	uint64_t wake = MIN(MIN(l->next_ms, mass_delete_next_ms(&l->mass_delete)),
			    MIN(l->facts_ms, l->host_ms));

	if (pl->commands)
		wake = MIN(wake, commands_wake_ms(pl->commands));
	if (pl->carry.state == CARRY_READY)
		wake = MIN(wake, pl->carry.end_ms);
	wake = MIN(wake, change_wake_ms(&l->change, pl->now_ms));
	if (pl->pass_state != PASS_IDLE)
		return wake; /* an event follows when the running dump or plan ends */
	if (planner_follows_policies(pl))
		wake = MIN(wake, netpol_due_ms(&l->netpol));
	/* While the planner maintains no kind of object, only the periodic resync needs a timer. */
	return MIN(wake, planner_kinds(pl) ? resync_next_ms(&pl->resync) : pl->resync.audit_ms);
}

/* Returns whether the next dump must wait for EVENT_UPLINK, and requests that event if the uplink
 * may have changed. Without the wait, the planner would try to restore routes whose addresses are
 * gone. */
static bool facts_first(struct planner *pl, struct update *ret)
{
	if (pl->learnt.facts_ms != RESYNC_NEVER && resync_next_ms(&pl->resync) <= pl->now_ms) {
		ret->flags |= UPDATE_UPLINK;
		pl->learnt.facts_ms = RESYNC_NEVER;
	}
	return ret->flags & UPDATE_UPLINK;
}

/* Returns whether decisions must wait for the next event. For example, a lease that gets another
 * IPv6 subnet gets another key in the table, so it is deleted and added again. Its IPv4 route must
 * not be deleted between these two events. */
static bool more_may_follow(const struct planner *pl, const struct event *ev)
{
	if (ev->type == EVENT_LEASE_GONE)
		return ev->gone.is_replaced;
	return ev->type == EVENT_NETPOL && netpol_is_listing(&pl->learnt.netpol, ev->netpol);
}

void step(struct planner *pl, const struct event *ev, struct update *ret)
{
	*ret = (struct update){.wake_ms = RESYNC_NEVER};
	pl->now_ms = MAX(pl->now_ms, ev->now_ms);
	if (!pl->started_ms)
		pl->started_ms = pl->now_ms;
	learn(pl, ev, ret);
	if (ev->type == EVENT_OBJECT)
		return;
	if (more_may_follow(pl, ev)) {
		ret->wake_ms = next_wake(pl);
		return;
	}
	run_timers(pl, ret);
	run_next_own(pl, ret);
	run_default_backend(pl, ret);
	run_change(pl, ret);
	wanted_netpol(pl);
	if (pl->pass_state == PASS_IDLE && planner_kinds(pl) && !facts_first(pl, ret)) {
		unsigned due = resync_take(&pl->resync, pl->now_ms) & planner_kinds(pl);

		if (due)
			converge_start(pl, due, ret);
	}
	if (pl->learnt.saved.tell_dropped)
		ret->dropped = pl->learnt.saved.dropped;
	if (ret->dropped && pl->learnt.saved.other_store)
		ret->other_store = &pl->learnt.self.saved;
	pl->learnt.saved.tell_dropped = false;
	publish_lease(pl, ret);
	if (pl->commands)
		run_commands(pl, ret);
	report(pl, ret);
	ret->wake_ms = next_wake(pl);
}
