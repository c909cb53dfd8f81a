/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/advice.h"

#include <string.h>

#include "base/hash.h"
#include "diag/core/suggest/dns.h"
#include "diag/core/suggest/permits.h"
#include "diag/core/suggest/rules.h"
#include "diag/core/suggest/selectors.h"
#include "diag/core/suggest/verdicts.h"

#define NAME_HASH_MASK 0xffffffu

static const enum netpol_direction path_order[] = {NETPOL_OUT, NETPOL_IN};

/* ---- the workloads ---- */

static bool rule_would_allow(const struct judge_reason *r)
{
	return verdicts_lacks_rule(r) || (r->verdict == JUDGE_DENIED && !judge_is_final(r));
}

bool advice_begin(struct advice *advice, struct review *r, const struct review_flow *f)
{
	const struct review_verdict *v = &advice->verdict;
	const char *namespaces = "";

	*advice = (struct advice){*f};
	advice->flow.back_port = 0; /* judge only the forward direction of the flow */
	advice->verdict = review_judge(r, &advice->flow);
	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		const char *name = v->pod[at] ? v->pod[at]->profile->namespace : NULL;

		if (judge_denies(&v->reason[at]) && !rule_would_allow(&v->reason[at]))
			return false;
		if (name && !text_has_line(namespaces, name, strlen(name)))
			namespaces = arena_printf(r->a, "%s%s\n", namespaces, name);
	}
	advice->templates = (struct templates){r->a, namespaces};
	return v->denied && !v->port_of;
}

static bool is_same_pod(const struct netpol_item *item, const struct flow_pod *pod)
{
	return item && strcmp(item->profile->namespace, pod->namespace) == 0 &&
	       strcmp(NETPOL_NAME(item), pod->name) == 0;
}

void advice_put_pod(struct advice *advice, const struct flow_pod *pod,
		    const struct pod_ports *ports)
{
	_cleanup_(arena_fini) struct arena scratch = {0};
	struct flow_pod copy = *pod;

	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		const struct templates_entry *entry;
		struct workload w;

		if (!is_same_pod(advice->verdict.pod[at], pod))
			continue;
		/* The status of a new Pod may lack the addresses that its node has announced. */
		memcpy(copy.ip, advice->verdict.pod[at]->ip, sizeof(copy.ip));
		templates_put(&advice->templates, &copy, ports);
		w = workloads_derive(pod, &scratch);
		entry = templates_find(&advice->templates, &w);
		if (entry)
			advice->ends[at] = entry->workload;
	}
	templates_put(&advice->templates, &copy, ports);
}

void advice_fini(struct advice *advice)
{
	templates_fini(&advice->templates);
}

/* Returns a history without records, which has the workloads of the Pods. */
static struct flow_history workloads_of(struct templates *t)
{
	struct flow_history h = {0};

	templates_end(t, &h);
	h.workloads = arena_array(t->a, const struct workload *, t->by_id.n);
	for (; h.n_workloads < t->by_id.n; h.n_workloads++) {
		const struct templates_entry *e = map_at(&t->by_id, h.n_workloads);

		h.workloads[h.n_workloads] = &e->workload;
	}
	return h;
}

/* ---- the policy of one end ---- */

static struct flow_end end_at_address(struct draft *d, const struct ip *ip)
{
	char buf[IP_STRLEN];

	if (permits_is_node(d->cluster, ip))
		return (struct flow_end){FLOW_END_NODE, .ip = *ip};
	if (cidr_contains(&d->cluster->network[!ip_is_v4(ip)], ip))
		draft_note(d, SUGGESTION_WARNINGS,
			   "%s is in the pod network, but no Pod or Node has it. The rule applies "
			   "to whichever pod gets this address.",
			   ip_format(ip, buf));
	return (struct flow_end){FLOW_END_OUTSIDE, .ip = *ip};
}

static struct flow_end end_of(struct draft *d, const struct advice *advice,
			      enum netpol_direction at)
{
	const struct netpol_flow *f = &advice->flow.flow;
	const struct flow_end end = {FLOW_END_WORKLOAD, &advice->ends[at]};

	if (!advice->verdict.pod[at])
		return end_at_address(d, at == NETPOL_OUT ? &f->from : &f->to);
	selectors_choose(d, draft_find(d, &end));
	return end;
}

/* Adds the permits for the client or the server, as `at` selects. A masqueraded client needs a
 * permit for each of two source addresses, because it keeps its own address if it enters the
 * cluster at the server's node. */
