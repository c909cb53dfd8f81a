/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/health.h"

#include <inttypes.h>

#include "backend/backend.h"
#include "core/change/derived.h"

#define DROPS_REPORTED_MS (10 * 60 * 1000) /* how long dropped packets are reported */

/* ---- the port guard ---- */

struct health_drops health_drops(const struct guard_count counts[IPV__COUNT], uint64_t now_ms)
{
	uint64_t n = 0, more_ms = 0;

	for (const struct guard_count *c = counts; c < counts + IPV__COUNT; c++) {
		if (c->more_ms && now_ms - c->more_ms <= DROPS_REPORTED_MS) {
			n += c->n_dropped;
			more_ms = MAX(more_ms, c->more_ms);
		}
	}
	return (struct health_drops){n, n ? (now_ms - more_ms) / 1000 : 0};
}

static bool has_guard(const struct planner *pl, bool v6)
{
	const struct learnt *l = &pl->learnt;

	return pl->conf.vxlan_guard && l->have_config && l->have_uplink && l->net.enabled[v6] &&
	       backend_transport(&l->net).guarded;
}

void health_why_unguarded(const struct planner *pl, struct text *sources, struct text *unknowns)
{
	const struct uplink *u = &pl->learnt.uplink;
	char ours[IP_STRLEN], published[IP_STRLEN];

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const size_t n = pl->wanted.n_unknown_senders[v6];

		if (!has_guard(pl, v6) || !pl->learnt.have_own || pl->wanted.knows_senders[v6])
			continue;
		if (!ip_eq(uplink_source(u, v6), &u->public_ip[v6]))
			text_add(sources, "%spublishes %s and sends from %s",
				 sources->len ? ", " : "", ip_format(&u->public_ip[v6], published),
				 ip_format(uplink_source(u, v6), ours));
		if (n)
			text_add(unknowns,
				 "%s%zu Node(s) have the annotation public-ip%s-overwrite",
				 unknowns->len ? ", " : "", n, v6 ? "v6" : "");
	}
}

static void add_guard(const struct planner *pl, uint64_t now_ms, struct conditions *ret)
{
	const struct health_drops unknown_senders = health_drops(pl->guard[GUARD_INPUT], now_ms);
	const struct health_drops pods = health_drops(pl->guard[GUARD_PODS], now_ms);
	char source[300] = "", unknown[300] = "";

	health_why_unguarded(pl, &TEXT(source), &TEXT(unknown));
	if (source[0])
		conditions_add(
			ret, FAULT_VXLAN_PORT_OPEN,
			"The overlay port accepts any sender, because this node is behind NAT. It "
			"%s, so the source addresses of other nodes are unknown, too",
			source);
	if (unknown[0])
		conditions_add(
			ret, FAULT_SENDERS_UNKNOWN,
			"The overlay port accepts any sender: %s. Their source addresses are "
			"unknown",
			unknown);
	if (unknown_senders.n)
		conditions_add(
			ret, FAULT_UNKNOWN_TUNNEL_SOURCE,
			"%" PRIu64
			" overlay packets from unknown source addresses were dropped, the last "
			"ones %" PRIu64 " s ago",
			unknown_senders.n, unknown_senders.age_s);
	if (pods.n)
		conditions_add(
			ret, FAULT_VXLAN_OF_PODS_DROPPED,
			"Pods sent %" PRIu64
			" packets that look like overlay traffic. They were dropped, the last ones "
			"%" PRIu64 " s ago",
			pods.n, pods.age_s);
}

static void add_border(const struct planner *pl, uint64_t now_ms, struct conditions *ret)
{
	const struct health_drops forged = health_drops(pl->guard[GUARD_FROM_OUTSIDE], now_ms);
	const struct health_drops routed = health_drops(pl->guard[GUARD_ROUTED], now_ms);

	if (forged.n)
		conditions_add(ret, FAULT_POD_SOURCE_FROM_OUTSIDE,
			       "%" PRIu64 " packets with a pod's address came from outside the pod "
			       "network. They were dropped, the last ones %" PRIu64 " s ago",
			       forged.n, forged.age_s);
	if (routed.n)
		conditions_add(ret, FAULT_ROUTED_THROUGH_NODE,
			       "Other hosts routed %" PRIu64
			       " packets through this node to pods of "
			       "other nodes. They were dropped, the last ones %" PRIu64 " s ago",
			       routed.n, routed.age_s);
}

