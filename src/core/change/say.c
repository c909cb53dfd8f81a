/* SPDX-License-Identifier: Apache-2.0 */
/* Reports the progress of a change (core/change/change.h), which nodes it waits for, and why. */
#include <string.h>

#include "core/change/named.h"
#include "core/planner/planner.h"
#include "core/want/names.h"

/* A change without progress for this long is reported as stuck. WireGuard repeats a handshake
 * request every 5 s. */
#define STUCK_MS 30000

#define NAME_SIZE 32

/* Returns a name that distinguishes `net` from `other`: "wireguard", or "VNI 7" if both are
 * vxlan. */
static const char *name_of(const struct netconf *net, const struct netconf *other,
			   char buf[NAME_SIZE])
{
	struct text t = {.buf = buf, .size_bytes = NAME_SIZE};

	if (net->backend == other->backend)
		text_add(&t, "VNI %u", backend_transport(net).vni);
	else
		text_add(&t, "%s", backend_name(net->backend));
	return buf;
}

#define NAME_OF(net, other) name_of(net, other, (char[NAME_SIZE]){0})

void change_say_port(const struct netconf *net, struct text *t)
{
	const struct transport tr = backend_transport(net);
	const unsigned v4 = net->enabled[IPV4] ? tr.port[IPV4] : 0,
		       v6 = net->enabled[IPV6] ? tr.port[IPV6] : 0;

	if (v4 && v6 && v4 != v6)
		text_add(t, "UDP ports %u and %u", v4, v6);
	else if (v4 || v6)
		text_add(t, "UDP port %u", v4 ?: v6);
	else if (tr.protocol)
		text_add(t, "IP protocol %u", tr.protocol);
	else
		text_add(t, "packets with pod addresses");
}

/* ---- during a change ---- */

enum wait {
	WAIT_OLD_AGENT,
	WAIT_UNREACHABLE,
	WAIT_NARROW,
	WAIT_UNANSWERED,
	WAIT_SILENT,
	WAIT_OFFER,
	WAIT_OTHERS,
	WAIT__COUNT,
};

static enum wait wait_for(const struct planner *pl, const struct peer *p)
{
	if (!p->lease.changes)
		return WAIT_OLD_AGENT;
	if (p->both && p->needs_second)
		return p->small ? WAIT_NARROW : WAIT_UNANSWERED;
	if (p->n_silent >= CHANGE_MUTE)
		return WAIT_SILENT;
	if (!p->needs_second)
		return WAIT_OTHERS;
	if (!backend_is_heard(&pl->learnt.net, &p->lease))
		return WAIT_OFFER;
	return change_check(pl, &pl->learnt.net, p, NULL) == 0 ? WAIT_OTHERS : WAIT_UNREACHABLE;
}

static void find_waits(const struct planner *pl, struct named ret[WAIT__COUNT])
{
	const struct leases *t = &pl->learnt.leases;

	for (const struct peer *p = t->peers; p < t->peers + t->n; p++) {
		if (change_awaits(pl, p))
			named_add(&ret[wait_for(pl, p)], p);
	}
}

static bool has_mtu_key(const struct netconf *net)
{
	const struct backend *backend = backend_find(net->backend);

	for (size_t i = 0; i < backend->n_keys; i++) {
		if (strcmp(backend->keys[i].key, "MTU") == 0)
			return true;
	}
	return false;
}

