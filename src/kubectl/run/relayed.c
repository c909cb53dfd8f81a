/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that run `loden COMMAND` on each node, and print its output. */

#include "kubectl/files.h"
#include "kubectl/host_pods.h"
#include "kubectl/run.h"

#define PLAN_MORE_S 10

/* Prints the results, and returns the exit code. `has_json` means that the agents can print JSON
 * themselves. */
static int print_results(struct session *s, struct targets *t, bool has_json)
{
	if (!s->request.json) {
		targets_adapt_advice(s, t);
		targets_print(s, t, &s->output.text);
	} else if (has_json) {
		targets_print_json(s, t, &s->output.data);
	} else {
		targets_print_all_json(s, t, false, "");
	}
	return targets_conclude(s, t);
}

int run_plan(struct session *s)
{
	_cleanup_(files_fini) struct files files = {0};
	const struct words operands = s->request.operands;
	struct targets t;
	int r = operands.n ? files_read(s, &files, operands.v[0]) : 0;

	r = r ?: targets_find_all(s, &t);
	if (r < 0)
		return r;
	targets_visit(s, &t,
		      &(struct targets_visit){WORDS("plan", files.name ? "-" : NULL), &files.stream,
					      PLAN_MORE_S});
	return files_were_refused(s, &files, &t) ? SESSION_EXIT_CANNOT
						 : print_results(s, &t, false);
}

int run_history(struct session *s)
{
	_cleanup_(census_fini) struct census census = {0};
	const struct request *request = &s->request;
	struct targets t;
	int r = targets_choose_worst(s, CENSUS_STATUS, &census, &t);

	if (r < 0)
		return r;
	if (request->node && !agents_is_running(t.v->agent)) {
		/* The agent is not running, so read its history files from the node with a
		 * temporary pod. */
		const struct words words = words_join(
			&s->a, WORDS("history", "--state-dir=/host/var/lib/loden"), request->flags);

		r = host_pods_run(s, &t, &(struct host_pods_spec){words});
	} else {
		const struct words words = words_join(&s->a, WORDS("history"), request->flags);

		targets_visit(s, &t, &(struct targets_visit){words});
	}
	return r ?: print_results(s, &t, true);
}

/* Lists the agent pods with kubectl, never through an agent, because no agent may decide which node
 * gets a new key. */
int run_rotate_key(struct session *s)
{
	_cleanup_(census_fini) struct census census = {0};
	bool has_failed = false;
	struct targets t;
	int r;

	if (request_has(&s->request, "--all") == (s->request.node != NULL))
		return session_fail(s, "rotate-key needs either the name of a node or --all");
	r = agents_find_loden(s) ?: agents_list(s, &s->sets.loden, false);
	if (r == 0 && !s->request.node)
		census_read_nodes(s, &census);
	r = r ?: targets_choose_all(s, &census, &t);
	if (r != 0)
		return r;
	for (struct targets_node *n = t.v; n < t.v + t.n; n++) {
		if (has_failed) {
			n->output = "Skipped after the failure on an earlier node.\n";
			continue;
		}
		output_progress(&s->output, "Rotating the key of %s", n->name);
		n->call = agents_start(s, n->agent, (struct call_conf){0}, WORDS("rotate-key"));
		targets_take(s, n);
		has_failed = *n->failures ? !s->request.allows_partial : n->exit_code != 0;
	}
	return print_results(s, &t, false);
}