/* ---- WireGuard ---- */

static void add_leak_guard(const struct planner *pl, uint64_t now_ms, struct conditions *ret)
{
	const struct health_drops in = health_drops(pl->clear, now_ms);

	if (pl->wanted.border.n_left_out && planner_has_leak_guard(pl))
		conditions_add(
			ret, FAULT_NETWORK_OVERLAPS_HOST,
			"this host has routes to more than %d networks inside Network. The rest "
			"count as pods: their packets are dropped unless they are encrypted",
			LIMIT_BORDER_GAPS);
	if (!planner_has_leak_guard(pl))
		return;
	if (in.n)
		conditions_add(ret, FAULT_UNENCRYPTED_DROPPED,
			       "%" PRIu64 " unencrypted packets from pod addresses were dropped, "
			       "the last ones %" PRIu64 " s ago",
			       in.n, in.age_s);
	if (pl->conf.no_nf_tables)
		conditions_add(
			ret, FAULT_CLEAR_PACKETS_PASS,
			"This kernel has no nf_tables, so no rule drops unencrypted pod traffic");
}

/* Returns whether each peer either answers probes or is down. The probe results may be newer than
 * the last dump of WireGuard's handshakes. */
static bool all_peers_answer(const struct planner *pl)
{
	const struct losses *probes = &pl->learnt.losses;
	const bool are_all_down = probes->n_down && !probes->measured_ms;

	return (probes->all_answer || are_all_down) &&
	       probes->n_answering + probes->n_down >= pl->wanted.verdict.n_ok;
}

static void add_handshakes(const struct planner *pl, struct conditions *ret)
{
	const struct wg_health_count count = wg_health_count(&pl->wg_health);
	const struct ip relay = backend_transport(&pl->learnt.net).relay;
	char node[IP_STRLEN], to[IP_STRLEN];
	const struct wg_peer *p;
	struct condition *c;

	if (!count.n_unanswered)
		return;
	p = netstate_at(&pl->wanted.state, OBJECT_WG_PEER, count.first).wg_peer;
	c = conditions_add(ret, FAULT_HANDSHAKE_MISSING,
			   "no handshake with %s port %u%s: WireGuard gets no reply%s",
			   ip_format(&p->endpoint, node), p->port,
			   count.n_unanswered > 1 ? " and others" : "",
			   p->relay ? ", directly or through the relay" : "");
	c->peer = p->endpoint;
	/* Lower the severity to a risk if traffic may still pass, as through the other backend
	 * during a backend change. */
	if (change_is_on(&pl->learnt.change) || all_peers_answer(pl))
		c->severity = SEVERITY_RISK;
	if (!ip_is_set(&relay) && p->keepalive_s)
		condition_advise(c, "If both nodes are behind NAT, set Backend.Relay");
	text_add(&TEXT(c->diagnose), "loden why %s",
		 ip_format(&p->allowed[!cidr_is_set(&p->allowed[IPV4])].ip, to));
}

static void add_relay(const struct planner *pl, struct conditions *ret)
{
	const struct netstate *want = &pl->wanted.state;
	const struct ip relay = backend_transport(&pl->learnt.net).relay;
	char address[IP_STRLEN];
	struct condition *c;

	if (!ip_is_set(&relay) || !want->of[OBJECT_WG_PEER].n)
		return;
	for (size_t i = 0; i < want->of[OBJECT_WG_PEER].n; i++) {
		if (cidr_is_set(&netstate_at(want, OBJECT_WG_PEER, i).wg_peer->relays))
			return;
	}
	c = conditions_add(
		ret, FAULT_RELAY_MISSING,
		"no node publishes %s, the address of Backend.Relay, so there is no relay",
		ip_format(&relay, address));
	text_add(&TEXT(c->diagnose), "loden nodes");
}

