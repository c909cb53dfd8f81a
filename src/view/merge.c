/* SPDX-License-Identifier: Apache-2.0 */
#include "view/merge.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "diag/model/record.h"
#include "wire/lines_json.h"

struct merge_name {
	const char *node;
	struct merge_name *next;
};

/* A finding, with the text of the first node that has it. */
struct merge_item {
	struct merge_finding finding;
	const char *text;
	struct merge_name *first, *last;
	size_t n_nodes;
	/* Another node's finding that explains this finding; NULL = none. */
	const struct merge_item *cause;
};

struct merge_table {
	const char *title;
	struct flow_row *rows;
	size_t n, room;
};

/* An entry of the maps that find an item or a table by the hash of its text. */
struct place {
	uint64_t hash;
	size_t number; /* the index of the item or table, plus 1 */
};

static const struct record_field finding_fields[] = {
	RECORD_KEY(merge_finding, rank, NULL),
	RECORD_FIELD(merge_finding, key),
	RECORD_KEY(merge_finding, has_commands, "commands"),
	RECORD_KEY(merge_finding, is_fixable, "fixable"),
	RECORD_KEY(merge_finding, needs_trace, "open"),
	RECORD_FIELD(merge_finding, drops),
	RECORD_FIELD(merge_finding, isolates),
	RECORD_FIELD(merge_finding, lost),
	{0},
};

void merge_fini(struct merge *m)
{
	map_fini(&m->item_places);
	map_fini(&m->table_places);
	buffer_fini(&m->open_text);
	arena_fini(&m->a);
}

/* ---- findings ---- */

/* Returns whether the finding can be merged into item `i`. Returns false if the current node is
 * already in that item, or after a hash collision. */
static bool can_join(const struct merge *m, const struct merge_item *i,
		     const struct merge_finding *f, const char *text)
{
	if (i->last->node == m->node || strcmp(i->finding.key, f->key) != 0)
		return false;
	return *f->key || strcmp(i->text, text) == 0;
}

static struct merge_item *find_item(struct merge *m, const struct merge_finding *f,
				    const char *text)
{
	/* Give a hint the same hash as a risk, so that both are merged. The same finding can be a
	 * hint on one node, and a risk on the node that has denied a packet. */
	const uint64_t rank = f->rank == TAGS_HINT && *f->key ? TAGS_RISK : f->rank;
	const uint64_t hash = hash_text(HASH_SEED + rank, *f->key ? f->key : text);
	struct place *place = MAP_GET(&m->item_places, struct place, &hash);
	struct merge_item *i;

	if (place->number && can_join(m, &m->items[place->number - 1], f, text))
		return &m->items[place->number - 1];
	m->items = arena_room(&m->a, m->items, m->n_items, &m->room_items, sizeof(*m->items));
	i = &m->items[m->n_items++];
	*i = (struct merge_item){.finding = *f, .text = arena_strdup(&m->a, text)};
	place->number = place->number ?: m->n_items;
	return i;
}

/* Returns the finding's position in the output. Within a rank, findings with `drops` come first. */
static uint64_t place_of(const struct merge_finding *f)
{
	return 2 * f->rank + !f->drops;
}

static void add_finding(struct merge *m, const struct merge_finding *f, const char *text)
{
	struct merge_item *i = find_item(m, f, text);
	struct merge_name *name = arena_new(&m->a, struct merge_name);

	if (place_of(f) < place_of(&i->finding)) { /* keep the text with the best evidence */
		i->finding = *f;
		i->text = arena_strdup(&m->a, text);
	}
	name->node = m->node;
	*(i->last ? &i->last->next : &i->first) = name;
	i->last = name;
	i->n_nodes++;
}

static void close_finding(struct merge *m)
{
	if (m->is_open)
		add_finding(m, &m->open, buffer_text(&m->open_text));
	m->is_open = false;
	buffer_clear(&m->open_text);
}

void merge_finding(struct merge *m, const struct merge_finding *f, const char *text)
{
	close_finding(m);
	add_finding(m, f, text);
}

/* ---- connections ---- */

