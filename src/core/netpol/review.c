/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/review.h"

#include <stdlib.h>
#include <string.h>

#include "core/netpol/packets.h"
#include "core/netpol/say.h"
#include "model/faults/shared.h"

#define NAME_SIZE 400
#define GAP_SIZE  1000 /* bytes for the text that explains which labels do not match */

static const enum netpol_direction path_order[] = {NETPOL_OUT, NETPOL_IN};

struct review review_begin(const struct store *s, struct arena *a)
{
	return (struct review){.store = s,
			       .a = a,
			       .policies = judge_policies(s, a),
			       .pods = arena_array(a, struct judge_pod, s->n_profiles),
			       .routers = ""};
}

const struct judge_pod *review_pod(struct review *r, const struct netpol_item *item)
{
	struct judge_pod *pod = &r->pods[item->profile->number];

	if (!pod->item)
		*pod = judge_pod(&r->policies, item, r->a);
	pod->item = item;
	return pod;
}

static const struct ip *end_of(const struct netpol_flow *f, enum netpol_direction d)
{
	return d == NETPOL_OUT ? &f->from : &f->to;
}

/* Returns the flow as it is seen by the node that judges this direction. For ingress, that is the
 * flow after SNAT. */
static struct netpol_flow seen_by(const struct review_flow *f, enum netpol_direction d)
{
	struct netpol_flow flow = f->flow;

	if (d == NETPOL_IN && ip_is_set(&f->snat))
		flow.from = f->snat;
	return flow;
}

/* Returns whether the packet passes the address check at the pod's bridge port. */
static bool port_passes(struct review *r, const struct netpol_item *item,
			const struct netpol_flow *flow, enum netpol_direction d)
{
	const char *namespace = item->profile->namespace;
	const struct local_pod pod = {
		.pod = *review_pod(r, item),
		.ip = {item->ip[IPV4], item->ip[IPV6]},
		.ifindex = 1, /* any value but 0 means that the pod is on the bridge */
		.routes = item->routes && text_has_line(r->routers, namespace, strlen(namespace)),
	};

	return d == NETPOL_OUT ? packets_may_send(&pod, flow)
			       : packets_may_receive(&pod, r->subnet, flow);
}

static const struct netpol_item *via_pod(const struct review *r, const struct review_flow *f,
					 enum netpol_direction d)
{
	return ip_is_set(&f->via[d]) ? store_pod_at(r->store, &f->via[d]) : NULL;
}

/* Returns whether the flow is the copy of a multicast packet that the bridge delivers to one pod.
 * The sender's egress is judged only for the original packet, and not for copies. */
static bool is_copy(const struct review *r, const struct review_flow *f)
{
	return ip_is_set(&f->via[NETPOL_IN]) && packets_is_multicast(r->subnet, &f->flow.to);
}

struct review_verdict review_judge(struct review *r, const struct review_flow *f)
{
	const struct netpol_flow back = {f->flow.to, f->flow.from, f->flow.protocol, f->back_port};
	struct review_verdict v = {0}, reverse;

	for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		const struct netpol_flow flow = seen_by(f, d);
		const struct netpol_item *via = via_pod(r, f, d);
		const struct ip *other = end_of(&flow, !d);

		v.pod[d] = store_pod_at(r->store, end_of(&flow, d));
		if (v.pod[d] && !f->from_node && !is_copy(r, f)) {
			const struct judge_peer peer =
				judge_peer(r->store, other, store_pod_at(r->store, other));

			v.reason[d] = judge_flow(review_pod(r, v.pod[d]), d, &peer, &flow);
		}
		if (via && !port_passes(r, via, &f->flow, d)) {
			v.port_of = via;
			v.foreign = *end_of(&flow, d);
		}
		v.denied |= v.port_of || judge_denies(&v.reason[d]);
		v.audited |= v.reason[d].verdict == JUDGE_AUDITED;
	}
	v.audited &= !v.denied;
	if (v.denied || !f->back_port || !v.pod[NETPOL_IN] || !v.pod[NETPOL_OUT])
		return v;
	reverse = review_judge(r, &(struct review_flow){back});
	return reverse.denied ? reverse : v;
}

/* ---- explanations ---- */

static bool is_of_tier(const struct judge_reason *r)
{
	return r->policy && r->policy->kind == NETPOL_CLUSTER_POLICY;
}

/* Writes whether a NetworkPolicy can override the ClusterNetworkPolicy that denies the flow. */
static void add_tier_hint(const struct review_verdict *v, struct text *t)
{
	for (size_t i = 0; i < ARRAY_SIZE(path_order); i++) {
		const struct judge_reason *reason = &v->reason[path_order[i]];

		if (!judge_is_final(reason))
			continue;
		text_add(t,
			 "No NetworkPolicy can override the tier Admin. To allow it, put an Accept "
			 "or a Pass before that rule:\n  kubectl edit clusternetworkpolicy %s\n",
			 reason->policy->name);
		return;
	}
	if (v->reason[NETPOL_IN].verdict == JUDGE_DENIED ||
	    v->reason[NETPOL_OUT].verdict == JUDGE_DENIED)
		text_add(t,
			 "A NetworkPolicy overrides the tier Baseline. It then decides all of the "
			 "pod's connections in that direction.\n");
}

