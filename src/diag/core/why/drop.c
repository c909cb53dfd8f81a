/* SPDX-License-Identifier: Apache-2.0 */
/* Reports packets that a netfilter rule dropped. */
#include "diag/core/why/netfilter.h"
#include "model/firewall/border_chains.h"

static bool is_loden_table(const struct rule_hit *r, const char *suffix)
{
	return text_begins(r->in.table, "loden") && text_ends(r->in.table, suffix);
}

static enum hop_flow report_leak_guard(struct walk *w, const struct rule_hit *r,
				       const char *packets, const char *where)
{
	if (r->reply && r->node == w && w->q.to_place == PLACE_PEER_POD &&
	    w->q.from_place == PLACE_POD)
		return hop_loss(w, FAULT_UNENCRYPTED_DROPPED,
				FMT(w,
				    "# on node %s, look for a leftover interface such as "
				    "flannel.1:\n"
				    "ip route get %s",
				    phrase_peer(w), w->from),
				"%s are dropped %s: node %s sends them outside the tunnel", packets,
				where, phrase_peer(w));
	return hop_loss(w, FAULT_UNENCRYPTED_DROPPED, phrase_fix_masquerade(w),
			"%s are dropped %s: with encryption, traffic between pods and other nodes "
			"must be masqueraded",
			packets, where);
}

/* Returns the fault that a drop in this chain of the port guard's table proves, or FAULT_NONE if
 * the chain is not one of the border's. */
static enum fault border_fault(const struct rule_hit *r)
{
	if (!is_loden_table(r, "_peers"))
		return FAULT_NONE;
	if (SAME(r->chain, BORDER_CHAIN_ROUTED))
		return FAULT_ROUTED_THROUGH_NODE;
	if (SAME(r->chain, BORDER_CHAIN_TO_UNASSIGNED))
		return FAULT_UNASSIGNED_DROPPED;
	if (SAME(r->chain, BORDER_CHAIN_FROM_OUTSIDE) || SAME(r->chain, BORDER_CHAIN_OWN_ADDRESS))
		return FAULT_POD_SOURCE_FROM_OUTSIDE;
	return FAULT_NONE;
}

static enum hop_flow report_border(struct walk *w, const struct rule_hit *r, const char *packets,
				   const char *where)
{
	const enum fault fault = border_fault(r);
	const char *from = ADDR(w, r->from), *to = ADDR(w, r->to);

	if (fault == FAULT_ROUTED_THROUGH_NODE)
		return hop_loss(
			w, fault, FIX_OF_FAULT,
			"Loden drops %s %s: %s is not a node, and routes them through a node "
			"that does not have %s",
			packets, where, from, to);
	if (fault == FAULT_UNASSIGNED_DROPPED)
		return hop_loss(
			w, fault, FIX_OF_FAULT,
			"Loden drops %s %s: %s is in the pod network, but no route leads to a "
			"node with that address",
			packets, where, to);
	return hop_loss(w, fault, FIX_OF_FAULT,
			"Loden drops %s %s: they come from outside the pod network, but have the "
			"source %s",
			packets, where, from);
}

static enum hop_flow report_policy(struct walk *w, const struct rule_hit *r, const char *packets,
				   const char *where)
{
	const char *direction = "revoked connection", *port = "", *cache = "";

	if (SAME(r->chain, "other_address"))
		return hop_loss(w, FAULT_SOURCE_SPOOFED, FIX_OF_FAULT,
				"%s are dropped %s, as NetworkPolicies are in use", packets, where);
	if (text_begins(r->chain, "in_denied"))
		direction = "ingress";
	if (text_begins(r->chain, "out_denied"))
		direction = "egress";
	w->ret->by_policy = true;
	if (!r->reply) {
		w->ret->judged = (struct why_packet){r->from, r->to, (uint16_t)r->port};
		if (r->port != w->q.port)
			port = FMT(w, " (after NAT, port %u)", r->port);
		if (walk_is_dns_cache(w))
			cache = ". NodeLocal DNSCache runs on the node, so no podSelector matches "
				"it";
	}
	return hop_loss(w, FAULT_POLICY_DENIED, "", "policy rules drop %s%s %s (%s)%s", packets,
			port, where, direction, cache);
}

