/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether this node is ready, and fills in its status. The node is in one of these states:
 *
 * waiting      The planner lacks its configuration, uplink or leases. The node is not ready
 *              (FAULT_AGENT_WAITING).
 *
 * incomplete   The leading IP family is not set up, or has broken. The node is not ready
 *              (FAULT_SETUP_INCOMPLETE), and lost probes are not reported.
 *
 * set up       The leading family is set up. Lost probes, a broken IPv6 on a dual-stack node and an
 *              unavailable lease source are reported, but leave the node ready.
 *
 * cut off      The node is set up, but probes prove that it reaches no other node
 *              (core/reach/cut_off.h). It is not ready.
 *
 * A refused configuration and policy enforcement add their own conditions, which can also make the
 * node unready. core/status/health.c has the conditions that do not affect readiness.
 */
#include <string.h>

#include "backend/backend.h"
#include "core/change/derived.h"
#include "core/status/health.h"
#include "core/status/local_cause.h"

/* A node that refuses the leases of all its peers is not ready, if it has at least this many peers.
 * With a single peer, nothing shows which of the two nodes is wrong. */
#define MIN_REFUSED_PEERS 2

/* Writes why this node does not hold its lease, and any problem with the lease source. */
static void describe_lease_problem(const struct learnt *l, struct text *t)
{
	text_add(t, "%s%s%s", l->own_problem, l->source_problem[0] ? "; " : "", l->source_problem);
}

static void describe_no_uplink4(const struct learnt *l, struct text *t)
{
	text_add(t, "nodes are identified by their IPv4 address, but IPv4 has no uplink: %s",
		 l->uplink_lacks);
}

static void describe_no_room6(const struct learnt *l, struct text *t)
{
	text_add(t,
		 "the uplink's MTU %u leaves less than the 1280 bytes that IPv6 needs; raise the "
		 "MTU of %s",
		 l->uplink.mtu_bytes, TEXT_ESCAPED(l->uplink.name));
}

/* Writes what the planner is waiting for, in a phase before PHASE_RUN. */
static void describe_waiting(const struct planner *pl, struct text *t)
{
	const struct learnt *l = &pl->learnt;

	switch (planner_phase(pl)) {
	case PHASE_WAIT_CONFIG:
		if (l->config_problem[0])
			text_add(t, "configuration: %s", l->config_problem);
		else if (l->source_problem[0])
			text_add(t, "waiting for the configuration: %s", l->source_problem);
		else
			text_add(t, "waiting for the configuration");
		break;
	case PHASE_WAIT_UPLINK:
		if (l->have_uplink && netconf_leads6(&l->net))
			describe_no_room6(l, t);
		else if (l->have_uplink)
			describe_no_uplink4(l, t);
		else
			text_add(t, "%s",
				 l->uplink_problem[0] ? l->uplink_problem
						      : "looking for the uplink");
		break;
	case PHASE_WAIT_LEASES:
		text_add(t, "waiting for the list of leases%s%s", l->source_problem[0] ? ": " : "",
			 l->source_problem);
		break;
	case PHASE_WAIT_LEASE:
		if (pl->commands && !commands_may_publish(pl->commands))
			commands_say_start(pl->commands, t);
		else if (l->own_problem[0])
			describe_lease_problem(l, t);
		else if (l->net.enabled[IPV4] && !ip_is_set(&l->uplink.public_ip[IPV4]))
			describe_no_uplink4(l, t);
		else if (pl->retry.n)
			text_add(t, "%s", pl->retry.last);
		else
			text_add(t, "waiting for this node's lease%s%s",
				 l->source_problem[0] ? ": " : "", l->source_problem);
		break;
	case PHASE_RUN:
	case PHASE__COUNT:
		break;
	}
}

/* Writes why the leading family does not work, or nothing if it does. An invalid new configuration
 * is no such reason, because the previous one stays in use. */