static const char *heading_of(const struct review_verdict *v)
{
	if (v->reason[NETPOL_IN].verdict == JUDGE_DENIED ||
	    v->reason[NETPOL_OUT].verdict == JUDGE_DENIED)
		return "ClusterNetworkPolicies deny";
	if (v->audited)
		return "ClusterNetworkPolicies would deny";
	return v->denied ? "NetworkPolicies deny" : "NetworkPolicies allow";
}

bool review_explain(struct review *r, const struct review_flow *f, const struct cidr *network,
		    struct text *t)
{
	const struct review_verdict v = review_judge(r, f);
	const bool masqueraded = ip_is_set(&f->snat) && v.reason[NETPOL_IN].verdict != JUDGE_OPEN;
	char ip[IP_STRLEN], gap[GAP_SIZE] = "";

	if (v.port_of) {
		text_add(t,
			 "NetworkPolicies deny it: %s is not an address of pod %s/%s, which uses "
			 "it.\nIf the pod routes for others, " FIX_ROUTER_STEPS ".\n",
			 ip_format(&v.foreign, ip), v.port_of->profile->namespace,
			 NETPOL_NAME(v.port_of));
		return true;
	}
	if (v.reason[NETPOL_OUT].verdict == JUDGE_OPEN && v.reason[NETPOL_IN].verdict == JUDGE_OPEN)
		return false;
	text_add(t, "%s ", heading_of(&v));
	netpol_format_port(&f->flow, t);
	text_add(t, ":\n");
	for (size_t i = 0; i < ARRAY_SIZE(path_order); i++) {
		const enum netpol_direction d = path_order[i];
		const struct netpol_flow flow = seen_by(f, d);
		struct text g = TEXT(gap);

		if (d == NETPOL_IN && masqueraded)
			text_add(t,
				 "  SNAT the target's node sees the source %s, so ingress rules "
				 "must allow that\n",
				 ip_format(&f->snat, ip));
		text_add(t, "  %-4s ", d == NETPOL_OUT ? "from" : "to");
		say_end(v.pod[d], end_of(&f->flow, d), t);
		if (!v.pod[d] && is_of_tier(&v.reason[!d])) {
			text_add(t, ": no pod has this address\n");
			continue;
		}
		if (!v.pod[d]) {
			text_add(t,
				 ": no pod has this address, so only an ipBlock can allow it%s\n",
				 cidr_contains(network, end_of(&f->flow, d))
					 ? ". Nodes send from such addresses, also for "
					   "hostNetwork pods, webhooks and clients of NodePorts"
					 : ". A pod with hostNetwork counts as its node");
			continue;
		}
		if (v.reason[d].verdict != JUDGE_OPEN && !is_of_tier(&v.reason[d])) {
			text_add(t, ", isolated by ");
			say_deniers(review_pod(r, v.pod[d]), d, &v.reason[d], t);
		}
		text_add(t, ": ");
		say_reason(&v.reason[d], d, t);
		text_add(t, "\n");
		if (v.reason[d].near)
			say_gap(&v.reason[d], r->store, store_pod_at(r->store, end_of(&flow, !d)),
				&g);
		text_add(t, "%.*s%s", (int)g.len, gap, g.cut ? "...\n" : "");
	}
	if (v.denied)
		add_tier_hint(&v, t);
	return review_judge(r, &(struct review_flow){f->flow, f->from_node}).denied;
}

void review_summarize(struct review *r, const struct review_flow *f, struct text *headline,
		      struct text *reason)
{
	const struct review_verdict v = review_judge(r, f);
	const enum netpol_direction d =
		judge_denies(&v.reason[NETPOL_OUT]) ? NETPOL_OUT : NETPOL_IN;
	char ip[IP_STRLEN];

	if (v.port_of || !v.pod[d] || !judge_denies(&v.reason[d]))
		return;
	if (is_of_tier(&v.reason[d])) {
		text_add(headline, "ClusterNetworkPolicy %s", v.reason[d].policy->name);
	} else {
		text_add(headline, "NetworkPolicy %s/", v.pod[d]->profile->namespace);
		say_deniers(review_pod(r, v.pod[d]), d, &v.reason[d], headline);
	}
	text_add(headline, " denies %s from ", netpol_direction_names[d]);
	say_end(v.pod[NETPOL_OUT], &f->flow.from, headline);
	text_add(headline, " to ");
	say_end(v.pod[NETPOL_IN], &f->flow.to, headline);
	text_add(headline, " on ");
	netpol_format_port(&f->flow, headline);
	say_reason(&v.reason[d], d, reason);
	if (d == NETPOL_IN && ip_is_set(&f->snat))
		text_add(reason, " (after SNAT, the source is %s)", ip_format(&f->snat, ip));
}