static void add_wait(const struct planner *pl, enum fault id, enum wait why,
		     const struct named *who, struct conditions *ret)
{
	const struct netconf *main = &pl->learnt.net, *second = &pl->learnt.change.second;
	const char *new = NAME_OF(main, second), *old = NAME_OF(second, main);
	struct condition *c = conditions_add(ret, id, "the change to %s waits for ", new);
	struct text t = TEXT_MORE(c->text);
	struct err err = {""};
	char port[64];

	c->peer = who->first[0]->lease.half[netconf_leads6(main)].public_ip;
	named_format(&pl->learnt.net, who, &t);
	switch (why) {
	case WAIT_OLD_AGENT:
		text_add(&t, ": flannel or Loden 0.2.0 runs there. It keeps %s until it restarts",
			 old);
		condition_advise(c, "Upgrade it first: a restart alone interrupts its pods");
		break;
	case WAIT_UNREACHABLE:
		change_check(pl, main, who->first[0], &err);
		text_add(&t, ": %s", err.text);
		break;
	case WAIT_NARROW:
		text_add(&t,
			 ": the path MTU is too small. Over %s, packets of %u bytes are lost, so "
			 "traffic still uses %s",
			 new, backend_mtu(main, &pl->learnt.uplink, false), old);
		condition_advise(c,
				 has_mtu_key(main)
					 ? "Set Backend.MTU to the path MTU"
					 : "Set the node interfaces to the path MTU, or revert the "
					   "configuration");
		break;
	case WAIT_UNANSWERED:
		text_add(&t, ": no reply over %s, so traffic still uses %s", new, old);
		change_say_port(main, &TEXT(port));
		condition_advise(
			c,
			"Firewalls between the nodes must let %s through, and the node must answer "
			"pings from Network. If the node no longer exists, delete it",
			port);
		break;
	case WAIT_SILENT:
		text_add(
			&t,
			": no reply over either backend. The change continues after %d minutes, if "
			"another peer has moved",
			CHANGE_GIVE_UP * CHANGE_TICK_MS / 60000);
		break;
	case WAIT_OFFER:
		text_add(&t, ": %s is not offered there yet", new);
		condition_advise(c, pl->learnt.change.moves ? "The status of that node says why"
							    : "Restart the agent there");
		break;
	case WAIT_OTHERS:
	case WAIT__COUNT:
		text_add(&t, ": %s may still be in use there", old);
		break;
	}
}

static bool is_stuck(const struct planner *pl)
{
	return pl->now_ms - pl->learnt.change.progress_ms >= STUCK_MS;
}

/* Returns the reason to report if the change is stuck, or WAIT__COUNT if there is nothing to
 * report. */
static enum wait problem_of(const struct planner *pl, const struct named waits[WAIT__COUNT])
{
	if (!is_stuck(pl) || pl->main_lacks)
		return WAIT__COUNT;
	for (enum wait why = WAIT_UNREACHABLE; why <= WAIT_UNANSWERED; why++) {
		if (waits[why].n)
			return why;
	}
	return WAIT__COUNT;
}

static void add_held(const struct planner *pl, enum fault id, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;
	const bool on = backend_transport(&l->net).by_routes;
	char who[200], packets[64] = "packets with pod addresses";
	struct named held = {0};
	struct condition *c;

	for (const struct peer *p = l->leases.peers; p < l->leases.peers + l->leases.n; p++) {
		if (change_holds(pl, p))
			named_add(&held, p);
	}
	if (!held.n)
		return;
	named_format(&pl->learnt.net, &held, &TEXT(who));
	if (!on)
		change_say_port(&l->net, &TEXT(packets));
	c = conditions_add(
		ret, id,
		"turning DirectRouting %s waits for %s: full-size probes get no reply on the new "
		"path. Packets still take the old one",
		on ? "on" : "off", who);
	c->peer = held.first[0]->lease.half[netconf_leads6(&l->net)].public_ip;
	condition_advise(
		c, "The network must let %s through, and the node must answer pings from Network",
		packets);
}

#define NEEDS_MASQUERADE                                                                       \
	"%s needs masquerade. Without it, pods would no longer reach other nodes' addresses, " \
	"such as %s"
#define FIX_MASQUERADE \
	"Give all agents --ip-masq for each IP family, and keep the nodes out of --no-masq"

/* Adds a condition, and returns true, if this node's own flags or firewall block the change. */
static bool add_obstacle(const struct planner *pl, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;
	const struct change *c = &l->change;
	char what[100] = "pod traffic on the new interface", ip[IP_STRLEN];
	struct condition *added;

	if (change_is_on(c) ? !change_is_blocked(pl) : !c->firewall[0])
		return false;
	if (!c->firewall[0]) {
		added = conditions_add(ret, FAULT_CHANGE_STUCK,
				       "the change waits, because " NEEDS_MASQUERADE,
				       backend_name(l->net.backend),
				       ip_format(change_unmasqueraded(pl, &l->net), ip));
		condition_advise(added, FIX_MASQUERADE);
		return true;
	}
	if (!change_is_probing(c))
		change_say_port(&c->third, &TEXT(what));
	added = conditions_add(
		ret, FAULT_CHANGE_STUCK,
		"the change waits, because the nf_tables chain %s on this node drops %s",
		TEXT_ESCAPED(c->firewall), what);
	condition_advise(added, "Accept that in the chain, or revert the configuration");
	return true;
}

