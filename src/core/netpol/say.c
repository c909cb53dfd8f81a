/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/say.h"

#include <string.h>

#include "core/netpol/packets.h"

#define NAMES_MAX 3
#define INDENT	  "       "

void say_end(const struct netpol_item *pod, const struct ip *ip, struct text *t)
{
	char buf[IP_STRLEN];

	if (pod)
		text_add(t, "%s/%s", pod->profile->namespace, NETPOL_NAME(pod));
	else
		text_add(t, "%s", ip_format(ip, buf));
}

void say_policy(const struct netpol_item *policy, struct text *t)
{
	if (policy->kind == NETPOL_CLUSTER_POLICY)
		text_add(t, "%s/", netpol_tier_names[policy->policy->cluster.tier]);
	text_add(t, "%s", policy->name);
}

static void add_isolating(const struct judge_pod *pod, enum netpol_direction d, bool with_tiers,
			  struct text *t)
{
	size_t n = 0;

	for (size_t i = 0; i < pod->n_policies; i++) {
		const struct netpol_item *policy = pod->policies[i];
		const struct netpol_side *side = &policy->policy->of[d];
		const bool isolates = side->isolates ||
				      (with_tiers && side->denies && judge_uses(pod, policy, d));

		if (!isolates || ++n > NAMES_MAX)
			continue;
		text_add(t, "%s", n > 1 ? "," : "");
		say_policy(policy, t);
	}
	if (n > NAMES_MAX)
		text_add(t, ",+%zu", n - NAMES_MAX);
	else if (!n)
		text_add(t, "-");
}

void say_policies(const struct judge_pod *pod, enum netpol_direction d, struct text *t)
{
	add_isolating(pod, d, true, t);
}

void say_deniers(const struct judge_pod *pod, enum netpol_direction d, const struct judge_reason *r,
		 struct text *t)
{
	/* If no ClusterNetworkPolicy has denied the connection, list the NetworkPolicies that
	 * isolate the pod. For a pod over a limit, also list the ClusterNetworkPolicies that can
	 * deny. */
	if (r->verdict == JUDGE_DENIED || r->verdict == JUDGE_AUDITED)
		say_policy(r->policy, t);
	else
		add_isolating(pod, d, pod->over != NETPOL_WITHIN_LIMITS, t);
}

void say_rule(const struct netpol_item *policy, enum netpol_direction d, size_t rule,
	      struct text *t)
{
	const struct netpol_cluster_policy *cluster = &policy->policy->cluster;
	const char *name = policy->policy->of[d].rules[rule].name;

	text_add(t, "%s rule %zu ", netpol_direction_names[d], rule + 1);
	if (name)
		text_add(t, "(%s) ", name);
	if (cluster->tier)
		text_add(t, "of ClusterNetworkPolicy %s (tier %s, priority %u)", policy->name,
			 netpol_tier_names[cluster->tier], cluster->priority);
	else
		text_add(t, "of %s/%s", policy->profile->namespace, policy->name);
}