static void describe_fault(const struct planner *pl, struct text *t)
{
	const struct learnt *l = &pl->learnt;
	bool leads6 = netconf_leads6(&l->net);
	const struct lease_half *own = &l->own.half[leads6];
	const struct condition *left_out = pl->wanted.conditions.first;
	char twin[IP_STRLEN];

	if (l->own_problem[0])
		describe_lease_problem(l, t);
	else if (!l->uplink.up)
		text_add(t, "the uplink %s is down", TEXT_ESCAPED(l->uplink.name));
	else if (l->net.enabled[IPV4] && l->lacks[FAMILY_V4] && l->uplink_lacks[0])
		text_add(t, "IPv4 has no uplink: %s", l->uplink_lacks);
	else if (!cidr_is_set(&own->subnet))
		text_add(t, "this node's lease has no %s subnet", leads6 ? "IPv6" : "IPv4");
	else if (ip_is_set(&pl->wanted.verdict.key_twin))
		text_add(t,
			 "the node at %s already uses this node's WireGuard key, so other nodes "
			 "ignore this one. Give it a new key: loden rotate-key",
			 ip_format(&pl->wanted.verdict.key_twin, twin));
	else if (pl->wanted.verdict.n_all_refused >= MIN_REFUSED_PEERS)
		text_add(t, "all %zu other nodes get no route. For example, %s",
			 pl->wanted.verdict.n_all_refused, left_out ? left_out->text : "");
	else if (pl->dump_problem[0])
		text_add(t, "cannot read the kernel's state: %s", pl->dump_problem);
	else if (pl->retry.n > 1)
		text_add(t, "%s (and %zu more)", pl->retry.last, pl->retry.n - 1);
	else if (pl->retry.n)
		text_add(t, "%s", pl->retry.last);
	else if (pl->fault[FAMILY_BOTH] || pl->fault[planner_leader(pl)])
		text_add(t, "repairing: %s", pl->difference);
	else if (!pl->verified_generation)
		text_add(t, "setting up");
	else if (pl->commands && !commands_have_started(pl->commands))
		commands_say_start(pl->commands, t);
	else if (!pl->commands && backend_find(l->net.backend)->commands)
		text_add(t, "the extension commands wait for the configuration%s%s",
			 l->source_problem[0] ? ": " : "", l->source_problem);
}

/* Writes why IPv6 does not work on a dual-stack node, or nothing if it does. */
static void describe_fault6(const struct planner *pl, struct text *t)
{
	const struct learnt *l = &pl->learnt;

	if (l->ipv6_waits)
		derived_say_obstacle(pl, t);
	if (!l->net.enabled[IPV6] || !l->net.enabled[IPV4])
		return;
	if (l->uplink_lacks[0] && (l->lacks[FAMILY_V6] || !l->lacks[FAMILY_V4]))
		text_add(t, "%s", l->uplink_lacks);
	else if (!planner_has_room6(pl))
		describe_no_room6(l, t);
	else if (l->own_problem6[0])
		text_add(t, "%s", l->own_problem6);
	else if (l->have_own && !cidr_is_set(&l->own.half[IPV6].subnet))
		derived_say_no_subnet(pl, t);
	else if (pl->retry6.n > 1)
		text_add(t, "%s (and %zu more)", pl->retry6.last, pl->retry6.n - 1);
	else if (pl->retry6.n)
		text_add(t, "%s", pl->retry6.last);
	else if (pl->fault[FAMILY_V6])
		text_add(t, "repairing: %s", pl->difference);
	else if (!pl->stood6)
		text_add(t, "setting up");
}

/* Adds the problems of a node whose leading family is set up. */
static void add_degraded(const struct planner *pl, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;
	char command[CONDITION_TEXT_SIZE] = "", ipv6[CONDITION_TEXT_SIZE] = "";
	struct condition *c = NULL;

	if (pl->commands)
		commands_say_peers(pl->commands, &TEXT(command));
	if (command[0])
		conditions_add(ret, FAULT_EXTENSION_FAILED, "%s", command);
	describe_fault6(pl, &TEXT(ipv6));
	if (ipv6[0])
		conditions_add(ret, FAULT_IPV6_DOWN, "IPv6 does not work: %s", ipv6);
	if (l->saved.leases)
		c = conditions_add(ret, FAULT_SOURCE_UNAVAILABLE,
				   "peers are from the saved state of %s: %s", l->saved.when,
				   l->source_problem[0] ? l->source_problem
							: "the source has not answered yet");
	else if (!l->source_up && l->source_problem[0])
		c = conditions_add(ret, FAULT_SOURCE_UNAVAILABLE, "peers may be out of date: %s",
				   l->source_problem);
	if (c && l->source_problem[0])
		condition_set_fix(c, TEMPLATE_OF("server", l->unreached_port ? "unreachable"
									     : "other errors"));
	change_problem(pl, ret);
}