void change_problem(const struct planner *pl, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;
	struct named waits[WAIT__COUNT] = {0};
	enum wait why;

	if (add_obstacle(pl, ret))
		return;
	if (l->change.count.n_held && is_stuck(pl))
		add_held(pl, FAULT_CHANGE_STUCK, ret);
	if (!change_is_on(&l->change))
		return;
	if (l->change.moves && pl->main_lacks && pl->tolerated.n) {
		conditions_add(ret, FAULT_CHANGE_STUCK,
			       "this node cannot set up %s, and keeps %s: %s",
			       NAME_OF(&l->net, &l->change.second),
			       NAME_OF(&l->change.second, &l->net), pl->tolerated.last);
		return;
	}
	if (!is_stuck(pl) || !l->change.count.n_second)
		return;
	find_waits(pl, waits);
	why = problem_of(pl, waits);
	if (why != WAIT__COUNT)
		add_wait(pl, FAULT_CHANGE_STUCK, why, &waits[why], ret);
}

static void say_pods_mtu(const struct planner *pl, const struct netconf *net, uint32_t pods_bytes,
			 struct text *t)
{
	const uint32_t bytes = backend_mtu(net, &pl->learnt.uplink, false);
	const size_t n = port_pods_mtu(&pl->learnt.bridge.ports).n;

	if (!n || !pods_bytes || pods_bytes == bytes)
		return;
	text_add(t, "%zu pod(s) keep the MTU %u on their interfaces, and %s has %u. ", n,
		 pods_bytes, backend_name(net->backend), bytes);
	if (bytes < pods_bytes)
		text_add(t, "New pods get that on their routes. Old ones learn it by ICMP. ");
	text_add(t, "Interfaces get it once this node has no pods, as after a reboot\n");
}

/* Writes a warning if the pods' MTU is below the backend's, because the pods then lose large IPv6
 * datagrams. Path MTU discovery does not help. On the sending node, br_netfilter reassembles a
 * pod's IPv6 fragments, and the kernel fragments them again for the backend's MTU. This node may
 * not make these fragments smaller. */
static void say_ipv6_loss(const struct planner *pl, const struct netconf *net, uint32_t pods_bytes,
			  struct text *t)
{
	const uint32_t bytes = backend_mtu(net, &pl->learnt.uplink, true);

	if (net->enabled[IPV6] && pods_bytes >= LINK_MTU_MIN6_BYTES && pods_bytes < bytes)
		text_add(t,
			 "pods here lose large IPv6 datagrams from nodes with br_netfilter until "
			 "this node is drained or rebooted. They have the MTU %u, and %s has %u\n",
			 pods_bytes, backend_name(net->backend), bytes);
}

static void say_ending(size_t n, const char *backend, struct text *t)
{
	if (n)
		text_add(t,
			 "%zu connection(s) to pods of other nodes use this node's own address, "
			 "which %s does not carry. The change will break them\n",
			 n, backend);
}

void change_conditions(const struct planner *pl, struct conditions *ret)
{
	const struct learnt *l = &pl->learnt;
	struct named waits[WAIT__COUNT] = {0};
	char mtu[CONDITION_TEXT_SIZE] = "", ending[CONDITION_TEXT_SIZE] = "";
	char loss[CONDITION_TEXT_SIZE] = "";

	/* The warning suggests a drain, and nobody should drain a node during a change. */
	if (!change_is_on(&l->change))
		say_ipv6_loss(pl, &l->net, l->bridge.pods_mtu_bytes, &TEXT(loss));
	conditions_add_lines(ret, FAULT_POD_MTU_TOO_LOW, loss);
	say_pods_mtu(pl, &l->net, l->bridge.pods_mtu_bytes, &TEXT(mtu));
	conditions_add_lines(ret, FAULT_POD_MTU_KEPT, mtu);
	if (pl->carry.problem[0])
		conditions_add(ret, FAULT_CHANGE_ENDS_CONNECTIONS,
			       "NodePort connections may have broken when their route moved: %s",
			       pl->carry.problem);
	if (l->change.count.n_held && !is_stuck(pl))
		add_held(pl, FAULT_CHANGE_IN_PROGRESS, ret);
	if (!change_is_on(&l->change) || change_is_blocked(pl))
		return;
	find_waits(pl, waits);
	for (enum wait why = 0; why < WAIT__COUNT; why++) {
		if (waits[why].n && why != problem_of(pl, waits))
			add_wait(pl, FAULT_CHANGE_IN_PROGRESS, why, &waits[why], ret);
	}
	if (backend_transport(&l->change.second).encrypted)
		conditions_add(ret, FAULT_CHANGE_IN_PROGRESS,
			       "the change to %s turns encryption off: pod traffic between nodes "
			       "travels unencrypted",
			       backend_name(l->net.backend));
	if (l->change.third.backend)
		conditions_add(
			ret, FAULT_CHANGE_IN_PROGRESS,
			"the configuration has %s now. That waits until this change has ended",
			NAME_OF(&l->change.third, &l->net));
	if (backend_transport(&l->net).encrypted)
		say_ending(pl->carry.n_outside, backend_name(l->net.backend), &TEXT(ending));
	conditions_add_lines(ret, FAULT_CHANGE_ENDS_CONNECTIONS, ending);
}

