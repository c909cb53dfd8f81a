/* SPDX-License-Identifier: Apache-2.0 */
#include <time.h>

#include "kubectl/host_pods.h"
#include "kubectl/messages.h"
#include "kubectl/run.h"
#include "kubectl/run/status.h"

#define BUNDLE_MORE_S	  10
#define LOG_LINES	  200
#define EARLIER_LOG_LINES 50

enum {
	FLOWS,
	EARLIER_LOG,
	LOG,
	N_PARTS
};

static const char *const part_titles[N_PARTS] = {
	[FLOWS] = "loden flows",
	[EARLIER_LOG] = "the log of the agent before",
	[LOG] = "the log of the agent",
};

struct node_parts {
	struct kubectl_call *of[N_PARTS];
};

/* Appends each agent's flows and logs to its result. */
static void add_parts(struct session *s, struct targets *t)
{
	struct node_parts *parts = arena_array(&s->a, struct node_parts, t->n);

	for (size_t i = 0; i < t->n; i++) {
		const struct agents_pod *agent = t->v[i].agent;

		if (!agent)
			continue;
		parts[i].of[FLOWS] = agents_start(s, agent, (struct call_conf){0}, WORDS("flows"));
		parts[i].of[EARLIER_LOG] = agents_start_log(s, agent, EARLIER_LOG_LINES, true);
		parts[i].of[LOG] = agents_start_log(s, agent, LOG_LINES, false);
	}
	for (size_t i = 0; i < t->n; i++) {
		for (size_t k = 0; t->v[i].agent && k < N_PARTS; k++) {
			struct kubectl_call *c = parts[i].of[k];

			call_wait(s, c);
			if (c->out.len)
				t->v[i].appendix =
					arena_printf(&s->a, "%s\n==== %s\n%s", t->v[i].appendix,
						     part_titles[k], c->out.text);
			call_release(c);
		}
	}
}

/* Prints the output of a `kubectl get` call under a heading. Prints nothing if the resource's CRD
 * is missing, as is usual for ClusterNetworkPolicy. */
static void print_list(struct session *s, struct kubectl_call *list, struct buffer *out)
{
	call_wait(s, list);
	if (messages_lacks_resource(list))
		return;
	buffer_printf(out, "\n==== kubectl %s\n", arena_join(&s->a, (char *const *)list->words.v));
	if (list->code == 0)
		buffer_add_text(out, buffer_text(&list->out));
	else
		buffer_printf(out, "NOT KNOWN: %s\n", messages_reason(list, &s->a));
}

static void print_head(struct session *s, const struct census *census, struct buffer *out)
{
	const struct daemon_set_list *sets = &s->sets.loden;

	buffer_printf(out, "kubectl-loden " LODEN_VERSION ", %s\n", TEXT_TIME(time(NULL)));
	for (const struct listings_daemon_set *set = sets->v; set < sets->v + sets->n; set++)
		buffer_printf(out, "DaemonSet %s/%s runs %s\n", set->namespace, set->name,
			      set->image);
	if (s->request.node)
		return;
	buffer_add_line(out, "\n==== kubectl loden status");
	run_status_print(s, census, out);
}

int run_bundle(struct session *s)
{
	_cleanup_(census_fini) struct census census = {0};
	_cleanup_(buffer_fini) struct buffer cluster = {0};
	const struct call_conf usual = {0};
	struct kubectl_call *policies, *tiers;
	struct targets t;
	int r = targets_choose_worst(s, CENSUS_STATUS, &census, &t);

	r = r ?: host_pods_run(s, &t, &(struct host_pods_spec){WORDS("bundle")});
	if (r < 0)
		return r;
	targets_visit(s, &t, &(struct targets_visit){WORDS("bundle"), .extra_s = BUNDLE_MORE_S});
	output_progress(&s->output, "Reading logs, flows and NetworkPolicies");
	policies = call_start(s, usual, WORDS("get", "networkpolicies", "-A", "-o", "yaml"));
	tiers = call_start(s, usual, WORDS("get", "clusternetworkpolicies", "-o", "yaml"));
	add_parts(s, &t);
	print_head(s, &census, &cluster);
	print_list(s, policies, &cluster);
	print_list(s, tiers, &cluster);
	if (s->request.json) {
		targets_print_all_json(s, &t, false, cluster.text);
	} else {
		buffer_add_text(&s->output.plain, cluster.text);
		targets_print(s, &t, &s->output.plain);
	}
	return targets_conclude(s, &t);
}
