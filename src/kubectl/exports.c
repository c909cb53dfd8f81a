/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/exports.h"

#include <string.h>
#include <time.h>

#include "kubectl/messages.h"
#include "wire/flow_lines.h"

struct cached_workload {
	uint64_t id;
	struct workload workload;
};

/* Marks the target as failed if its export lacks the line "end". Returns false if the node's flow
 * history is off. */
static bool check_export(struct session *s, struct targets_node *n)
{
	/* An agent before 0.4.0 has no history. */
	const bool is_off = strcmp(n->output, FLOW_QUERY_OFF "\n") == 0 ||
			    messages_lacks_flag(n->warnings, "--export");

	if (is_off)
		n->output = FLOW_QUERY_OFF;
	else if (n->exit_code > 0)
		targets_fail(s, n, messages_reason(n->call, &s->a));
	else if (!text_ends(n->output, "\nend\n"))
		targets_fail_truncated(s, n);
	n->exit_code = MIN(n->exit_code, 0);
	return !is_off;
}

void exports_read(struct session *s, struct targets *t, const char *const flags[],
		  exports_node_fn *on_node, void *arg)
{
	bool *is_off = arena_array(&s->a, bool, t->n), any_records = false;

	if (!flags)
		output_progress(&s->output, "Reading the flow history");
	for (size_t i = 0; i < t->n; i++)
		targets_start_one(s, &t->v[i],
				  &(struct targets_visit){
					  WORDS("flows", "--export", flags ? flags[i] : NULL)});
	for (size_t i = 0; i < t->n; i++) {
		struct targets_node *n = &t->v[i];

		targets_take(s, n);
		is_off[i] = !check_export(s, n);
		any_records |= !is_off[i] && !*n->failures;
		on_node(arg, n->name, n->output);
		targets_release(n);
	}
	for (size_t i = 0; any_records && i < t->n; i++) {
		if (!is_off[i])
			continue;
		targets_fail(s, &t->v[i], "its flow history is off");
		t->v[i].has_no_data = true;
	}
}

void exports_combine(void *combine, const char *node, const char *lines)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};

	combine_node(combine, node);
	for (char *line; (line = buffer_next_line(&copy, &lines));)
		flow_query_take_line(combine, line);
}

int exports_parse_query(struct session *s, struct flow_query *ret)
{
	const struct request *r = &s->request;
	const struct flow_query_flags flags = {
		.since = request_value(r, "--since"),
		.from = request_value(r, "--from"),
		.to = request_value(r, "--to"),
		.port = request_value(r, "--port"),
		.namespace = r->namespace,
		.dropped = request_has(r, "--dropped"),
		.all = request_has(r, "--all"),
	};
	struct err err;

	if (flow_query_parse(&flags, (uint32_t)time(NULL), &s->lasting, ret, &err) < 0)
		return session_fail(s, "%s", err.text);
	return 0;
}

void exports_name_nodes(struct session *s, struct census *census, struct flow_history *h)
{
	if (census->nodes.failure && h->n_records)
		buffer_printf(&s->output.notes, "Warning: nodes are shown by their addresses: %s\n",
			      TAKE_PTR(census->nodes.failure));
	node_records_name_ends(&census->records, h, &s->a);
}

/* ---- the cache ---- */

void exports_cache_fini(struct exports_cache *cache)
{
	map_fini(&cache->workloads);
	map_fini(&cache->entries);
	arena_fini(&cache->a);
}

static void cache_workload(struct exports_cache *cache, const struct workload *w)
{
	const uint64_t id = flow_id_of_workload(w);
	struct arena *a = &cache->a;

	MAP_GET(&cache->workloads, struct cached_workload, &id)->workload =
		(struct workload){arena_strdup(a, w->namespace), arena_strdup(a, w->kind),
				  arena_strdup(a, w->name), arena_strdup(a, w->labels)};
}

static void cache_lines(struct exports_cache *cache, const char *lines, struct combine *c)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	_cleanup_(arena_fini) struct arena a = {0};

	for (char *text; (text = buffer_next_line(&copy, &lines)); arena_reset(&a)) {
		struct flow_line line = {FLOW_LINE_END};

		flow_lines_parse(text, &a, &line);
		if (line.type == FLOW_LINE_WORKLOAD)
			cache_workload(cache, &line.workload);
		else if (line.type == FLOW_LINE_ENTRY)
			*MAP_GET(&cache->entries, struct flow_entry, &line.entry.key) = line.entry;
		else
			flow_query_take_line(c, text);
	}
}

static void keep_end(const struct exports_cache *cache, enum flow_end_kind kind,
		     const union flow_id *id, struct exports_cache *kept)
{
	const struct cached_workload *w = map_find(&cache->workloads, &id->workload);

	if (kind == FLOW_END_WORKLOAD && w && !map_find(&kept->workloads, &id->workload))
		cache_workload(kept, &w->workload);
}

void exports_cache_combine(struct exports_cache *cache, const char *lines, struct combine *c)
{
	struct exports_cache kept = {0};

	cache_lines(cache, lines, c);
	for (size_t i = 0; i < cache->workloads.n; i++) {
		const struct cached_workload *w = map_at(&cache->workloads, i);

		combine_line(c, &(struct flow_line){FLOW_LINE_WORKLOAD, .workload = w->workload});
	}
	for (size_t i = 0; i < cache->entries.n && !c->is_full; i++) {
		const struct flow_entry *e = map_at(&cache->entries, i);

		if (!combine_entry(c, e))
			continue;
		*MAP_GET(&kept.entries, struct flow_entry, &e->key) = *e;
		keep_end(cache, e->key.from_kind, &e->key.from, &kept);
		keep_end(cache, e->key.to_kind, &e->key.to, &kept);
	}
	exports_cache_fini(cache);
	*cache = kept;
}