static void permit(struct draft *d, const struct advice *advice, enum netpol_direction at)
{
	const struct review_flow *f = &advice->flow;
	struct flow_record r = {.protocol = f->flow.protocol, .port = f->flow.port};

	r.from = end_of(d, advice, NETPOL_OUT);
	r.to = end_of(d, advice, NETPOL_IN);
	permits_add_side(d, &r, at, DRAFT_SEEN);
	if (at == NETPOL_IN && ip_is_set(&f->snat)) {
		r.from = end_at_address(d, &f->snat);
		permits_add_side(d, &r, at, DRAFT_SEEN);
	}
	permits_finish(d);
}

static uint64_t hash_rule(uint64_t hash, const struct suggestion_rule *r)
{
	char buf[CIDR_STRLEN];

	for (const struct netpol_peer *p = r->peers; p < r->peers + r->n_peers; p++) {
		hash = hash_text(hash_text(hash, p->namespaces ?: "-"), p->pods ?: "-");
		hash = hash_text(hash, cidr_format(&p->block, buf));
	}
	for (const struct netpol_port *p = r->ports; p < r->ports + r->n_ports; p++) {
		text_add(&TEXT(buf), "%u/%u", p->first, p->protocol);
		hash = hash_text(hash, buf);
	}
	return hash;
}

/* Returns a policy name that contains a hash of the spec, so that applying the policy replaces no
 * existing policy. */
static const char *name_of(const struct suggestion_policy *p, enum netpol_direction at,
			   struct arena *a)
{
	uint64_t hash = hash_text(HASH_SEED, p->pods);

	for (size_t i = 0; i < p->n_rules[at]; i++)
		hash = hash_rule(hash, &p->rules[at][i]);
	return arena_printf(a, "allow-%s-%06x", netpol_direction_names[at],
			    (unsigned)(hash & NAME_HASH_MASK));
}

/* Returns the policy's comment, which has the workload's name and the warnings. */
static const char *comment_of(struct draft *d, const struct workload *w)
{
	const struct suggestion_notes *warnings = &d->result->notes[SUGGESTION_WARNINGS];
	const char *comment = arena_printf(d->a, "%s %s\n", w->kind, w->name);

	draft_warn_of_lists(d);
	for (size_t i = 0; i < warnings->n; i++)
		comment = arena_printf(d->a, "%sWarning: %s\n", comment, warnings->v[i]);
	return comment;
}

static const struct suggestion *allow_at(const struct advice *advice, const struct flow_history *h,
					 const struct suggest_cluster *c, enum netpol_direction at)
{
	struct arena *a = advice->templates.a;
	struct suggestion_policy *policy = arena_new(a, struct suggestion_policy);
	struct draft d = {
		.cluster = c,
		.a = a,
		.result = arena_new(a, struct suggestion),
		.policies = judge_policies(c->store, a),
		.knows_clients = true,
	};
	struct draft_workload *subject;

	*d.result = (struct suggestion){advice->ends[at].namespace, policy, 1, .is_advice = true};
	draft_add_workloads(&d, h);
	dns_find(&d);
	permit(&d, advice, at);
	subject = d.permits[0].subject;
	selectors_warn(&d, subject);
	if (verdicts_lacks_rule(&advice->verdict.reason[at]))
		selectors_warn_of_isolation(&d, subject, at);
	if (!netpol_protocol_name(advice->flow.flow.protocol))
		draft_note(&d, SUGGESTION_WARNINGS,
			   "Only a rule without ports lets pings pass, so this one allows all "
			   "ports. For a narrower rule, ask about one port.");
	policy->pods = subject->selector;
	policy->isolates[at] = true;
	rules_add(&d, policy, d.permits, d.n_permits);
	policy->name = name_of(policy, at, a);
	policy->comment = comment_of(&d, &advice->ends[at]);
	return d.result;
}

struct suggestion_advice advice_finish(struct advice *advice, struct suggest_cluster cluster)
{
	const struct flow_history h = workloads_of(&advice->templates);
	struct suggestion_advice result = {0};

	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		const struct netpol_item *pod = advice->verdict.pod[at];

		if (pod && !advice->ends[at].name)
			result.obstacle =
				arena_printf(advice->templates.a,
					     "the Pod %s/%s is gone, or has too many labels",
					     pod->profile->namespace, NETPOL_NAME(pod));
	}
	cluster.templates = &advice->templates;
	for (size_t i = 0; !result.obstacle && i < ARRAY_SIZE(path_order); i++) {
		if (judge_denies(&advice->verdict.reason[path_order[i]]))
			result.v[result.n++] = allow_at(advice, &h, &cluster, path_order[i]);
	}
	return result;
}
