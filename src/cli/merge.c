/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/merge.h"

#include <stdio.h>
#include <string.h>

#include "agent/options/opts.h"
#include "cli/cluster.h"
#include "cli/flows.h"
#include "diag/cmd/tags.h"
#include "diag/model/record.h"
#include "wire/lines_json.h"

struct item {
	unsigned rank;
	const char *key; /* equal for the same finding on other nodes; "" = compare the text */
	bool commands, fixable;
	const char *node, *text; /* text NULL = printed with an earlier item */
};

static const struct record_field item_fields[] = {
	RECORD_KEY(item, rank, NULL),
	RECORD_FIELD(item, key),
	RECORD_FIELD(item, commands),
	RECORD_FIELD(item, fixable),
	{0},
};

static const struct record_field flow_fields[] = {
	RECORD_KEY(flows_line, from, NULL),
	RECORD_KEY(flows_line, to, NULL),
	RECORD_KEY(flows_line, port, NULL),
	RECORD_KEY(flows_line, count, NULL),
	RECORD_KEY(flows_line, verdict, NULL),
	RECORD_REST(flows_line, policies, NULL),
	{0},
};

struct table {
	const char *title; /* "" = none */
	struct flows_line *rows;
	size_t n, room;
	struct table *next;
};

/* For --json. */
struct result {
	const char *node;
	int exit_code; /* -1 = the command has not run there */
	char *text;    /* untagged lines; owned */
	size_t len;
	json_t *errors; /* owned */
};

struct merge {
	struct arena a;
	struct item *items, *open;	 /* untagged lines belong to the open one */
	struct table tables, *table;	 /* the first has no title; rows belong to the second */
	struct result *results, cluster; /* the latter has the text before the first node */
	size_t n_items, room_items, n_results, room_results;
	const char *node, *namespace;
	bool needs_heading, json, common;
	uint64_t last_rank; /* of @faults; 0 = show all */
};

/* ---- reading ---- */

static void add_item(struct merge *m)
{
	m->items = arena_room(&m->a, m->items, m->n_items, &m->room_items, sizeof(*m->items));
	m->open = &m->items[m->n_items++];
	*m->open = (struct item){.key = "", .node = m->node, .text = ""};
}

static void add_node(struct merge *m, const char *name)
{
	m->node = arena_strdup(&m->a, name);
	m->needs_heading = true;
	m->table = &m->tables;
	m->results =
		arena_room(&m->a, m->results, m->n_results, &m->room_results, sizeof(*m->results));
	m->results[m->n_results++] = (struct result){m->node, -1, .errors = json_array()};
}

/* Turns the text above a row into the title of its table. */
static void begin_table(struct merge *m, struct item *above)
{
	struct table *t = &m->tables;

	while (strcmp(t->title, above->text) != 0) {
		if (!t->next) {
			t->next = arena_new(&m->a, struct table);
			t->next->title = above->text;
		}
		t = t->next;
	}
	m->table = t;
	above->text = NULL;
}

static bool is_selected(const struct merge *m, const struct flows_line *row)
{
	const char *prefix = FACT_NAME("%s/", m->namespace ?: "");

	return !m->namespace || text_begins(row->from, prefix) || text_begins(row->to, prefix);
}

static void add_row(struct merge *m, const char *value)
{
	struct table *t = m->table;
	struct flows_line row = {0};

	record_parse(value, flow_fields, &m->a, &row);
	if (!is_selected(m, &row))
		return;
	t->rows = arena_room(&m->a, t->rows, t->n, &t->room, sizeof(*t->rows));
	t->rows[t->n++] = row;
}

static void read_tag(struct merge *m, char *value)
{
	struct result *result = m->n_results ? &m->results[m->n_results - 1] : NULL;
	const char *tag = strsep(&value, " ");
	struct item *above = m->open;

	m->open = NULL;
	if (!value)
		return;
	if (strcmp(tag, "@node") == 0) {
		add_node(m, value);
	} else if (strcmp(tag, "@faults") == 0) {
		m->last_rank = text_number(value);
	} else if (strcmp(tag, "@item") == 0) {
		add_item(m);
		record_parse(value, item_fields, &m->a, m->open);
	} else if (strcmp(tag, "@flow") == 0) {
		if (m->common && above)
			begin_table(m, above);
		add_row(m, value);
	} else if (strcmp(tag, "@exit") == 0 && result) {
		result->exit_code = (int)MIN(text_number(value), (uint64_t)UINT8_MAX);
	} else if (strcmp(tag, "@error") == 0 && result) {
		json_array_append_new(result->errors, lines_json_string(value));
	}
}