/* Summarizes a round of probes. A dual-stack peer is probed in both IP families, so the message
 * counts the peers of only one family, to get a number of nodes. */
void status_losses(const struct planner *pl, const struct reach_peer *peers, size_t n,
		   struct losses *ret)
{
	struct {
		const struct reach_peer *first;
		size_t n, n_lossy, n_answering;
	} of[IPV__COUNT] = {0};
	const struct reach_peer *first;
	struct text t = TEXT(ret->how_many);
	const char *family = "";
	char node[IP_STRLEN];
	bool v6;

	*ret = (struct losses){.all_answer = true, .all_silent = true};
	for (const struct reach_peer *p = peers; p < peers + n; p++) {
		if (p->not_linux)
			continue;
		if (cut_off_is_peer_down(&pl->learnt.cut_off, p)) {
			ret->down = p->node;
			ret->n_down++;
			ret->n_lossy_down += reach_is_lossy(p, pl->now_ms);
			continue;
		}
		v6 = !ip_is_v4(&p->node);
		ret->all_answer &= p->state == REACH_ANSWERS && !p->n_lost && !p->n_large_lost;
		ret->measured_ms = pl->now_ms;
		ret->all_silent &= p->n_lost >= REACH_LOST;
		ret->n_unanswering += p->n_lost > 0;
		if (!ret->misrouted.route.known)
			local_cause_find_misrouted(pl, p, &ret->misrouted);
		of[v6].n++;
		of[v6].n_answering += p->state == REACH_ANSWERS || p->state == REACH_SMALL;
		if (reach_is_lossy(p, pl->now_ms) && !of[v6].n_lossy++)
			of[v6].first = p;
	}
	ret->all_answer &= of[IPV4].n + of[IPV6].n > 0;
	ret->all_silent &= ret->n_unanswering > 0 || ret->n_down > 0;
	ret->n = of[IPV4].n_lossy + of[IPV6].n_lossy;
	ret->n_answering = of[IPV4].n_answering + of[IPV6].n_answering;
	ret->only_ipv6 = of[IPV4].n_lossy && !of[IPV4].n_answering && of[IPV6].n_answering;
	v6 = !of[IPV4].n_lossy;
	first = of[v6].first;
	if (!first)
		return;
	if (of[!v6].n_answering && !of[!v6].n_lossy)
		family = v6 ? "IPv6 " : "IPv4 ";
	text_add(&t, "%spod traffic to node %s fails (%zu of %zu probed nodes): ", family,
		 ip_format(&first->node, node), of[v6].n_lossy, of[v6].n);
	ret->first = *first;
}

/* Adds the fix for lost probes, or the command that finds out more. */
static void advise_lost(const struct planner *pl, const struct reach_peer *p, struct condition *c)
{
	char to[IP_STRLEN];

	if (reach_cause(p, pl->now_ms) == REACH_NIC) {
		/* Only give advice: Loden does not change the settings of the node's NIC. */
		condition_advise(c, "Turn off checksum offload:");
		condition_command(c, CONDITION_FIX_OFFLOAD("%s"),
				  TEXT_SHELL(pl->learnt.uplink.name));
		return;
	}
	if (pl->learnt.losses.n > 1)
		text_add(&TEXT(c->diagnose), "loden nodes");
	else
		text_add(&TEXT(c->diagnose), "loden why %s", ip_format(&p->to, to));
}

/* Adds and returns the condition that probes to other nodes are lost. If `is_explained`, another
 * condition has the cause, so this one has neither cause nor advice. */
