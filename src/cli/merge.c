/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/merge.h"

#include <stdio.h>
#include <string.h>

#include "cli/cluster.h"
#include "cli/flows.h"
#include "diag/cmd/tags.h"
#include "diag/model/record.h"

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

struct merge {
	struct arena a;
	struct item *items, *open; /* untagged lines belong to the open one */
	struct flows_line *flows;
	size_t n_items, room_items, n_flows, room_flows;
	const char *node;
	bool needs_heading;
	uint64_t last_rank; /* of @faults; 0 = show all */
};

static void read_tag(struct merge *m, char *value)
{
	const char *tag = strsep(&value, " ");

	m->open = NULL;
	if (!value)
		return;
	if (strcmp(tag, "@node") == 0) {
		m->node = arena_strdup(&m->a, value);
		m->needs_heading = true;
	} else if (strcmp(tag, "@faults") == 0) {
		m->last_rank = text_number(value);
	} else if (strcmp(tag, "@item") == 0) {
		m->items =
			arena_room(&m->a, m->items, m->n_items, &m->room_items, sizeof(*m->items));
		m->open = &m->items[m->n_items++];
		*m->open = (struct item){.node = m->node, .text = ""};
		record_parse(value, item_fields, &m->a, m->open);
	} else if (strcmp(tag, "@flow") == 0) {
		m->flows =
			arena_room(&m->a, m->flows, m->n_flows, &m->room_flows, sizeof(*m->flows));
		record_parse(value, flow_fields, &m->a, &m->flows[m->n_flows++]);
	}
}

/* Text outside of items, such as that of an older agent, is printed as it is. */
static void read_text(struct merge *m, const char *line)
{
	if (m->open) {
		if (*line)
			m->open->text = arena_printf(&m->a, "%s%s\n", m->open->text, line);
		return;
	}
	if (m->needs_heading)
		printf("\n==== node %s\n", m->node);
	m->needs_heading = false;
	puts(line);
}

static void print_item(struct merge *m, struct item *first)
{
	const char *nodes = first->node, *text = first->text;
	const int n = (int)strcspn(text, "\n");

	for (struct item *i = first + 1; i < m->items + m->n_items; i++) {
		if (!i->text || strcmp(i->key, first->key) != 0 || i->node == first->node)
			continue;
		if (i->key[0] || strcmp(i->text, text) == 0) {
			nodes = arena_printf(&m->a, "%s, %s", nodes, i->node);
			i->text = NULL;
		}
	}
	if (first->rank == TAGS_SUMMARY)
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
			if (rank == TAGS_SUMMARY)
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
static void print_flows(struct merge *m)
{
	size_t n = 0;

	qsort(m->flows, m->n_flows, sizeof(*m->flows), by_flow);
	for (const struct flows_line *f = m->flows; f < m->flows + m->n_flows; f++) {
		if (!n || by_flow(f, &m->flows[n - 1]) != 0)
			m->flows[n++] = *f;
		else if (f->count > m->flows[n - 1].count)
			m->flows[n - 1] = *f;
	}
	flows_print(m->flows, n);
}

int merge_main(void)
{
	struct merge m = {.node = "?"};
	bool complete = false;
	char *line = NULL;

	for (size_t size = 0; !complete && getline(&line, &size, stdin) > 0;) {
		line[strcspn(line, "\n")] = '\0';
		complete = strcmp(line, "@end") == 0;
		if (*line == '@')
			read_tag(&m, line);
		else
			read_text(&m, line);
	}
	print_items(&m);
	if (m.n_flows)
		print_flows(&m);
	free(line);
	arena_fini(&m.a);
	return complete ? 0 : CLUSTER_CANNOT;
}