/* Selects the table with this title, so that later rows are added to that table. */
static void choose_table(struct merge *m, const char *title)
{
	const uint64_t hash = hash_text(HASH_SEED, title);
	struct place *place = MAP_GET(&m->table_places, struct place, &hash);

	if (!place->number) {
		m->tables = arena_room(&m->a, m->tables, m->n_tables, &m->room_tables,
				       sizeof(*m->tables));
		m->tables[m->n_tables++] = (struct merge_table){arena_strdup(&m->a, title)};
		place->number = m->n_tables;
	}
	m->table = place->number - 1;
}

static bool is_in(const char *end, const char *namespace)
{
	return text_begins(end, namespace) && end[strlen(namespace)] == '/';
}

void merge_row(struct merge *m, const struct flow_row *row)
{
	const char *namespace = m->conf.namespace;
	struct merge_table *t = &m->tables[m->table];

	m->last_row = NULL;
	if (namespace && !is_in(row->from, namespace) && !is_in(row->to, namespace))
		return;
	t->rows = arena_room(&m->a, t->rows, t->n, &t->room, sizeof(*t->rows));
	m->last_row = &t->rows[t->n++];
	*m->last_row = *row;
	m->last_row->from = arena_strdup(&m->a, row->from);
	m->last_row->to = arena_strdup(&m->a, row->to);
	m->last_row->port = arena_strdup(&m->a, row->port);
	m->last_row->policies = *row->policies ? arena_strdup(&m->a, row->policies) : "";
}

static int by_flow(const void *one, const void *other)
{
	const struct flow_row *a = one, *b = other;
	const int ends = strcmp(a->from, b->from) ?: strcmp(a->to, b->to);

	return ends ?: strcmp(a->port, b->port) ?: flow_rows_order(a, b);
}

/* Sorts by flow, then by count, then by policies. The policies break ties, so that the order is the
 * same with each C library's qsort(). */
static int by_flow_and_count(const void *one, const void *other)
{
	const struct flow_row *a = one, *b = other;
	const int larger_first = (a->count < b->count) - (a->count > b->count);

	return by_flow(a, b) ?: larger_first ?: strcmp(a->policies, b->policies);
}

static void join_rows(struct merge_table *t)
{
	size_t n = 0;

	if (t->n)
		qsort(t->rows, t->n, sizeof(*t->rows), by_flow_and_count);
	for (size_t i = 0; i < t->n; i++) {
		if (!n || by_flow(&t->rows[i], &t->rows[n - 1]) != 0)
			t->rows[n++] = t->rows[i];
	}
	t->n = n;
}

/* ---- reading ---- */

void merge_node(struct merge *m, const char *name)
{
	close_finding(m);
	choose_table(m, "");
	m->node = arena_strdup(&m->a, name);
	m->last_row = NULL;
	m->needs_heading = true;
	m->n_nodes++;
}

static void read_tag(struct merge *m, char *value)
{
	const char *tag = text_take_word(&value);
	const bool is_row = strcmp(tag, "@flow") == 0;

	if (is_row && m->conf.joins_text && m->is_open) {
		choose_table(m, buffer_text(&m->open_text));
		m->is_open = false;
	}
	close_finding(m);
	if (is_row) {
		const struct flow_row row = flow_rows_from_tag(value);

		merge_row(m, &row);
	} else if (strcmp(tag, "@fast") == 0 && m->last_row) {
		m->last_row->n_fast = text_number(value);
	} else if (strcmp(tag, "@item") == 0) {
		m->open = (struct merge_finding){0};
		m->is_open = record_parse(value, finding_fields, &m->a, &m->open);
	}
}

static void read_line(struct merge *m, const char *line)
{
	const bool continues = m->is_open && (*line == ' ' || m->open.rank != TAGS_SUMMARY);

	if (m->conf.joins_text && *line && !continues) {
		close_finding(m);
		m->open = (struct merge_finding){.rank = TAGS_SUMMARY, .key = ""};
		m->is_open = true;
	}
	if (m->is_open || m->conf.joins_text) {
		if (*line)
			buffer_add_line(&m->open_text, line);
		return;
	}
	if (m->needs_heading)
		buffer_printf(m->conf.out, "\n==== node %s\n", m->node);
	m->needs_heading = false;
	buffer_add_line(m->conf.out, line);
}