/* Returns whether another host did DNAT on the request, and the reply bypassed that host. */
static bool is_asymmetric_reply(const struct walk *w, const struct rule_hit *r)
{
	if (!r->reply || r->encapsulated || r->node != w)
		return false;
	return ip_is_set(&r->from) && !ip_eq(&r->from, &w->q.to) && w->r.dnat.node != w;
}

static enum hop_flow report_drop(struct walk *w, const struct rule_hit *r)
{
	const char *packets = phrase_packets(w, r->reply, r->encapsulated);
	const char *where = phrase_where(w, r->node, r->netns), *from = ADDR(w, r->from);
	const char *text = netfilter_drops(w, r, packets);

	if (is_loden_table(r, "_seal"))
		return report_leak_guard(w, r, packets, where);
	if (is_loden_table(r, "_policy"))
		return report_policy(w, r, packets, where);
	if (border_fault(r))
		return report_border(w, r, packets, where);
	if (is_loden_table(r, "_peers") && r->encapsulated)
		return hop_loss(w, FAULT_UNKNOWN_TUNNEL_SOURCE, FIX_OF_FAULT,
				"the overlay guard %s drops %s: their source is %s", where, packets,
				from);
	if (r->passed_chain[0])
		text = FMT(w, "%s. Nothing matched in chain %s, which uses kube-router's ipsets %s",
			   text, r->passed_chain, r->passed_sets);
	text = phrase_join(w, text, ". ", netfilter_purpose(r));
	if (is_asymmetric_reply(w, r))
		text = FMT(w,
			   "%s. They come directly from %s, bypassing the host that did the DNAT",
			   text, from);
	/* A stateful firewall may drop the pings on the return path, and still pass the
	 * connection's replies. */
	if (w->e.reversed && !r->encapsulated) {
		w->r.unsure = true;
		text = FMT(w, "%s. Not known: whether it drops the connection, too", text);
	}
	return netfilter_blame(w, r, netfilter_fix(w, r), text);
}

/* Returns whether the rule saw a source that SNAT had changed, although traffic between pods, or
 * within a node, should keep its source address. */
static bool saw_unexpected_snat(const struct walk *w, const struct rule_hit *r)
{
	if (r->reply || !w->r.has_snat || !ip_eq(&r->from, &w->r.snat))
		return false;
	if (w->q.from_place == PLACE_POD)
		return w->r.dnat.known || w->q.to_place & PLACE_ANY_POD;
	return w->q.to_place == PLACE_NODE && !w->r.dnat.known;
}

static enum hop_flow check_drop(struct walk *w)
{
	const struct rule_hit *r = netfilter_find(w, RULE_DROP);
	const struct why_rule snat = netfilter_rule(w, RULE_SNAT);
	struct hop *h;

	if (!w->r.lossy || !r)
		return CONTINUE;
	report_drop(w, r);
	if (!saw_unexpected_snat(w, r))
		return STOP;
	h = hop_last(w);
	if (is_loden_table(r, "_policy")) {
		w->ret->masked = h->text;
		w->ret->judged.from = w->q.from;
		if (snat.foreign)
			h->remedy = snat.remedy;
		else if (phrase_frontend(w))
			h->remedy = "# kube-proxy masquerades this traffic: use the cluster IP";
		else
			h->remedy = "# disable kube-proxy's masqueradeAll, and check its "
				    "clusterCIDR";
	}
	h->text = FMT(w, "%s rewrites the source to %s. Then: %s", snat.name, ADDR(w, w->r.snat),
		      h->text);
	return STOP;
}