void change_status(const struct planner *pl, struct status_change *ret)
{
	const struct learnt *l = &pl->learnt;
	const struct change *c = &l->change;
	const uint32_t pods_bytes = l->bridge.pods_mtu_bytes;

	*ret = (struct status_change){.n_by_new = c->count.n_main,
				      .n_by_old = c->count.n_second,
				      .n_awaited = c->count.n_awaited,
				      .begin_ms = c->begin_ms};
	if (pods_bytes && pods_bytes != backend_mtu(&l->net, &l->uplink, false))
		ret->n_old_mtu = port_pods_mtu(&l->bridge.ports).n;
	if (!change_is_on(c))
		return;
	text_copy(ret->from, sizeof(ret->from), NAME_OF(&c->second, &l->net));
	text_copy(ret->to, sizeof(ret->to), NAME_OF(&l->net, &c->second));
}

/* ---- before a change, for `loden plan` ---- */

static void foretell_nodes(const struct planner *pl, const struct netconf *net, struct text *t)
{
	const struct learnt *l = &pl->learnt;
	struct named old_agents = {0};

	for (const struct peer *p = l->leases.peers; p < l->leases.peers + l->leases.n; p++) {
		if (p->state[netconf_leads6(&l->net)] == PEER_OK && !p->lease.changes)
			named_add(&old_agents, p);
	}
	if (!old_agents.n)
		return;
	text_add(t, "flannel or Loden 0.2.0 runs on ");
	named_format(&pl->learnt.net, &old_agents, t);
	text_add(t,
		 ". Upgrade it first: it switches to %s only when it restarts, and that interrupts "
		 "its pods. The change waits for it\n",
		 NAME_OF(net, &l->net));
}

/* Writes what the new backend's interface needs: a kernel module, and updates of the user's own
 * forwarding rules. Probes end at the peer's node, so they cannot test forwarding rules. */
static void foretell_link(const struct planner *pl, const struct netconf *net, struct text *t)
{
	const enum dev dev = dev_overlay(netconf_leads6(net));
	const enum link_kind kind = backend_transport(net).kind;
	char old[LINK_NAME_SIZE] = "", new[LINK_NAME_SIZE] = "";

	names_link(&pl->conf, &pl->learnt.net, dev, old);
	names_link(&pl->conf, net, dev, new);
	if (kind != LINK_OTHER && kind != backend_transport(&pl->learnt.net).kind)
		text_add(t, "each node needs the kernel module %s. Otherwise it stays on %s\n",
			 link_kind_names[kind], NAME_OF(&pl->learnt.net, net));
	text_add(t,
		 "pod traffic will use %s, not %s. First update your own forwarding rules that "
		 "match an interface name: probes cannot test them\n",
		 TEXT_VALUE(new[0] ? new : pl->learnt.uplink.name),
		 TEXT_VALUE(old[0] ? old : pl->learnt.uplink.name));
}