void merge_text(struct merge *m, const char *text)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};

	if (!m->node) {
		m->node = "?";
		choose_table(m, "");
	}
	for (char *line; (line = buffer_next_line(&copy, &text));) {
		if (*line == '@')
			read_tag(m, line);
		else
			read_line(m, line);
	}
	close_finding(m);
}

/* ---- text ---- */

static void print_names(const struct merge_item *i, struct buffer *out)
{
	for (const struct merge_name *name = i->first; name; name = name->next)
		buffer_printf(out, "%s%s", name == i->first ? "" : ", ", name->node);
}

/* Returns whether to print only the finding's headline. The output of `why` omits the details if
 * they would tell the user to run `why` again. */
static bool is_brief(const struct merge *m, const struct merge_item *i)
{
	return m->conf.last_rank && i->finding.needs_trace;
}

/* Returns the finding that explains why the pods of `node` are unreachable, or NULL. */
static const struct merge_item *find_isolating(const struct merge *m, const char *node)
{
	for (const struct merge_item *i = m->items; node && i < m->items + m->n_items; i++) {
		const bool is_cause = i->finding.isolates && !ip_is_set(&i->finding.lost);

		for (const struct merge_name *n = i->first; is_cause && n; n = n->next) {
			if (strcmp(n->node, node) == 0)
				return i;
		}
	}
	return NULL;
}

/* Lists the nodes whose finding is only a symptom of `cause`. */
static void print_witnesses(const struct merge *m, const struct merge_item *cause)
{
	bool any = false;

	for (const struct merge_item *i = m->items; i < m->items + m->n_items; i++) {
		if (i->cause != cause)
			continue;
		buffer_add_text(m->conf.out,
				any ? ", " : "  causes  its pods are unreachable from ");
		print_names(i, m->conf.out);
		any = true;
	}
	buffer_add_text(m->conf.out, any ? "\n" : "");
}

static void print_item(const struct merge *m, const struct merge_item *i)
{
	const size_t n_headline = strcspn(i->text, "\n");
	struct buffer *out = m->conf.out;

	if (i->finding.rank != TAGS_SUMMARY) {
		buffer_printf(out, "%.*s\n  on      ", (int)n_headline, i->text);
		print_names(i, out);
		buffer_add_text(out, is_brief(m, i) ? "\n" : i->text + n_headline);
		print_witnesses(m, i);
		buffer_add_text(out, "\n");
	} else if (m->conf.joins_text && i->n_nodes == m->n_nodes) {
		buffer_add_text(out, i->text);
	} else {
		print_names(i, out);
		buffer_printf(out, ": %s", i->text);
	}
}

/* Prints the nodes on which doctor has run. Each of these nodes has sent a summary. */
static void print_checked(const struct merge *m)
{
	bool any = false;

	for (const struct merge_item *i = m->items; i < m->items + m->n_items; i++) {
		if (i->finding.rank != TAGS_SUMMARY)
			continue;
		buffer_add_text(m->conf.out, any ? ", " : "\nDoctor finds no fault on ");
		print_names(i, m->conf.out);
		any = true;
	}
	buffer_add_text(m->conf.out, any ? ".\n" : "");
}

static void print_items(const struct merge *m)
{
	const enum tags_rank last_rank = m->conf.last_rank;
	struct buffer *out = m->conf.out;
	bool any = false, has_commands = false;
	const char *fixable = NULL;

	for (uint64_t place = 2 * TAGS_BROKEN; place / 2 <= (last_rank ?: TAGS_SUMMARY); place++) {
		for (const struct merge_item *i = m->items; i < m->items + m->n_items; i++) {
			if (place_of(&i->finding) != place || i->cause)
				continue;
			if (last_rank && !any)
				buffer_add_line(
					out, "\nDoctor also reports this, which may be unrelated:");
			print_item(m, i);
			any = true;
			has_commands |= i->finding.has_commands && !is_brief(m, i);
			if (!fixable && i->finding.is_fixable)
				fixable = i->first->node;
		}
	}
	if (last_rank >= TAGS_UNKNOWN && !any)
		print_checked(m);
	if (has_commands)
		buffer_add_line(out, "The commands are for a root shell on the node.");
	if (fixable && !last_rank)
		buffer_printf(out, "To preview the automatic fix: kubectl loden doctor %s --fix\n",
			      fixable);
}