static struct condition *add_lost(const struct planner *pl, bool is_explained,
				  struct conditions *ret)
{
	const struct losses *losses = &pl->learnt.losses;
	const bool some_answer = losses->n_answering && !losses->only_ipv6;
	struct reach_peer first = losses->first;
	char cause[CONDITION_TEXT_SIZE] = "probes get no answer";
	struct condition *c;

	/* WireGuard's state comes from a dump, which may be newer than the round of probes. */
	if (wg_health_has_no_path(&pl->wg_health, &pl->wanted.state, &first.subnet))
		first.handshake.state = REACH_HANDSHAKE_NEVER;
	if (!is_explained)
		reach_explain(&first, pl->now_ms, &TEXT(cause));
	c = conditions_add(ret, some_answer ? FAULT_SOME_NODES_LOST : FAULT_ALL_NODES_LOST, "%s%s",
			   losses->how_many, cause);
	c->peer = first.node;
	if (!is_explained)
		advise_lost(pl, &first, c);
	return c;
}

/* Adds and returns the condition that this node's pods are cut off; NULL = they are not. */
static struct condition *add_cut_off(const struct planner *pl, struct conditions *ret)
{
	const struct reach_pods *pods = &pl->learnt.pods;
	const bool v6 = !reach_is_cut_off(pods->forward_probe[IPV4]);
	const bool all_families =
		reach_is_cut_off(pods->forward_probe[!v6]) || !pl->learnt.net.enabled[!v6];
	const bool in = pods->forward_probe[v6] == REACH_FORWARD_PROBE_NO_PATH_IN;
	const char *bridge = pl->conf.bridge_name, *link = pods->link[v6];
	const char *family = v6 ? " in IPv6" : " in IPv4";
	struct condition *c;

	if (!reach_is_cut_off(pods->forward_probe[v6]))
		return NULL;
	c = conditions_add(
		ret, FAULT_PODS_CUT_OFF,
		"pods here are cut off from other nodes%s: this node drops or misroutes their "
		"traffic. %s enter %s, but do not leave through %s",
		all_families ? "" : family,
		in ? "New connections to them" : "Their new connections",
		TEXT_ESCAPED(in ? link : bridge), TEXT_ESCAPED(in ? bridge : link));
	text_add(&TEXT(c->diagnose), "loden doctor");
	return c;
}

static void add_peer_down(const struct ip *node, struct conditions *ret)
{
	char ip[IP_STRLEN];
	struct condition *c =
		conditions_add(ret, FAULT_PEER_DOWN, "node %s is NotReady, and answers no probes",
			       ip_format(node, ip));

	c->peer = *node;
}

/* Adds the conditions that probes have shown. If this node's pods are cut off, that is reported
 * instead of lost probes to other nodes, unless no node answers at all. */
static void add_probed(const struct planner *pl, struct conditions *ret)
{
	const struct losses *losses = &pl->learnt.losses;
	struct condition *cause = local_cause_add(pl, ret), *c = NULL;

	if (losses->n_down)
		add_peer_down(&losses->down, ret);
	if (!losses->n || losses->n_answering)
		c = add_cut_off(pl, ret);
	if (!c && losses->n)
		c = add_lost(pl, cause, ret);
	if (cause)
		c = cause;
	if (c && cut_off_is_proven(&pl->learnt.cut_off)) {
		c->unready = true;
		c->severity = SEVERITY_BROKEN;
	}
}

/* Adds the conditions that follow from the node's state (see the top of this file). */
void status_judge(const struct planner *pl, struct conditions *ret)
{
	char why[CONDITION_TEXT_SIZE] = "";

	netpol_conditions(&pl->learnt.netpol, ret);
	if (pl->learnt.flow_problem[0])
		conditions_add(ret, FAULT_FLOW_HISTORY_INVALID,
			       "%s. Flow history stays %s until the ConfigMap is corrected",
			       pl->learnt.flow_problem,
			       planner_has_flow_history(pl) ? "on" : "off");
	if (planner_phase(pl) != PHASE_RUN) {
		describe_waiting(pl, &TEXT(why));
		conditions_add(ret, FAULT_AGENT_WAITING, "%s", why);
		return;
	}
	if (pl->learnt.config_problem[0])
		conditions_add(ret, FAULT_CONFIGURATION_REFUSED,
			       "configuration: %s. The previous configuration stays in use",
			       pl->learnt.config_problem);
	describe_fault(pl, &TEXT(why));
	if (why[0]) {
		conditions_add(ret, FAULT_SETUP_INCOMPLETE, "%s", why);
		return;
	}
	add_probed(pl, ret);
	add_degraded(pl, ret);
}