/* ---- the backend, and what probes have changed ---- */

static void add_backend(const struct planner *pl, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;
	const struct backend *backend = backend_find(l->net.backend);

	if (l->next_backend)
		conditions_add(
			ret, FAULT_BACKEND_WAITS,
			"The configuration has Backend.Type %s now, and this agent keeps %s until "
			"it restarts",
			backend_name(l->next_backend), backend_name(l->net.backend));
	default_backend_conditions(pl, ret);
	hostports_note_port(&l->hostports, backend_transport(&l->net).port[netconf_leads6(&l->net)],
			    ret);
	if (l->have_uplink && backend->conditions)
		backend->conditions(&l->net, &l->uplink, ret);
	if (pl->commands)
		commands_conditions(pl->commands, ret);
	change_conditions(pl, ret);
}

/* Reports a VXLAN interface with fewer source ports than --vxlan-source-ports requests. One with
 * more ports, such as flannel's, works as before, and is not reported. */
static void add_source_ports(const struct planner *pl, struct conditions *ret)
{
	const struct transport t = backend_transport(&pl->learnt.net);
	const unsigned wanted = pl->conf.source_ports.n;

	for (int v6 = 0; v6 < IPV__COUNT && t.kind == LINK_VXLAN; v6++) {
		const unsigned n = pl->vxlan[dev_overlay(v6)].source_ports.n;
		const bool too_few = n && (!wanted || n < wanted);
		struct condition *c;

		if (!pl->learnt.net.enabled[v6] || !too_few)
			continue;
		c = conditions_add(ret, FAULT_SETTING_IGNORED,
				   "--vxlan-source-ports=%u has no effect yet: %s was created with "
				   "%u source ports, and the kernel cannot change that",
				   wanted, t.link[v6], n);
		condition_advise(c, "Reboot the node, or delete the interface: the agent "
				    "recreates it");
	}
}

/* Reports the route MTUs and the offload setting that the agent has changed because of probes. */
static void add_workarounds(const struct planner *pl, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;
	const struct transport transport = backend_transport(&l->net);
	char subnet[CIDR_STRLEN], names[DEV__COUNT][LINK_NAME_SIZE];
	const char *overlay = names[dev_overlay(netconf_leads6(&l->net))];
	struct condition *c;

	for (size_t i = 0; i < l->needs.n; i++) {
		c = conditions_add(ret, FAULT_PATH_MTU_LOW,
				   "the path to %s drops packets larger than %u bytes%s",
				   cidr_format(&l->needs.narrow[i].subnet, subnet),
				   l->needs.narrow[i].mtu_bytes,
				   transport.unrouted ? "" : ", so Loden lowered the route's MTU");
		condition_advise(c, "%s the hop with the small MTU, and raise it",
				 transport.unrouted ? "Find" : "For full throughput, find");
		if (transport.unrouted) /* Loden has no route whose MTU it could lower */
			c->severity = SEVERITY_FAULT;
	}
	planner_names(pl, names);
	if (l->needs.sums == LINK_SUMS_SOFTWARE && overlay[0] && transport.kind == LINK_VXLAN)
		conditions_add(
			ret, FAULT_CHECKSUM_OFFLOAD,
			"packets are lost with checksum offload, so Loden turned it off on %s. "
			"That equals: " CONDITION_FIX_OFFLOAD("%s"),
			overlay, TEXT_SHELL(overlay));
}

/* ---- leases ---- */

bool health_lease_has_expired(const struct planner *pl, uint64_t now_ms)
{
	const struct learnt *l = &pl->learnt;

	return l->have_own && l->own_expires_ms >= 0 && (int64_t)now_ms >= l->own_expires_ms;
}