/* Writes the effects of a configuration that keeps the backend, but changes some of its keys. */
static void foretell_keys(const struct planner *pl, const struct netconf *net, struct text *t)
{
	const struct transport was = backend_transport(&pl->learnt.net),
			       is = backend_transport(net);
	uint16_t ports[IPV__COUNT];
	char port[64];

	change_say_port(net, &TEXT(port));
	if (is.by_routes != was.by_routes)
		text_add(t,
			 "peers in this node's segment move to %s %s. The network must let %s "
			 "through\n",
			 is.by_routes ? "plain routes" : "the overlay",
			 pl->conf.probes ? "once a probe succeeds" : "at once, without a probe",
			 is.by_routes ? "packets with pod addresses" : port);
	if (change_new_ports(pl, net, ports))
		text_add(
			t,
			"firewalls between the nodes must let %s through first: probes cannot test "
			"this\n",
			port);
	if (ports[IPV4] || ports[IPV6] || is.gbp != was.gbp || is.vni != was.vni ||
	    is.dev[IPV6] != was.dev[IPV6])
		text_add(t, "each agent changes its interfaces at once. Pods of two nodes may not "
			    "reach each other until both have switched\n");
}

static void foretell_masquerade(const struct planner *pl, const struct netconf *net, struct text *t)
{
	const bool lead = netconf_leads6(net);

	if (!planner_conf_masquerades(&pl->conf))
		text_add(t, "without --ip-masq, pods reach other nodes' addresses only if the CNI "
			    "plugin masquerades\n");
	if (cidr_contains(&net->network[lead], &pl->learnt.uplink.ip[lead]))
		text_add(t, "this node's address is in Network. Open connections from pods to "
			    "other nodes' addresses "
			    "end. Pods reach other machines in Network only if the host has a "
			    "specific route there\n");
}

void change_foretell_obstacles(struct planner *pl, const struct netconf *net, struct text *t)
{
	const struct ip *node = change_unmasqueraded(pl, net);
	char ip[IP_STRLEN];

	if (node && !planner_has_leak_guard(pl))
		text_add(t, NEEDS_MASQUERADE ". " FIX_MASQUERADE "\n", backend_name(net->backend),
			 ip_format(node, ip));
}

void change_foretell(struct planner *pl, const struct netconf *net, size_t n_outside,
		     struct text *t)
{
	struct learnt *l = &pl->learnt;
	const char *new = NAME_OF(net, &l->net), *old = NAME_OF(&l->net, net);

	if (planner_phase(pl) != PHASE_RUN)
		return;
	say_ipv6_loss(pl, net, port_pods_mtu(&l->bridge.ports).bytes, t);
	if (backend_path(net) == backend_path(&l->net)) {
		foretell_keys(pl, net, t);
		return;
	}
	if (backend_transport(net).encrypted)
		foretell_masquerade(pl, net, t);
	if (!backend_moves(net, &l->net)) {
		text_add(t,
			 "each agent switches from %s to %s %s. Pods of two nodes may not reach "
			 "each other until both have switched\n",
			 old, new, net->backend == l->net.backend ? "at once" : "when it restarts");
		return;
	}
	if (change_is_on(&l->change) && backend_path(net) == backend_path(&l->change.second)) {
		text_add(t, "this node rolls back to %s. No agent restarts\n", new);
		return;
	}
	if (!change_may_follow(&l->change, &l->net, net)) {
		text_add(t, "%s waits until the current change has ended. Run this again then\n",
			 new);
		return;
	}
	text_add(t,
		 "this node sets up %s beside %s. Each peer moves once it has answered there, and "
		 "%s is removed last. No agent restarts\n",
		 new, old, old);
	text_add(t, "firewalls between the nodes must let ");
	change_say_port(net, t);
	text_add(t, " through. Otherwise the peers stay on %s\n", old);
	if (backend_transport(&l->net).mtu_bytes && !backend_transport(net).mtu_bytes)
		text_add(t,
			 "%s. The network between the nodes must carry %u bytes, not only %u. "
			 "Otherwise the peers stay on %s\n",
			 has_mtu_key(net) ? "Backend.MTU is gone"
					  : "this backend ignores Backend.MTU",
			 l->uplink.mtu_bytes, backend_transport(&l->net).mtu_bytes, old);
	if (!pl->conf.probes)
		text_add(t, "this agent sends no probes, so it moves peers without testing the new "
			    "path\n");
	foretell_link(pl, net, t);
	leases_settle(&l->leases);
	foretell_nodes(pl, net, t);
	say_pods_mtu(pl, net, port_pods_mtu(&l->bridge.ports).bytes, t);
	if (backend_transport(net).encrypted)
		say_ending(n_outside, new, t);
	else if (backend_transport(&l->net).encrypted)
		text_add(t, "pod traffic is unencrypted from then on\n");
}