/* Records for each IP family whether it works, and why not. */
static void fill_families(const struct planner *pl, struct status *s)
{
	bool leads6 = netconf_leads6(&pl->learnt.net);
	struct status_family *leading = &s->families[leads6 ? FAMILY_V6 : FAMILY_V4];
	struct status_family *other = &s->families[leads6 ? FAMILY_V4 : FAMILY_V6];
	struct text t = TEXT(leading->problem), t_other = TEXT(other->problem);
	bool runs = planner_phase(pl) == PHASE_RUN;

	s->families[FAMILY_V4].enabled = pl->learnt.net.enabled[IPV4];
	s->families[FAMILY_V6].enabled = pl->learnt.net.enabled[IPV6];
	if (!runs) {
		describe_waiting(pl, &t);
		memcpy(other->problem, leading->problem,
		       other->enabled ? sizeof(other->problem) : 1);
		return;
	}
	describe_fault(pl, &t);
	describe_fault6(pl, &t_other);
	leading->works = leading->enabled && !t.len;
	other->works = other->enabled && !t_other.len;
}

/* Returns a lower bound for the number of peers whose kernel objects were incomplete in the last
 * dumps. It is the highest count for any one kind of object, such as routes. */
static size_t count_incomplete_peers(const struct planner *pl)
{
	size_t n = 0;

	for (size_t f = 0; f < FAMILY__COUNT; f++) {
		for (size_t kind = 0; kind < OBJECT__COUNT; kind++) {
			if (OBJECT_PEER_KINDS & OBJECT_BIT(kind))
				n = MAX(n, pl->n_bad_peers[f][kind]);
		}
	}
	return n;
}

static enum status_leak_guard judge_leak_guard(const struct planner *pl)
{
	if (!pl->learnt.have_config || !backend_transport(&pl->learnt.net).encrypted)
		return STATUS_LEAK_GUARD_NONE;
	if (!planner_has_leak_guard(pl))
		return STATUS_LEAK_GUARD_LATER;
	if ((pl->sealed & LEAK_GUARD_KINDS) != LEAK_GUARD_KINDS || pl->dump_problem[0] ||
	    planner_phase(pl) != PHASE_RUN)
		return STATUS_LEAK_GUARD_UNSEEN;
	return pl->conf.no_nf_tables ? STATUS_LEAK_GUARD_ROUTE : STATUS_LEAK_GUARD_WHOLE;
}

static struct outcome judge_pod_to_pod(const struct planner *pl)
{
	const struct losses *losses = &pl->learnt.losses;
	const enum reach_forward_probe *forward = pl->learnt.pods.forward_probe;
	struct outcome o = {.observed_ms = losses->measured_ms};

	if (!pl->conf.probes)
		o.reason = "probes are off";
	else if (!losses->measured_ms && losses->n_down)
		o.reason = "all probed nodes are down";
	else if (!losses->measured_ms)
		o.reason = "no other node has been probed";
	else if (losses->n || losses->n_unanswering || !losses->n_answering)
		o.reason = "not all probed nodes have answered";
	else if (!planner_has_pods(pl))
		o.reason = "this node has no pods";
	else if (planner_ptp_pods(pl))
		o.reason = "nodes answer, but no probe can take the path of this node's ptp pods";
	else if (forward[netconf_leads6(&pl->learnt.net)] != REACH_FORWARD_PROBE_PASSES)
		o.reason = "nodes answer, but no probe has taken a pod's path";
	else
		o.state = OUTCOME_OK;
	return o;
}

