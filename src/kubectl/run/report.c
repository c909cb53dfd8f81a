/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "kubectl/answers.h"
#include "kubectl/exports.h"
#include "kubectl/judgments.h"
#include "kubectl/messages.h"
#include "kubectl/run.h"
#include "view/report_page.h"

/* The maximum size of the HTML; the unused part takes no memory. */
#define PAGE_SIZE_BYTES (16u << 20)

/* ---- the nodes ---- */

/* Waits for a call, and returns its output, or the reason why there is none. */
static const char *output_of(struct session *s, struct kubectl_call *c)
{
	call_wait(s, c);
	return messages_has_run(c) && c->out.len ? c->out.text : messages_reason(c, &s->a);
}

/* Splits a node's output of `loden cluster records`. The status and the peers go into `records`.
 * The flow history becomes that node's result in `all`. */
static void take_records(struct session *s, const struct targets_node *n, struct targets *all,
			 struct node_records *records)
{
	const char *status = answers_read_part(n->output, "@status", &s->a);

	report_input_add(records, n->name, *status ? status : messages_reason(n->call, &s->a),
			 answers_read_part(n->output, "@nodes", &s->a));
	for (struct targets_node *same = all->v; same < all->v + all->n; same++) {
		if (strcmp(same->name, n->name) != 0)
			continue;
		*same = *n;
		same->output = answers_read_part(n->output, "@flows", &s->a);
	}
}

/* Reads the records of the worst nodes. An agent before 0.5.0 lacks `cluster records`, so its
 * status and its peers need separate calls. */
static void read_nodes(struct session *s, struct targets *worst, struct targets *all,
		       struct node_records *records)
{
	struct kubectl_call **status = arena_array(&s->a, struct kubectl_call *, worst->n);
	struct kubectl_call **peers = arena_array(&s->a, struct kubectl_call *, worst->n);

	targets_visit(s, worst, &(struct targets_visit){WORDS("cluster", "records")});
	for (size_t i = 0; i < worst->n; i++) {
		const struct targets_node *n = &worst->v[i];

		if (!messages_lacks_command(n->warnings)) {
			take_records(s, n, all, records);
			continue;
		}
		status[i] =
			agents_start(s, n->agent, (struct call_conf){0}, WORDS("status", "--json"));
		peers[i] =
			agents_start(s, n->agent, (struct call_conf){0}, WORDS("nodes", "--json"));
	}
	for (size_t i = 0; i < worst->n; i++) {
		if (status[i])
			report_input_add(records, worst->v[i].name, output_of(s, status[i]),
					 output_of(s, peers[i]));
	}
}

/* ---- the command ---- */

/* Fills the page, and returns the exit code. */
static int collect(struct session *s, struct census *census, struct report_page *page)
{
	_cleanup_(judgments_fini) struct judgments judgments = {0};
	struct targets worst, all;
	struct overview nodes;
	struct flow_query q;
	struct combine c;
	struct err err;
	int r = targets_choose_worst(s, CENSUS_REPORTS, census, &worst);

	r = r ?: targets_choose_all(s, census, &all) ?: exports_parse_query(s, &q);
	if (r != 0)
		return r;
	read_nodes(s, &worst, &all, &census->records);
	nodes = census_judge(s, census, NULL);
	nodes.plugin_flags = s->output.conf.cluster_flags;
	census_adapt_advice(s, &nodes);
	c = (struct combine){&s->a, q.since_s, &q.filter};
	exports_read(s, &all, NULL, exports_combine, &c);
	if (flow_query_finish(&c, &page->history, &err) < 0 ||
	    report_input_select(&nodes, &s->a, &page->input, &err) < 0)
		return session_fail(s, "%s", err.text);
	judgments_apply(s, &judgments, &page->history);
	page->no_policies = judgments.failure;
	exports_name_nodes(s, census, &page->history);
	page->namespace = s->request.namespace;
	page->now_s = q.now_s;
	return targets_conclude(s, &all);
}

int run_report(struct session *s)
{
	_cleanup_(census_fini) struct census census = {0};
	struct text html = {.size_bytes = PAGE_SIZE_BYTES};
	struct report_page page = {0};
	int r;

	if (s->request.json)
		return session_fail(s,
				    "the report is HTML. Its data as JSON: status, nodes and flows "
				    "--since 90d, each with -o json");
	if (system_is_terminal(stdout))
		return session_fail(s, "the report is an HTML page, so write it to a file: kubectl "
				       "loden report >cluster.html");
	s->prints_document = true;
	r = collect(s, &census, &page);
	if (r < 0)
		return r;
	html.buf = arena_array(&s->a, char, html.size_bytes);
	report_page_format(&page, &s->a, &html);
	if (html.cut)
		return session_fail(s, "the page exceeds %u MiB. Choose one namespace with -n",
				    PAGE_SIZE_BYTES >> 20);
	buffer_add_text(&s->output.data, html.buf);
	return r;
}