void say_reason(const struct judge_reason *r, enum netpol_direction d, struct text *t)
{
	const char *side = netpol_direction_names[d], *peer = d == NETPOL_IN ? "source" : "target";

	if (r->passed_by) {
		say_rule(r->passed_by, d, r->pass_rule, t);
		text_add(t, " passes it on; ");
	}
	if (r->policy) {
		say_rule(r->policy, d, r->rule, t);
		text_add(t, " ");
	}
	switch (r->verdict) {
	case JUDGE_OPEN:
		text_add(t, "no policy isolates its %s", side);
		break;
	case JUDGE_ALLOWED:
		text_add(t, "allows it");
		break;
	case JUDGE_OTHER_PORT:
		if (r->other_protocol)
			text_add(t, "allows this %s, but this port only for %s", peer,
				 netpol_protocol_name(r->other_protocol));
		else
			text_add(t, "allows this %s, but not this port", peer);
		break;
	case JUDGE_OTHER_PEER:
		text_add(t, "allows this port, but not this %s%s", peer,
			 r->other_family ? ": it has no ipBlock of this address family" : "");
		break;
	case JUDGE_NO_RULE:
		if (r->no_rules)
			text_add(t, "no policy of the pod has an %s rule, so all %s is denied",
				 side, side);
		else if (r->policy)
			text_add(t,
				 "is the closest match, but allows neither this %s nor this port",
				 peer);
		else
			text_add(t, "no %s rule allows this %s or this port", side, peer);
		break;
	case JUDGE_UNKNOWN_POD:
		text_add(t, "the pod is isolated, because its Pod object is unknown");
		break;
	case JUDGE_TOO_LARGE:
		text_add(t, "the pod is isolated, because its policies are too large");
		break;
	case JUDGE_NO_NAMESPACE:
		text_add(t, "the pod is isolated, because its Namespace object is unknown");
		break;
	case JUDGE_DENIED:
		text_add(t, "denies it");
		break;
	case JUDGE_AUDITED:
		text_add(t, "would deny it, but is only audited");
		break;
	}
	if (r->unknown_peer)
		text_add(t, ": the %s is in the pod network, and its Pod is not known", peer);
}

#define WORD(s) (int)strcspn(s, " \n"), (s)

static void say_terms(const char *who, const char *selector, const char *labels, struct text *t)
{
	for (struct netpol_term term; netpol_next_term(&selector, labels, &term);) {
		const bool several = term.values && term.values[strcspn(term.values, ",\n")] == ',';

		if (term.holds)
			continue;
		text_add(t, INDENT);
		if (text_begins(term.key, NETPOL_SELECT_NONE))
			text_add(t, "the rule has a selector that Loden does not understand");
		else if (term.has)
			text_add(t, "%s has the label %.*s=%.*s, ", who, WORD(term.key),
				 WORD(term.has));
		else
			text_add(t, "%s lacks the label %.*s", who, WORD(term.key));
		if (term.excludes)
			text_add(t, "which the rule excludes");
		else if (term.values && (term.has || several))
			text_add(t, "%sand the rule asks for %s%.*s", term.has ? "" : ", ",
				 several ? "one of " : "", WORD(term.values));
		else if (term.values)
			text_add(t, "=%.*s", WORD(term.values));
		text_add(t, "\n");
	}
}

void say_gap(const struct judge_reason *r, const struct store *s, const struct netpol_item *pod,
	     struct text *t)
{
	const char *own = r->policy->profile->namespace, *its = pod->profile->namespace;
	char name[400], space[100];

	say_end(pod, NULL, &TEXT(name));
	text_add(&TEXT(space), "the namespace %s", its);
	say_terms(name, r->near->pods, pod->profile->labels, t);
	if (r->near->namespaces)
		say_terms(space, r->near->namespaces, store_namespace(s, its), t);
	else if (strcmp(its, own) != 0)
		text_add(t,
			 INDENT "%s is not in the namespace %s, and the rule has no "
				"namespaceSelector for it\n",
			 name, own);
}

static void say_named(const struct say_names *names, const struct netpol_item *pod,
		      const struct ip *ip, struct text *t)
{
	const char *node = pod || !names->node ? "" : names->node(names->arg, ip);

	if (node[0])
		text_add(t, "node/%s", node);
	else if (names->peer && ip_eq(ip, names->peer))
		text_add(t, "%s", names->peer_name);
	else
		say_end(pod, ip, t);
}

static void say_flow(const struct say_names *names, const struct netpol_item *from,
		     const struct netpol_item *to, const struct netpol_flow *flow, struct text *t)
{
	text_add(t, "from=");
	say_named(names, from, &flow->from, t);
	text_add(t, " to=");
	say_named(names, to, &flow->to, t);
	text_add(t, " port=");
	netpol_format_port(flow, t);
}