static void keep_text(struct result *r, const char *line)
{
	const size_t size = strlen(line) + sizeof("\n");

	r->text = MUST(realloc(r->text, r->len + size));
	r->len += (size_t)snprintf(r->text + r->len, size, "%s\n", line);
}

/* Text outside of items, such as that of an older agent, is printed as it is. */
static void read_text(struct merge *m, const char *line)
{
	const bool continues = m->open && (*line == ' ' || m->open->rank != TAGS_SUMMARY);

	if (m->json) {
		keep_text(m->n_results ? &m->results[m->n_results - 1] : &m->cluster, line);
		return;
	}
	if (m->common && *line && !continues) {
		add_item(m);
		m->open->rank = TAGS_SUMMARY;
	}
	if (m->open || m->common) {
		if (*line)
			m->open->text = arena_printf(&m->a, "%s%s\n", m->open->text, line);
		return;
	}
	if (m->needs_heading)
		printf("\n==== node %s\n", m->node);
	m->needs_heading = false;
	puts(line);
}

/* ---- text ---- */

static void print_item(struct merge *m, struct item *first)
{
	const char *nodes = first->node, *text = first->text;
	const int n = (int)strcspn(text, "\n");
	size_t n_nodes = 1;

	for (struct item *i = first + 1; i < m->items + m->n_items; i++) {
		if (!i->text || strcmp(i->key, first->key) != 0 || i->node == first->node)
			continue;
		if (i->key[0] || strcmp(i->text, text) == 0) {
			nodes = arena_printf(&m->a, "%s, %s", nodes, i->node);
			i->text = NULL;
			n_nodes++;
		}
	}
	if (m->common && first->rank == TAGS_SUMMARY && n_nodes == m->n_results)
		fputs(text, stdout);
	else if (first->rank == TAGS_SUMMARY)
		printf("%s: %s", nodes, text);
	else
		printf("%.*s\n  on      %s%s\n", n, text, nodes, text + n);
}

static void print_items(struct merge *m)
{
	const char *fixable = NULL, *checked = NULL;
	bool any = false, commands = false;

	for (unsigned rank = TAGS_BROKEN; rank <= TAGS_SUMMARY; rank++) {
		for (size_t k = 0; k < m->n_items; k++) {
			struct item *i = &m->items[k];

			if (i->rank != rank)
				continue;
			if (rank == TAGS_SUMMARY && m->last_rank)
				checked = checked ? arena_printf(&m->a, "%s, %s", checked, i->node)
						  : i->node;
			if (!i->text || (m->last_rank && rank > m->last_rank))
				continue;
			if (m->last_rank && !any)
				puts("\nDoctor also reports this, which may be unrelated:");
			print_item(m, i);
			any = true;
			commands |= i->commands;
			fixable = !fixable && i->fixable ? i->node : fixable;
		}
	}
	if (m->last_rank >= TAGS_UNKNOWN && !any && checked)
		printf("\nDoctor finds no fault on %s.\n", checked);
	if (commands)
		puts("The commands are for a root shell on the node.");
	if (fixable && !m->last_rank)
		printf("To preview the automatic fix: kubectl loden doctor %s --fix\n", fixable);
}

static int by_flow(const void *one, const void *other)
{
	const struct flows_line *a = one, *b = other;
	const int ends = strcmp(a->from, b->from) ?: strcmp(a->to, b->to);

	return ends ?: strcmp(a->port, b->port) ?: strcmp(a->verdict, b->verdict);
}