const char *review_cluster_policy(struct review *r, const struct review_flow *f)
{
	const struct review_verdict v = review_judge(r, f);
	const struct judge_reason *reason =
		&v.reason[judge_denies(&v.reason[NETPOL_OUT]) ? NETPOL_OUT : NETPOL_IN];
	const bool admits = reason->verdict == JUDGE_ALLOWED && is_of_tier(reason) &&
			    reason->policy->policy->cluster.tier == NETPOL_TIER_ADMIN;
	const bool denies = reason->verdict == JUDGE_DENIED && !reason->unknown_peer;

	return !v.port_of && (admits || denies) ? reason->policy->name : NULL;
}

/* ---- rows ---- */

static const char *name_of(struct review *r, const struct review_flow *f, enum netpol_direction d)
{
	const struct ip *ip = end_of(&f->flow, d);
	const bool names_pod = d == NETPOL_IN ? is_copy(r, f) : ip_is_link_local(ip);
	const struct netpol_item *pod = names_pod ? via_pod(r, f, d) : store_pod_at(r->store, ip);
	const char *node = !pod && r->node ? r->node(r->arg, ip) : "";
	char name[NAME_SIZE] = "";

	if (*node)
		text_add(&TEXT(name), "node/%s", TEXT_ESCAPED(node));
	else
		say_end(pod, ip, &TEXT(name));
	return arena_strdup(r->a, name);
}

static const char *why_of(struct review *r, const struct review_flow *f,
			  const struct review_verdict *v)
{
	char words[4 * NAME_SIZE] = "", ip[IP_STRLEN];
	struct text t = TEXT(words);

	if (v->port_of && packets_is_multicast(r->subnet, &v->foreign)) {
		text_add(&t, "multicast to %s, ingress: ", ip_format(&v->foreign, ip));
		say_policies(review_pod(r, v->port_of), NETPOL_IN, &t);
	} else if (v->port_of) {
		text_add(&t, "address check: %s/%s uses %s", v->port_of->profile->namespace,
			 NETPOL_NAME(v->port_of), ip_format(&v->foreign, ip));
	}
	for (size_t i = 0; i < ARRAY_SIZE(path_order); i++) {
		const enum netpol_direction d = path_order[i];
		const struct judge_reason *reason = &v->reason[d];
		const bool is_audited = reason->verdict == JUDGE_AUDITED;

		if (reason->verdict == JUDGE_OPEN || judge_denies(reason) != v->denied ||
		    is_audited != v->audited)
			continue;
		text_add(&t, "%s%s: ", t.len ? "; " : "", netpol_direction_names[d]);
		if (v->denied)
			say_deniers(review_pod(r, v->pod[d]), d, reason, &t);
		else
			say_policy(reason->policy, &t);
		if (is_of_tier(reason))
			text_add(&t, " rule %zu", reason->rule + 1);
		if (is_audited)
			text_add(&t, " (audited)");
		if (d == NETPOL_IN && ip_is_set(&f->snat))
			text_add(&t, " (SNAT to %s)", ip_format(&f->snat, ip));
	}
	return arena_strdup(r->a, words);
}

static int by_names(const void *a, const void *b)
{
	const struct review_row *x = a, *y = b;
	int d = strcmp(x->from, y->from);

	d = d ? d : strcmp(x->to, y->to);
	d = d ? d : x->first->flow.port - y->first->flow.port;
	d = d ? d : strcmp(x->port, y->port);
	d = d ? d : x->denied - y->denied;
	d = d ? d : x->audited - y->audited;
	return d ? d : x->ended - y->ended;
}

size_t review_rows(struct review *r, const struct review_flow *flows, size_t n,
		   struct review_row **ret)
{
	struct review_row *rows = arena_array(r->a, struct review_row, n);
	size_t n_rows = 0, n_kept = 0;

	for (const struct review_flow *f = flows; f < flows + n; f++) {
		const struct review_verdict v = review_judge(r, f);
		char port[20] = "";

		if (!v.pod[NETPOL_OUT] && !v.pod[NETPOL_IN] && !v.port_of)
			continue;
		netpol_format_port(&f->flow, &TEXT(port));
		rows[n_rows++] = (struct review_row){
			.from = f->from_node ? "this-node" : name_of(r, f, NETPOL_OUT),
			.to = name_of(r, f, NETPOL_IN),
			.port = arena_strdup(r->a, port),
			.n = f->n,
			.n_fast = f->n_fast,
			.denied = v.denied,
			.ended = v.denied && f->passed,
			.why = why_of(r, f, &v),
			.first = f,
			.audited = v.audited,
		};
	}
	qsort(rows, n_rows, sizeof(*rows), by_names);
	for (size_t i = 0; i < n_rows; i++) {
		if (!n_kept || by_names(&rows[n_kept - 1], &rows[i]) != 0) {
			rows[n_kept++] = rows[i];
			continue;
		}
		rows[n_kept - 1].n += rows[i].n;
		rows[n_kept - 1].n_fast += rows[i].n_fast;
	}
	*ret = rows;
	return n_kept;
}

size_t review_drop_past(struct review_row *rows, size_t n)
{
	size_t n_kept = 0;

	for (size_t i = 0; i < n; i++) {
		if (rows[i].n || rows[i].denied)
			rows[n_kept++] = rows[i];
	}
	return n_kept;
}