static void add_leases(const struct planner *pl, uint64_t now_ms, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;

	conditions_append(ret, &pl->wanted.conditions);
	if (health_lease_has_expired(pl, now_ms))
		conditions_add(ret, FAULT_LEASE_EXPIRED, "This node's lease has expired");
	if (l->mass_delete.from)
		conditions_add(ret, FAULT_LEASES_VANISHED,
			       "The list of leases shrank from %zu to %zu", l->mass_delete.from,
			       l->mass_delete.to);
	if (l->saved.dropped[0])
		conditions_add(ret, FAULT_SAVED_STATE_UNUSED, "The saved state is not used: %s",
			       l->saved.dropped);
}

/* ---- this host ---- */

/* Reports what other programs do to the node's firewall, addresses and routes. */
static void add_other_programs(const struct planner *pl, uint64_t now_ms, struct conditions *ret)
{
	const struct culprit *flanneld = &pl->learnt.flanneld;

	if (flanneld->pid)
		conditions_add(ret, FAULT_FLANNELD_RUNS_TOO,
			       "flanneld runs on this node, too (pid %u%s%s), and Loden leaves its "
			       "firewall rules alone",
			       flanneld->pid, flanneld->unit[0] ? ", " : "",
			       TEXT_ESCAPED(flanneld->unit));
	if (fw_takeover_is_contested(&pl->fw_takeover, now_ms))
		conditions_add(
			ret, FAULT_FLANNEL_RULES_BACK,
			"flannel's firewall rules came back %" PRIu64
			" s ago. Either a flannel also runs on this node, under another name or "
			"outside this pod, or a program restores saved rules",
			(now_ms - pl->fw_takeover.back_ms) / 1000);
	conditions_append(ret, &pl->table_conditions);
	if (!chain_notes_are_refuted(&pl->input_notes, 2))
		conditions_append(ret, &pl->input_notes.conditions);
	if (!chain_notes_are_refuted(&pl->forward_notes, 1))
		conditions_append(ret, &pl->forward_notes.conditions);
	conditions_append(ret, &pl->chain_conditions);
	conditions_append(ret, &pl->fw_takeover.conditions);
	conditions_append(ret, &pl->host_conditions);
	conditions_append(ret, &pl->addr_conditions);
	contest_conditions(&pl->contest, now_ms, ret);
}

static void add_kernel(const struct planner *pl, struct conditions *ret)
{
	const struct netpol *np = &pl->learnt.netpol;
	struct support support = np->support;

	if (planner_ptp_pods(pl) && !pl->learnt.bridge.ports.bridged.n)
		support.bridge[0] = '\0'; /* ptp pods need no rules on the bridge */
	if (pl->learnt.n_unfiltered_ports)
		conditions_add(
			ret, FAULT_BRIDGE_NETFILTER_OFF,
			"pods cannot reach Services or DNS whose endpoint is on this node: "
			"br_netfilter is absent or off. It is needed because %u port(s) of %s are "
			"not isolated",
			pl->learnt.n_unfiltered_ports, pl->conf.bridge_name);
	if (pl->learnt.n_blocked_ports)
		conditions_add(
			ret, FAULT_BRIDGE_PORTS_ISOLATED,
			"%u pod(s) here cannot reach each other through Services, including DNS. "
			"br_netfilter is on, and their ports of %s are isolated",
			pl->learnt.n_blocked_ports, pl->conf.bridge_name);
	if (np->has_tables &&
	    support_conditions(&support, &np->rules, &pl->tolerated, &np->conf, ret))
		return;
	if (pl->tolerated.n)
		conditions_add(ret, FAULT_CHANGE_REFUSED,
			       "The kernel refused an optional change: %s", pl->tolerated.last);
}

static void add_stranded_pods(const struct planner *pl, struct conditions *ret)
{
	const uint32_t n = pl->learnt.bridge.ports.n_stranded;
	char subnet[CIDR_STRLEN];

	if (!n)
		return;
	conditions_add(
		ret, FAULT_POD_IP_OUTSIDE_CIDR,
		"%u pod(s) have an address outside this node's subnet %s. The pod network has no "
		"route to them",
		n,
		cidr_format(&pl->learnt.own.half[netconf_leads6(&pl->learnt.net)].subnet, subnet));
}

