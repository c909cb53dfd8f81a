/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "kubectl/run.h"
#include "kubectl/run/flow_history.h"
#include "model/health/facts.h"
#include "wire/lines_json.h"

/* Merges a node's output of `loden flows --json` into `m`, and releases that output. */
static void merge_flows(struct session *s, struct targets_node *n, struct merge *m)
{
	json_auto_t *answer = json_loads(n->output, 0, NULL);
	const json_t *rows = json_object_get(answer, "flows");
	const bool is_enforced = strcmp(lines_json_text(answer, "mode"), "on") == 0;
	const uint64_t n_left_out = lines_json_count(answer, "left_out");
	const char *own_name = FACT_NAME("node/%s", n->name);

	if (!rows && n->exit_code == 0)
		targets_fail_truncated(s, n);
	if (n_left_out)
		n->appendix = arena_printf(
			&s->a, "The list is cut: %llu more connections are not shown.\n",
			(unsigned long long)n_left_out);
	targets_release(n);
	targets_merge_one(s, n, m);
	for (size_t i = 0; i < json_array_size(rows); i++) {
		struct flow_row row = flow_rows_from_json(json_array_get(rows, i), is_enforced);

		if (strcmp(row.from, "this-node") == 0)
			row.from = own_name;
		merge_row(m, &row);
	}
}

static void print_merged(struct session *s, struct targets *t)
{
	const struct request *r = &s->request;
	_cleanup_(merge_fini) struct merge m = {
		.conf = {r->json ? &s->output.data : &s->output.plain, r->namespace}};

	for (size_t i = 0; i < t->n; i++) {
		targets_take(s, &t->v[i]);
		merge_flows(s, &t->v[i], &m);
	}
	if (r->json)
		merge_print_json(&m, true, "");
	else if (!merge_print(&m) && targets_exit_code(t) == 0)
		buffer_printf(m.conf.out, "No pod%s%s on these nodes has a connection.\n",
			      r->namespace ? " of the namespace " : "", r->namespace ?: "");
}

int run_flows(struct session *s)
{
	const struct request *r = &s->request;
	struct targets t;
	int code;

	if (r->flags.n > r->json)
		return run_flow_history(s);
	code = targets_find_all(s, &t);
	if (code < 0)
		return code;
	targets_start(s, &t, &(struct targets_visit){WORDS("flows", "--json")});
	if (r->json && r->node && !r->namespace) {
		targets_take(s, t.v);
		targets_print_json(s, &t, &s->output.data);
	} else {
		print_merged(s, &t);
	}
	return targets_conclude(s, &t);
}