void planner_status(const struct planner *pl, uint64_t now_ms, struct status *ret)
{
	const struct learnt *l = &pl->learnt;
	const struct wg_health_count handshakes = wg_health_count(&pl->wg_health);

	*ret = (struct status){
		.outcomes[OUTCOME_POD_TO_POD] = judge_pod_to_pod(pl),
		.has_pods = planner_has_pods(pl),
		.have_config = l->have_config,
		.config = l->net,
		.uplink = l->uplink,
		.have_lease = l->have_own,
		.own = l->own,
		.lease_expires_s = -1,
		.source_up = l->source_up,
		.source_seen_ms = l->source_up ? now_ms : l->source_seen_ms,
		.generation = pl->wanted.generation,
		.verified_generation = pl->verified_generation,
		.verified_at_ms = pl->verified_ms,
		.now_ms = now_ms,
		.started_ms = pl->started_ms,
		.n_repairs = pl->n_repairs,
		.n_sweeps = pl->n_sweeps,
		.n_audits = pl->n_audits,
		.n_uplinks = pl->n_uplinks,
		.leak_guard = judge_leak_guard(pl),
		.sealed_ms = pl->sealed_ms,
		.n_held_back = pl->n_held_back,
		.n_greeted = handshakes.n_greeted,
		.n_unanswered = handshakes.n_unanswered,
		.n_lossy = l->losses.n,
		.n_lossy_down = l->losses.n_lossy_down,
		.forward_probe = {l->pods.forward_probe[IPV4], l->pods.forward_probe[IPV6]},
		.n_answering = l->losses.n_answering,
		.n_unanswering = l->losses.n_unanswering,
		.all_answer = l->losses.all_answer,
		.only_ipv6 = l->losses.only_ipv6,
		.n_heals = pl->repairs.n,
		.n_recent = MIN(pl->n_recent, STATUS_REPAIRS_MAX),
		.mac[IPV4] = planner_mac(pl, IPV4),
		.mac[IPV6] = planner_mac(pl, IPV6),
	};
	if (planner_config_of(pl, LINK_WIREGUARD))
		ret->public_key = pl->wanted.offer.half[netconf_leads6(&l->net)].key;
	status_judge(pl, &ret->conditions);
	health_conditions(pl, now_ms, &ret->conditions);
	status_conclude(ret);
	netpol_status(&l->netpol, now_ms, &ret->netpol);
	ret->netpol.others = pl->enforcers;
	memcpy(ret->source, l->source, sizeof(ret->source));
	if (l->saved.leases)
		memcpy(ret->saved_at, l->saved.when, sizeof(ret->saved_at));
	if (l->have_own && l->own_expires_ms >= 0)
		ret->lease_expires_s = MAX(0, (l->own_expires_ms - (int64_t)now_ms) / 1000);
	if (l->have_config && l->uplink.ifindex) {
		ret->pod_mtu_bytes[IPV4] = backend_mtu(&l->net, &l->uplink, false);
		ret->pod_mtu_bytes[IPV6] =
			l->net.enabled[IPV6] ? backend_mtu(&l->net, &l->uplink, true) : 0;
	}
	fill_families(pl, ret);
	change_status(pl, &ret->change);
	memcpy(ret->heals, pl->repairs.of, sizeof(ret->heals));
	contest_count(&pl->contest, now_ms, ret->n_contested);
	for (size_t i = 0; i < ret->n_recent; i++)
		ret->recent[i] = pl->recent[(pl->n_recent - 1 - i) % STATUS_REPAIRS_MAX];
	if (!l->have_own)
		return;
	ret->n_peers = pl->wanted.verdict.n_ok;
	ret->n_refused = pl->wanted.verdict.n_refused;
	if (pl->verified_generation)
		ret->n_verified = ret->n_peers - MIN(count_incomplete_peers(pl), ret->n_peers);
	if (l->have_config && backend_find(l->net.backend)->commands)
		ret->n_verified =
			pl->commands ? MIN(ret->n_verified, commands_count_added(pl->commands)) : 0;
}
