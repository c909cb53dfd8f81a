/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/say.h"

#include <string.h>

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

void say_policies(const struct judge_pod *pod, enum netpol_direction d, struct text *t)
{
	size_t n = 0;

	for (size_t i = 0; i < pod->n_policies; i++) {
		if (pod->policies[i]->policy->of[d].isolates && ++n <= NAMES_MAX)
			text_add(t, "%s%s", n > 1 ? "," : "", pod->policies[i]->name);
	}
	if (n > NAMES_MAX)
		text_add(t, ",+%zu", n - NAMES_MAX);
	else if (!n)
		text_add(t, "-");
}

void say_reason(const struct judge_reason *r, enum netpol_direction d, struct text *t)
{
	const char *side = netpol_direction_names[d], *peer = d == NETPOL_IN ? "source" : "target";

	if (r->policy)
		text_add(t, "%s rule %zu of %s/%s ", side, r->rule + 1,
			 r->policy->profile->namespace, r->policy->name);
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
			text_add(t, "comes nearest, but allows neither this %s nor this port",
				 peer);
		else
			text_add(t, "no %s rule allows this %s or this port", side, peer);
		break;
	case JUDGE_UNKNOWN_POD:
		text_add(t, "the pod is closed, because the agent does not know its Pod");
		break;
	case JUDGE_TOO_LARGE:
		text_add(t, "the pod is closed, because its policies are too large");
		break;
	}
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
	else
		say_end(pod, ip, t);
}

static void say_flow(const struct say_names *names, const struct netpol_item *from,
		     const struct netpol_flow *flow, struct text *t)
{
	text_add(t, "from=");
	say_named(names, from, &flow->from, t);
	text_add(t, " to=");
	say_named(names, own_item_at(names->own, &flow->to), &flow->to, t);
	text_add(t, " port=");
	netpol_format_port(flow, t);
}

void say_denied(const struct say_names *names, const struct netpol_flow *flow,
		const struct own_verdict *v, struct text *t)
{
	say_flow(names, own_item_at(names->own, &flow->from), flow, t);
	text_add(t, " direction=%s policies=", netpol_direction_names[v->direction]);
	say_policies(&v->pod->pod, v->direction, t);
	text_add(t, " why=\"");
	say_reason(&v->reason, v->direction, t);
	text_add(t, "\"");
}

bool say_other_source(const struct say_names *names, const struct netpol_flow *flow, uint32_t port,
		      struct text *t)
{
	const struct own *own = names->own;
	char source[IP_STRLEN];

	for (size_t i = 0; i < own->n; i++) {
		if (own->v[i].ifindex != port)
			continue;
		say_flow(names, own->v[i].pod.item, flow, t);
		text_add(t, " direction=egress policies=- why=\"its source %s is ",
			 ip_format(&flow->from, source));
		if (!ip_is_v4(&flow->from) && ip_is_link_local(&flow->from))
			text_add(t, "link-local. While NetworkPolicies exist, no pod may send from "
				    "such an address\"");
		else
			text_add(t,
				 "not the pod's address. A pod that routes for others needs the "
				 "annotation %s\"",
				 NETPOL_ROUTER);
		return true;
	}
	return false;
}