size_t merge_print(struct merge *m)
{
	size_t n_rows = 0;

	for (size_t i = 0; i < m->n_tables; i++) {
		struct merge_table *t = &m->tables[i];

		join_rows(t);
		n_rows += t->n;
		if (!t->n)
			continue;
		buffer_add_text(m->conf.out, t->title);
		flow_rows_print(t->rows, t->n, m->conf.out);
		buffer_add_text(m->conf.out, *t->title ? "\n" : "");
	}
	for (struct merge_item *i = m->items; m->conf.nodes && i < m->items + m->n_items; i++)
		i->cause = find_isolating(m, node_records_name(m->conf.nodes, &i->finding.lost));
	if (m->n_items)
		print_items(m);
	return n_rows;
}

/* ---- JSON ---- */

static void begin_json(struct merge *m)
{
	if (m->json.out)
		return;
	m->json.out = m->conf.out;
	json_writer_member(&m->json, "version", json_integer(1));
	json_writer_array(&m->json, "nodes");
}

/* Keeps the worst cause among doctor's findings. Each node lists its worst finding first. At equal
 * severity, any other fault takes precedence over an unreachable peer, because the other fault may
 * be that peer's own. */
static void weigh_findings(struct merge *m, const json_t *findings)
{
	const json_t *worst = json_array_get(findings, 0);
	const char *name = lines_json_text(worst, "fault");
	int weight = 1;

	for (enum severity s = SEVERITY_FAULT; *name && s < SEVERITY__COUNT; s++) {
		if (strcmp(lines_json_text(worst, "severity"), finding_severity_names[s]) == 0)
			weight =
				2 * (int)s + (strcmp(name, fault_name(FAULT_SOME_NODES_LOST)) != 0);
	}
	if (!findings || weight <= m->fault_weight)
		return;
	m->fault = weight > 1 ? arena_strdup(&m->a, name) : NULL;
	m->fault_weight = weight;
}

void merge_result(struct merge *m, const struct merge_result *r)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	_cleanup_(buffer_fini) struct buffer untagged = {0};
	const char *text = r->text;
	json_error_t end;
	json_t *value;

	merge_node(m, r->node);
	for (char *line; (line = buffer_next_line(&copy, &text));) {
		if (*line != '@')
			buffer_add_line(&untagged, line);
		else if (text_begins(line, "@flow "))
			read_tag(m, line);
	}
	text = buffer_text(&untagged);
	value = json_loads(text, JSON_DISABLE_EOF_CHECK, &end);
	weigh_findings(m, json_object_get(value, "findings"));
	begin_json(m);
	json_writer_element(&m->json,
			    json_pack("{s:o, s:o, s:o, s:o?, s:o}", "name",
				      lines_json_string(r->node), "exit_code",
				      r->exit_code < 0 ? json_null() : json_integer(r->exit_code),
				      "errors", lines_json(r->errors), "result", value, "output",
				      lines_json(text + (value ? end.position : 0))));
}

void merge_print_json(struct merge *m, bool with_flows, const char *output)
{
	begin_json(m);
	if (with_flows) {
		choose_table(m, "");
		join_rows(m->tables);
		json_writer_array(&m->json, "flows");
		for (size_t i = 0; i < m->tables->n; i++)
			json_writer_element(&m->json, flow_rows_json_merged(&m->tables->rows[i]));
	}
	if (m->fault_weight)
		json_writer_member(&m->json, "fault", lines_json_or_null(m->fault));
	if (*output)
		json_writer_member(&m->json, "output", lines_json(output));
	json_writer_end(&m->json);
}