static void add_mixed_mtus(const struct planner *pl, struct conditions *ret)
{
	const struct port_summary *ports = &pl->learnt.bridge.ports;

	if (!bridge_choose_has_two_mtus(pl))
		return;
	conditions_add(
		ret, FAULT_POD_MTU_MIXED,
		"pods on this node have the MTUs %u and %u, so large datagrams between them can be "
		"lost",
		ports->bridged.bytes, ports->max_mtu_bytes);
}

/* Reports that pod traffic uses another interface than the routes now prefer. */
static void add_kept_uplink(const struct learnt *l, struct conditions *ret)
{
	const char *kept = TEXT_VALUE(l->uplink.name), *routed = TEXT_VALUE(l->uplink.routed);
	struct condition *c;

	if (!l->have_uplink || !l->uplink.routed[0])
		return;
	if (l->move.failed[0])
		c = conditions_add(
			ret, FAULT_UPLINK_KEPT,
			"pod traffic moved to %s and back to %s, because no node answered", routed,
			kept);
	else
		c = conditions_add(ret, FAULT_UPLINK_KEPT,
				   "pod traffic stays on %s, although the routes now prefer %s",
				   kept, routed);
	condition_advise(c, "After a restart, the agent uses %s. To prevent that, set --iface=%s",
			 routed, TEXT_SHELL(l->uplink.name));
}

/* Reports flags that have no effect, or that may not suit this node. */
static void add_flags(const struct planner *pl, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;
	struct condition *c;

	if (l->have_uplink && l->uplink.internal[0]) {
		c = conditions_add(
			ret, FAULT_UPLINK_NOT_INTERNAL,
			"pod traffic uses %s, which has the default route, but the Node's "
			"InternalIP is on %s",
			TEXT_VALUE(l->uplink.name), TEXT_VALUE(l->uplink.internal));
		condition_advise(
			c, "If nodes reach each other only there: --iface=%s. If not: --iface=%s",
			TEXT_SHELL(l->uplink.internal), TEXT_SHELL(l->uplink.name));
	}
	if (planner_conf_masquerades(&pl->conf))
		return;
	if (pl->conf.n_no_masq)
		conditions_add(ret, FAULT_SETTING_IGNORED,
			       "--no-masq has no effect: without --ip-masq, the CNI configuration "
			       "decides what is masqueraded");
	if (!scope_is_empty(&l->netpol.scope))
		conditions_add(
			ret, FAULT_POLICY_NEEDS_IP_MASQ,
			"without --ip-masq, NetworkPolicy selectors may match no pod of another "
			"node. The CNI plugin masquerades packets to other nodes, unless its "
			"configuration has \"ipMasq\": false");
}

void health_conditions(const struct planner *pl, uint64_t now_ms, struct conditions *ret)
{
	add_other_programs(pl, now_ms, ret);
	add_kernel(pl, ret);
	add_stranded_pods(pl, ret);
	add_mixed_mtus(pl, ret);
	add_kept_uplink(&pl->learnt, ret);
	add_flags(pl, ret);
	add_leases(pl, now_ms, ret);
	netpol_lag_condition(&pl->learnt.netpol, now_ms, ret);
	if (netpol_for_plugin(&pl->learnt.netpol) == NETPOL_ON)
		refusals_conditions(&pl->learnt.netpol.refused_pods, now_ms, ret);
	if (!pl->learnt.have_config)
		return;
	derived_conditions(pl, ret);
	add_backend(pl, ret);
	add_source_ports(pl, ret);
	add_workarounds(pl, ret);
	add_guard(pl, now_ms, ret);
	add_border(pl, now_ms, ret);
	add_leak_guard(pl, now_ms, ret);
	add_handshakes(pl, ret);
	add_relay(pl, ret);
}
