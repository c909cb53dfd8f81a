/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/suggest.h"

#include <string.h>

#include "diag/core/suggest/dns.h"
#include "diag/core/suggest/existing.h"
#include "diag/core/suggest/notes.h"
#include "diag/core/suggest/own_node.h"
#include "diag/core/suggest/permits.h"
#include "diag/core/suggest/rules.h"
#include "diag/core/suggest/screen.h"
#include "diag/core/suggest/selectors.h"
#include "diag/model/flow_words.h"

#define DAY_S 86400

/* ---- policies ---- */

/* Adds the policy for the `n` permits of one subject. `n` can be 0 only for the default-deny
 * policy. */
static void add_policy(struct draft *d, const struct draft_permit *p, size_t n)
{
	struct suggestion_policy *policy = &d->result->policies[d->result->n_policies++];
	struct draft_workload *w = n ? p->subject : NULL;

	if (w) {
		selectors_warn(d, w);
		*policy = (struct suggestion_policy){
			rules_policy_name(d, w),
			arena_printf(d->a, "%s %s\n", w->of->kind, w->of->name), w->selector};
	} else {
		*policy = (struct suggestion_policy){
			"default-deny",
			arena_printf(d->a,
				     "Denies all that the policies above do not allow%s. Apply it "
				     "last, or it ends their connections.\n",
				     n ? ", except DNS" : ""),
			""};
	}
	rules_add(d, policy, p, n);
	policy->isolates[NETPOL_IN] = true;
	policy->isolates[NETPOL_OUT] = !w || policy->n_rules[NETPOL_OUT];
}

/* Allows all egress of the canary, if the canary runs in the namespace. The flow history omits the
 * canary's connections, and their targets depend on the node and on the agent's flags. */
static void add_canary_policy(struct draft *d)
{
	const struct templates *t = d->cluster->templates;
	struct suggestion_policy *policy;

	if (!t->has_canary || strcmp(t->agents_namespace, d->result->namespace) != 0)
		return;
	policy = &d->result->policies[d->result->n_policies++];
	*policy = (struct suggestion_policy){
		.name = "loden-canary",
		.comment = "Loden's canary may connect to all addresses, for its checks\n",
		.pods = "loden-part In canary\n",
	};
	policy->isolates[NETPOL_OUT] = true;
	policy->rules[NETPOL_OUT] = arena_new(d->a, struct suggestion_rule);
	policy->n_rules[NETPOL_OUT] = 1;
}

/* ---- the cluster ---- */

static void note_period(struct draft *d, const struct flow_history *h)
{
	char duration[40] = "";

	text_add_duration(&TEXT(duration), (h->to_s - h->from_s) * 1000ull);
	draft_note(d, SUGGESTION_SOURCE, "Recorded from %s to %s (%s) on %zu of %zu nodes.",
		   TEXT_TIME(h->from_s), TEXT_TIME(h->to_s), duration, h->n_recording,
		   MAX(h->n_nodes, d->cluster->n_nodes));
	if (h->to_s - h->from_s < DAY_S)
		draft_note(
			d, SUGGESTION_WARNINGS,
			"The history covers only %s. Rarer connections, such as those of a nightly "
			"job, get no rule.",
			duration);
	if (h->n_gaps || h->n_recording < d->cluster->n_nodes)
		draft_note(
			d, SUGGESTION_WARNINGS,
			"The history has gaps, or lacks nodes. Connections that it missed get no "
			"rule.");
	for (size_t i = 0; i < h->n_gaps; i++)
		draft_note(d, SUGGESTION_GAPS, "%s", flow_words_gap(&h->gaps[i], d->a));
}

/* Warns about each ClusterNetworkPolicy that selects the workload. A suggested rule may allow more
 * than was recorded, and so overlap with a Deny rule that no recorded flow has matched. */
static void note_cluster_policies(struct draft *d, struct draft_workload *w)
{
	draft_pod(d, w);
	for (size_t i = 0; i < w->judged.n_policies; i++) {
		const struct netpol_item *present = w->judged.policies[i];
		const enum netpol_tier tier = present->policy->cluster.tier;

		if (present->kind != NETPOL_CLUSTER_POLICY)
			continue;
		draft_note(d, SUGGESTION_WARNINGS,
			   "The ClusterNetworkPolicy %s (tier %s) selects pods here. %s",
			   present->name, netpol_tier_names[tier],
			   tier == NETPOL_TIER_ADMIN
				   ? "What it accepts or denies, this file cannot change."
				   : "After you apply this file, it no longer applies to them.");
	}
}

static void warn(struct draft *d, const char *line)
{
	if (line)
		notes_add(&d->result->notes[SUGGESTION_WARNINGS], line, d->a);
}

static void note_losses(struct draft *d, const struct flow_history *h)
{
	const struct suggestion_notes *notes = d->result->notes;
	const struct closing closing = {d->result->namespace, d->cluster->templates,
					d->cluster->services, d->cluster->n_services};
	const struct closing_policies after = existing_compare(d);

	warn(d, closing_starts(&closing, h->from_s));
	d->result->closed = closing_ports(&closing, &(struct closing_policies){0}, &after);
	if (notes[SUGGESTION_SILENT].n)
		warn(d, arena_printf(d->a,
				     "These workloads were silent, so their own "
				     "connections are not known: %s.",
				     notes_join(&notes[SUGGESTION_SILENT], d->a)));
	if (notes[SUGGESTION_LEFT_OUT].n || notes[SUGGESTION_SCANS].n)
		warn(d, "Some recorded connections get no rule. Check whether you need them.");
	draft_warn_of_lists(d);
}

const struct suggestion *suggest(const struct flow_history *h, const struct suggest_cluster *c,
				 const char *namespace, struct arena *a)
{
	struct draft d = {c, a, arena_new(a, struct suggestion),
			  .policies = judge_policies(c->store, a)};
	size_t n_covered = 0;

	d.result->namespace = namespace;
	draft_add_workloads(&d, h);
	note_period(&d, h);
	if (!dns_find(&d))
		warn(&d, "No DNS Service was found in " DRAFT_DNS_NAMESPACE
			 ". Check that the DNS rules select your DNS pods.");
	screen_records(&d, h);
	for (struct draft_workload *w = d.workloads; w < d.workloads + d.n_workloads; w++) {
		if (!draft_covers(&d, w))
			continue;
		n_covered++;
		note_cluster_policies(&d, w);
		permits_add_dns(&d, w);
		if (!w->seen)
			draft_note(&d, SUGGESTION_SILENT, "%s %s", w->of->kind, w->of->name);
	}
	if (!n_covered)
		return NULL;
	permits_add_dns(&d, NULL);
	permits_finish(&d);
	own_node_warn(&d);
	d.result->policies = arena_array(a, struct suggestion_policy, n_covered + 2);
	add_canary_policy(&d);
	for (size_t first = 0, i = 1; i <= d.n_permits; i++) {
		if (i < d.n_permits && d.permits[i].subject == d.permits[first].subject)
			continue;
		add_policy(&d, &d.permits[first], i - first);
		first = i;
	}
	if (!d.n_permits || d.permits[d.n_permits - 1].subject)
		add_policy(&d, NULL, 0);
	note_losses(&d, h);
	return d.result;
}