/* Both ends know a connection: it is shown once for each verdict, with the larger count. */
static void join_rows(struct table *t)
{
	size_t n = 0;

	if (t->n)
		qsort(t->rows, t->n, sizeof(*t->rows), by_flow);
	for (size_t i = 0; i < t->n; i++) {
		if (!n || by_flow(&t->rows[i], &t->rows[n - 1]) != 0)
			t->rows[n++] = t->rows[i];
		else if (t->rows[i].count > t->rows[n - 1].count)
			t->rows[n - 1] = t->rows[i];
	}
	t->n = n;
}

static void print_tables(struct merge *m)
{
	for (struct table *t = &m->tables; t; t = t->next) {
		join_rows(t);
		if (!t->n)
			continue;
		fputs(t->title, stdout);
		flows_print(t->rows, t->n);
		fputs(*t->title ? "\n" : "", stdout);
	}
}

/* ---- JSON ---- */

/* With the members of `loden flows --json` that the tags have. */
static json_t *row_json(const struct flows_line *row)
{
	const bool allowed =
		strcmp(row->verdict, "open") == 0 || strcmp(row->verdict, "allowed") == 0;
	const char *policies = strcmp(row->policies, "-") == 0 ? "" : row->policies;

	return json_pack("{s:o, s:o, s:o, s:I, s:b, s:b, s:o, s:o}", "from",
			 lines_json_string(row->from), "to", lines_json_string(row->to), "port",
			 lines_json_string(row->port), "connections", (json_int_t)row->count,
			 "allowed", allowed, "ended", strcmp(row->verdict, "ENDED") == 0, "verdict",
			 lines_json_string(row->verdict), "policies", lines_json_string(policies));
}

/* A node's output may begin with JSON. Warnings follow it. */
static json_t *result_json(const struct result *r)
{
	const char *text = r->text ?: "";
	json_error_t end;
	json_t *value = json_loads(text, JSON_DISABLE_EOF_CHECK, &end);

	return json_pack("{s:o, s:o, s:O, s:o?, s:o}", "name", lines_json_string(r->node),
			 "exit_code", r->exit_code < 0 ? json_null() : json_integer(r->exit_code),
			 "errors", r->errors, "result", value, "output",
			 lines_json(text + (value ? end.position : 0)));
}

/* Element by element: a tree of all would take ten times their memory. */
static void print_element(json_t *element, size_t index)
{
	printf("%s\n    ", index ? "," : "");
	json_dumpf(element, stdout, 0);
	json_decref(element);
}

static void print_json(struct merge *m, bool with_flows)
{
	printf("{\n  \"version\": 1,\n  \"nodes\": [");
	for (size_t i = 0; i < m->n_results; i++)
		print_element(result_json(&m->results[i]), i);
	if (with_flows) {
		printf("\n  ],\n  \"flows\": [");
		join_rows(&m->tables);
		for (size_t i = 0; i < m->tables.n; i++)
			print_element(row_json(&m->tables.rows[i]), i);
	}
	printf("\n  ]");
	if (m->cluster.text) {
		printf(",\n  \"output\":");
		print_element(lines_json(m->cluster.text), 0);
	}
	puts("\n}");
}

int merge_main(int argc, char *argv[])
{
	struct merge m = {.node = "?", .tables.title = "", .table = &m.tables};
	const bool with_flows = opts_take(&argc, argv, "flows");
	bool complete = false;
	char *line = NULL;

	m.json = opts_take(&argc, argv, "json");
	m.common = opts_take(&argc, argv, "common") && !m.json;
	m.namespace = opts_take_value(&argc, argv, "namespace");
	for (size_t size = 0; !complete && getline(&line, &size, stdin) > 0;) {
		line[strcspn(line, "\n")] = '\0';
		complete = strcmp(line, "@end") == 0;
		if (*line == '@')
			read_tag(&m, line);
		else
			read_text(&m, line);
	}
	if (m.json) {
		print_json(&m, with_flows);
	} else {
		print_tables(&m);
		print_items(&m);
	}
	for (size_t i = 0; i < m.n_results; i++) {
		free(m.results[i].text);
		json_decref(m.results[i].errors);
	}
	free(m.cluster.text);
	free(line);
	arena_fini(&m.a);
	return complete ? 0 : CLUSTER_CANNOT;
}