void say_denied(const struct say_names *names, const struct netpol_flow *flow,
		const struct local_pods_verdict *v, struct text *t)
{
	say_flow(names, local_pods_item_at(names->own, &flow->from),
		 local_pods_item_at(names->own, &flow->to), flow, t);
	text_add(t, " direction=%s policies=", netpol_direction_names[v->direction]);
	say_deniers(&v->pod->pod, v->direction, &v->reason, t);
	text_add(t, " why=\"");
	say_reason(&v->reason, v->direction, t);
	text_add(t, "\"");
}

static void say_other_address(const struct local_pod *p, const struct ip *ip, struct text *t)
{
	const struct netpol_item *item = p->pod.item;
	char buf[IP_STRLEN];

	text_add(t, "%s is ", ip_format(ip, buf));
	if (!ip_is_v4(ip) && ip_is_link_local(ip))
		text_add(t, "link-local. Such an address works only "
			    "for UDP, from a pod that allows all egress to one that allows all "
			    "ingress");
	else if (item && item->routes)
		text_add(t,
			 "not the pod's address. Its annotation counts only if the ConfigMap key"
			 " network-policy-routers lists the namespace %s",
			 item->profile->namespace);
	else
		text_add(t,
			 "not the pod's address. A pod that routes for others needs the "
			 "annotation %s, and its namespace in the ConfigMap key "
			 "network-policy-routers",
			 NETPOL_ROUTER);
}

/* Writes why a multicast packet was dropped. It also names the other affected pods, because the
 * kernel logs only one copy of the packet. */
static void say_multicast(const struct local_pods *own, const struct local_pod *first,
			  const struct netpol_flow *flow, struct text *t)
{
	char buf[IP_STRLEN];
	size_t n = 0;

	text_add(t, "multicast or broadcast to %s reaches only pods that allow all ingress",
		 ip_format(&flow->to, buf));
	for (const struct local_pod *p = own->v; p < own->v + own->n; p++) {
		if (p == first || packets_may_receive(p, own->subnet, flow) || ++n > NAMES_MAX)
			continue;
		text_add(t, n == 1 ? ". Also affected: " : ", ");
		say_end(p->pod.item, &p->ip[!ip_is_set(p->ip)], t);
	}
	if (n > NAMES_MAX)
		text_add(t, " and %zu more", n - NAMES_MAX);
}

static void say_not_received(const struct say_names *names, const struct local_pod *p,
			     const struct netpol_flow *flow, struct text *t)
{
	say_flow(names, local_pods_item_at(names->own, &flow->from), p->pod.item, flow, t);
	text_add(t, " direction=ingress policies=");
	if (packets_is_multicast(names->own->subnet, &flow->to)) {
		say_policies(&p->pod, NETPOL_IN, t);
		text_add(t, " why=\"");
		say_multicast(names->own, p, flow, t);
	} else {
		text_add(t, "- why=\"its %s ", p->routes ? "source" : "destination");
		say_other_address(p, p->routes ? &flow->from : &flow->to, t);
	}
}

bool say_bridge_denied(const struct say_names *names, const struct netpol_packet *packet,
		       struct text *t)
{
	const struct netpol_flow *flow = &packet->flow;
	const struct local_pods *own = names->own;
	const struct local_pod *p = local_pods_at_port(own, packet->ifindex);

	if (!p || (packet->to_pod ? packets_may_receive(p, own->subnet, flow)
				  : packets_may_send(p, flow)))
		return false;
	if (!ip_is_set(&flow->to)) {
		text_add(t, packet->to_pod ? "from=- to=" : "from=");
		say_end(p->pod.item, &p->ip[!ip_is_set(p->ip)], t);
		text_add(t, packet->to_pod ? " port=- direction=ingress"
					   : " to=- port=- direction=egress");
		text_add(t, " policies=- why=\"the frame is not IP, or has a VLAN tag");
	} else if (packet->to_pod) {
		say_not_received(names, p, flow, t);
	} else {
		say_flow(names, p->pod.item, local_pods_item_at(own, &flow->to), flow, t);
		text_add(t, " direction=egress policies=- why=\"its source ");
		say_other_address(p, &flow->from, t);
	}
	text_add(t, "\"");
	return true;
}
