/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/flow_input.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "diag/cmd/kube_ask.h"
#include "diag/cmd/target.h"
#include "os/agent_socket.h"
#include "view/node_facts.h"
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

/* Reads the agent's whole history before any of it is used, because the agent disconnects a slow
 * reader. */
static int ask_agent(const struct opts *o, struct buffer *history, struct err *err)
{
	char piece[BUFSIZ];
	int code;
	FILE *answer = agent_socket_ask(o->run_dir, "flow-history\n", &code, err);

	if (!answer)
		return -ENOTCONN;
	for (size_t n; code == 0 && (n = fread(piece, 1, sizeof(piece), answer));)
		buffer_add(history, piece, n);
	fclose(answer);
	if (!history->len) /* also an agent that is too old for it */
		buffer_add_line(history, FLOW_QUERY_OFF);
	else if (!text_ends(history->text, "\nend\n"))
		return err_set(err, -EPIPE, "the agent's flow history is truncated. Try again");
	return 0;
}

static void each_line(const struct buffer *history, line_fn *on_line, void *arg)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	const char *rest = buffer_text(history);

	for (const char *line; (line = buffer_next_line(&copy, &rest));)
		on_line(arg, line);
}

/* ---- combining ---- */

static void on_node(void *facts, const struct kube_node *node)
{
	node_facts_add_addresses(node, facts);
}

static int finish(const struct opts *o, struct combine *c, struct flow_history *ret,
		  struct err *err)
{
	_cleanup_(buffer_fini) struct buffer facts = {0};
	const int r = flow_query_finish(c, ret, err);
	struct kube_ask *ask = NULL;
	struct err why;

	if (r < 0 || !ret->n_records)
		return r;
	if (kube_ask_new(o, &ask, &why) < 0 || kube_ask_nodes(ask, on_node, &facts, &why) < 0)
		fprintf(stderr, "Warning: nodes are shown by their addresses: %s\n", why.text);
	kube_ask_free(ask);
	node_facts_name_ends(buffer_text(&facts), ret, c->a);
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
	_cleanup_(buffer_fini) struct buffer history = {0};
	const int r = ask_agent(o, &history, err);

	if (r < 0)
		return r;
	combine_node(c, TEXT_VALUE(getenv("NODE_NAME") ?: "this-node"));
	each_line(&history, on_own_line, c);
	return finish(o, c, ret, err);
}

/* ---- exporting ---- */

/* Workloads come before their entries, so the history is read twice. */
struct recent {
	uint32_t since_s;
	struct map workloads; /* the ids of those that recent entries refer to */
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

static bool is_recent(const struct recent *r, const char *text)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct flow_line line;

	if (!flow_lines_parse(text, &a, &line))
		return true;
	if (line.type == FLOW_LINE_WORKLOAD)
		return map_find(&r->workloads, &(uint64_t){flow_id_of_workload(&line.workload)});
	return line.type != FLOW_LINE_ENTRY || line.entry.last_s >= r->since_s;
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
	_cleanup_(buffer_fini) struct buffer history = {0};
	const int r = ask_agent(o, &history, err);

	if (r < 0)
		return r;
	if (since_s)
		each_line(&history, note_workloads, &recent);
	each_line(&history, print_if_recent, &recent);
	map_fini(&recent.workloads);
	return 0;
}
