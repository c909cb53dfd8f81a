/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/flow_input.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "diag/cmd/kube_ask.h"
#include "diag/cmd/target.h"
#include "os/agent_socket.h"
#include "view/node_records.h"
#include "wire/flow_lines.h"

#define NODE_TAG "@node "

typedef void line_fn(void *arg, const char *line);

/* Reads a line into `text`, without its line feed. */
static bool read_line(FILE *in, char text[FLOW_LINE_SIZE])
{
	if (!fgets(text, FLOW_LINE_SIZE, in))
		return false;
	text[strcspn(text, "\n")] = '\0';
	return true;
}

/* Calls `on_line` for each line of the agent's history. */
static int ask_agent(const struct opts *o, line_fn *on_line, void *arg, struct err *err)
{
	char text[FLOW_LINE_SIZE] = "";
	int code;
	FILE *answer = agent_socket_ask(o->run_dir, "flow-history\n", &code, err);

	if (!answer)
		return -ENOTCONN;
	while (code == 0 && read_line(answer, text) && !ferror(answer) && !feof(answer))
		on_line(arg, text);
	/* Checks that the response is complete. Agents up to release 0.5.0 show that only by a last
	 * line "end". */
	if (agent_socket_close(answer, NULL) < 0 || (text[0] && strcmp(text, "end") != 0))
		return err_set(err, -EPIPE, "the agent's flow history is truncated. Try again");
	if (!text[0]) /* flow history is off, or the agent is too old to record it */
		on_line(arg, FLOW_QUERY_OFF);
	return 0;
}

/* ---- combining ---- */

static void on_node(void *nodes, const struct kube_node *node)
{
	node_records_add_addresses(nodes, node);
}

static int finish(const struct opts *o, struct combine *c, struct flow_history *ret,
		  struct err *err)
{
	_cleanup_(node_records_fini) struct node_records nodes = {0};
	const int r = flow_query_finish(c, ret, err);
	struct kube_ask *ask = NULL;
	struct err why;

	if (r < 0 || !ret->n_records)
		return r;
	if (kube_ask_new(o, &ask, &why) < 0 || kube_ask_nodes(ask, on_node, &nodes, &why) < 0)
		fprintf(stderr, "Warning: nodes are shown by their addresses: %s\n", why.text);
	kube_ask_free(ask);
	node_records_name_ends(&nodes, ret, c->a);
	return 0;
}

int flow_input_read(FILE *in, struct combine *c, struct flow_history *ret, struct err *err)
{
	char text[FLOW_LINE_SIZE];
	struct opts o;

	while (read_line(in, text)) {
		if (strcmp(text, "@end") == 0) {
			opts_parse(1, (char *[]){(char[]){"loden"}, NULL}, &o, NULL);
			target_choose(&o);
			return finish(&o, c, ret, err);
		}
		if (text_begins(text, NODE_TAG))
			combine_node(c, TEXT_VALUE(text + strlen(NODE_TAG)));
		else if (c->n_nodes)
			flow_query_take_line(c, text);
	}
	combine_finish(c);
	return err_set(err, -EPIPE, "the input is truncated. Try again");
}

static void on_own_line(void *combine, const char *line)
{
	flow_query_take_line(combine, line);
}

int flow_input_ask_agent(const struct opts *o, struct combine *c, struct flow_history *ret,
			 struct err *err)
{
	int r;

	combine_node(c, TEXT_VALUE(getenv("NODE_NAME") ?: "this-node"));
	r = ask_agent(o, on_own_line, c, err);
	if (r == 0)
		return finish(o, c, ret, err);
	combine_finish(c);
	return r;
}

/* ---- exporting ---- */

/* The state of an export with --since. A workload's line comes before its entries, so the history
 * is read twice: first to find the workloads that are needed. */
struct recent {
	uint32_t since_s;
	struct map workloads; /* ids of the workloads that recent entries refer to */
};

static void note_workloads(void *arg, const char *text)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct recent *r = arg;
	struct flow_line line;
	const struct flow_key *key = &line.entry.key;

	if (!flow_lines_parse(text, &a, &line) || line.type != FLOW_LINE_ENTRY ||
	    line.entry.last_s < r->since_s)
		return;
	if (key->from_kind == FLOW_END_WORKLOAD)
		MAP_GET(&r->workloads, uint64_t, &key->from.workload);
	if (key->to_kind == FLOW_END_WORKLOAD)
		MAP_GET(&r->workloads, uint64_t, &key->to.workload);
}

/* Returns whether the first pass over the history has seen the workloads of this entry. That can
 * fail for an entry that the agent has added between the two passes. */
static bool are_noted(const struct recent *r, const struct flow_key *k)
{
	return (k->from_kind != FLOW_END_WORKLOAD || map_find(&r->workloads, &k->from.workload)) &&
	       (k->to_kind != FLOW_END_WORKLOAD || map_find(&r->workloads, &k->to.workload));
}

static bool is_recent(const struct recent *r, const char *text)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct flow_line line;

	if (!flow_lines_parse(text, &a, &line))
		return true;
	if (line.type == FLOW_LINE_WORKLOAD)
		return map_find(&r->workloads, &(uint64_t){flow_id_of_workload(&line.workload)});
	return line.type != FLOW_LINE_ENTRY ||
	       (line.entry.last_s >= r->since_s && are_noted(r, &line.entry.key));
}

static void print_if_recent(void *arg, const char *text)
{
	const struct recent *r = arg;

	if (!r->since_s || is_recent(r, text))
		puts(text);
}

int flow_input_export(const struct opts *o, uint32_t since_s, struct err *err)
{
	struct recent recent = {since_s};
	int r = since_s ? ask_agent(o, note_workloads, &recent, err) : 0;

	r = r ?: ask_agent(o, print_if_recent, &recent, err);
	map_fini(&recent.workloads);
	return r;
}