static enum hop_flow check_queue(struct walk *w)
{
	const struct rule_hit *r = netfilter_find(w, RULE_QUEUE);

	if (!r)
		r = netfilter_find(w, RULE_STOLEN);
	if (!w->r.lossy || !r || !(r->hook & w->r.last.point))
		return CONTINUE;
	return hop_loss(w, FAULT_NETFILTER_QUEUE, hop_at(w, r->node, r->netns, netfilter_fix(w, r)),
			"%s passes %s to user space", netfilter_name(w, r),
			phrase_packets(w, r->reply, r->encapsulated));
}

enum hop_flow step_rules(struct walk *w)
{
	return STEPS(w, check_drop, step_dnat, step_snat, check_queue);
}

static const struct rule_hit *first_hit(struct walk *node, enum traffic_kind traffic)
{
	FOR_EACH(r, node->e.hits)
		if (r->traffic == traffic)
			return netfilter_on(node, r);
	return NULL;
}

enum hop_flow step_reaction_rules(struct walk *w)
{
	const struct rule_hit *r = first_hit(w, TRAFFIC_REACTION);

	if (!r)
		return CONTINUE;
	return netfilter_blame(w, r, netfilter_fix(w, r),
			       netfilter_drops(w, r, FMT(w, "packets from pod %s", w->from)));
}

/* Returns whether the packets may be queued until neighbour discovery finishes. The kernel queues
 * packets after postrouting, and a pod that cannot resolve its next hop sends nothing. */
static bool may_wait_for_neighbour(const struct walk *w)
{
	if (!w->r.lossy)
		return !w->r.on_path || (w->e.sender == SENDER_VETH && !w->r.pod_reacts);
	if (w->r.reset || w->r.later)
		return false;
	return w->r.last.point == AT_POSTROUTING_END || w->r.at_pod_port;
}

enum hop_flow step_ndp_rules(struct walk *w)
{
	const struct rule_hit *r;

	if (!may_wait_for_neighbour(w))
		return CONTINUE;
	r = first_hit(w->r.lossy ? w->r.last.node : w, TRAFFIC_NDP);
	if (!r)
		return CONTINUE;
	return hop_add_loss(
		w, FAULT_NDP_DROPPED,
		hop_at(w, r->node, r->netns,
		       FMT(w, "# allow ICMPv6 types 135 and 136\n%s", netfilter_show(w, r))),
		netfilter_drops(w, r,
				FMT(w, "NDP from %s to %s", ADDR(w, r->from), ADDR(w, r->to))));
}

enum hop_flow step_size_rules(struct walk *w)
{
	FOR_EACH(r, w->e.hits)
		if (r->action == RULE_DROP && r->probe == WALK_PROBE_FULL)
			return hop_add_loss(
				w, FAULT_FIREWALL_DROPS_LARGE, netfilter_show(w, r),
				netfilter_drops(w, netfilter_on(w, r),
						FMT(w, "pings of %u bytes", walk_route_mtu(w))));
	return CONTINUE;
}

/* Checks the direction from the client to the server. It is used when `why` runs on the server's
 * node, where the probes have tested only the return path. */
enum hop_flow step_inbound(struct walk *w)
{
	struct netfilter_prediction rule;

	if (!w->e.reversed || !w->r.arrived)
		return CONTINUE;
	if (w->e.probe.own_pod.reset)
		return hop_open(
			w, FAULT_CONNECTION_REFUSED, WALK_LISTEN,
			FMT(w, "%s refuses port %u from its own node", w->from, w->e.reverse_port),
			"whether nothing listens, or a rule rejects it");
	rule = netfilter_predict(w);
	if (!rule.text)
		return CONTINUE;
	hop_note(w, FAULT_INBOUND_FILTERED, rule.fix,
		 rule.certain ? "according to the ruleset, %s" : "Not known: %s", rule.text);
	w->ret->one_way = rule.certain ? hop_last(w)->text : NULL;
	return CONTINUE;
}
