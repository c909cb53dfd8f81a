/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run.h"
#include "kubectl/targets.h"
#include "view/peer_rows.h"

/* Extra time for --all: enough for 5,000 nodes at 20 packets a second. */
#define ALL_S	      1200
#define EXIT_ISOLATED 1

/* Sets the target's exit code from the output of `loden nodes --json`. Unless JSON is wanted,
 * replaces that output with a table. */
static void take_peers(struct session *s, struct targets_node *n, const struct node_records *names)
{
	json_auto_t *answer = json_loads(n->output, 0, NULL);
	_cleanup_(buffer_fini) struct buffer out = {0};

	if (peer_rows_is_isolated(answer))
		n->exit_code = EXIT_ISOLATED;
	if (s->request.json || !json_object_get(answer, "nodes"))
		return;
	peer_rows_print(answer, n->name, names, !request_has(&s->request, "--all"), &out);
	n->output = arena_strdup(&s->a, buffer_text(&out));
}

int run_nodes(struct session *s)
{
	_cleanup_(census_fini) struct census census = {0};
	const struct request *r = &s->request;
	const bool all = request_has(r, "--all"), needs_names = r->node && !r->json;
	const struct targets_visit visit = {WORDS("nodes", "--json", all ? "--all" : NULL),
					    .extra_s = all ? ALL_S : 0};
	struct targets t;
	int code;

	if (all && !r->node)
		return session_fail(s, "nodes --all needs the name of one node");
	code = targets_choose_worst(s, CENSUS_STATUS, &census, &t);
	if (code < 0)
		return code;
	if (needs_names)
		census_start_nodes(s, &census);
	targets_visit(s, &t, &visit);
	if (needs_names)
		census_finish_nodes(s, &census, (struct words){0});
	for (size_t i = 0; i < t.n; i++) {
		targets_expect_json(s, &t.v[i]);
		take_peers(s, &t.v[i], &census.records);
	}
	if (r->json) {
		targets_print_json(s, &t, &s->output.data);
	} else {
		targets_adapt_advice(s, &t);
		targets_print(s, &t, &s->output.text);
	}
	return targets_conclude(s, &t);
}
