/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run/flow_history.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/hash.h"
#include "kubectl/answers.h"
#include "kubectl/exports.h"
#include "kubectl/judgments.h"
#include "kubectl/messages.h"

#define PAUSE_MS 4000
/* How far each round of --watch reaches back before the previous round. An agent records a
 * connection up to 25 s after seeing it, or even later if the connection's pods are not known
 * yet. */
#define LATE_S	 210

/* ---- names ---- */

static const char *service_of(struct session *s, const struct view_end *end)
{
	const bool is_valid = end->by == VIEW_SERVICE && words_is_name(end->namespace) &&
			      words_is_name(end->name);

	return is_valid ? arena_printf(&s->a, "%s/%s", end->namespace, end->name) : NULL;
}

/* Sets the selector of the Service that `end` names, from an agent's `answer`. If no agent has
 * answered, kubectl reads the Service. */
static int find_selector(struct session *s, const char *answer, struct view_end *end)
{
	const char *service = service_of(s, end);
	struct err err;

	if (service && *answer) {
		end->selector = answers_read_selector(answer, service, &s->lasting);
	} else if (service) {
		const struct kubectl_call *c = call_run(
			s, NULL,
			WORDS("get", "service", "-n", end->namespace, end->name, "-o", "json"));
		json_auto_t *o = json_loads(buffer_text(&c->out), 0, NULL);

		if (c->code != 0 && !messages_is_not_found(c))
			return session_fail(s, "%s", messages_reason(c, &s->a));
		end->selector = listings_read_selector(o, &s->lasting);
	}
	if (end->by != VIEW_SERVICE || end->selector)
		return 0;
	flow_query_no_service(end, &err);
	return session_fail(s, "%s", err.text);
}

/* Reads the agents and the Nodes, and completes the query. An agent looks up Services, because the
 * user's role may not allow reading Services. */
static int prepare(struct session *s, struct census *census, struct flow_query *q)
{
	struct view_filter *f = &q->filter;
	struct words services;
	const char *answer;
	int r = agents_find_loden(s) ?: exports_parse_query(s, q);

	if (r != 0)
		return r;
	services = words_join(&s->a, WORDS(service_of(s, &f->from)), WORDS(service_of(s, &f->to)));
	if (!services.n)
		census_start_nodes(s, census);
	r = agents_list(s, &s->sets.loden, true);
	if (r < 0)
		return r;
	answer = census_finish_nodes(s, census, services);
	return find_selector(s, answer, &f->from) ?: find_selector(s, answer, &f->to);
}

static int finish(struct session *s, struct census *census, struct combine *c,
		  struct flow_history *ret)
{
	struct err err;

	if (flow_query_finish(c, ret, &err) < 0 || flow_query_check(ret, &err) < 0)
		return session_fail(s, "%s", err.text);
	exports_name_nodes(s, census, ret);
	return 0;
}

static void name_policies(struct session *s, const struct flow_query *q, struct judgments *j,
			  struct flow_history *h)
{
	const bool has_warned = j->failure;

	if (q->filter.only_dropped)
		judgments_apply(s, j, h);
	if (j->failure && !has_warned)
		buffer_printf(&s->output.notes, "Warning: the policies are not named: %s\n",
			      j->failure);
}

/* ---- --watch ---- */

struct watched_node {
	uint64_t key; /* the hash of the node's name */
	struct exports_cache cache;
	/* The start of the last round in which the node answered; 0 = never. */
	uint64_t answered_ms;
};

struct history_watch {
	struct session *s;
	struct flow_query *query;
	struct census *census;
	struct map nodes; /* a struct watched_node for each node */
	struct combine combine;
	struct judgments judgments;
	struct map shown, shown_now; /* hashes of the rows and gaps of the last and this round */
};

static struct watched_node *node_in(struct map *nodes, const char *name)
{
	const uint64_t key = hash_text(HASH_SEED, name);

	return MAP_GET(nodes, struct watched_node, &key);
}

/* Forgets the nodes that are not among the targets. */
static void keep_nodes(struct history_watch *w, const struct targets *t)
{
	struct map kept = {0};

	for (size_t i = 0; i < t->n; i++) {
		struct watched_node *n = node_in(&w->nodes, t->v[i].name);

		*node_in(&kept, t->v[i].name) = *n;
		n->cache = (struct exports_cache){0};
	}
	for (size_t i = 0; i < w->nodes.n; i++)
		exports_cache_fini(&((struct watched_node *)map_at(&w->nodes, i))->cache);
	map_fini(&w->nodes);
	w->nodes = kept;
}

static void watch_fini(struct history_watch *w)
{
	keep_nodes(w, &(struct targets){0});
	judgments_fini(&w->judgments);
	map_fini(&w->shown);
	map_fini(&w->shown_now);
}

static void on_export(void *arg, const char *node, const char *lines)
{
	struct history_watch *w = arg;

	combine_node(&w->combine, node);
	exports_cache_combine(&node_in(&w->nodes, node)->cache, lines, &w->combine);
}

/* Records `key` as shown in this round, and returns whether `key` was not shown in the previous
 * round. */
static bool is_new(struct history_watch *w, const char *key)
{
	const uint64_t hash = hash_text(HASH_SEED, key);

	MAP_GET(&w->shown_now, uint64_t, &hash);
	return !map_find(&w->shown, &hash);
}

static void print_new_json(struct history_watch *w, const struct flow_row *rows, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		json_auto_t *o = flow_rows_json_recorded(&rows[i]);
		char *line = MUST(json_dumps(o, 0));

		if (is_new(w, line))
			buffer_add_line(&w->s->output.data, line);
		free(line);
	}
}

/* Prints the new and changed rows. A row is not printed again if only its age has changed. The
 * column widths are computed from all rows. */
static void print_new_rows(struct history_watch *w, struct flow_row *rows, size_t n_all)
{
	_cleanup_(buffer_fini) struct buffer table = {0};
	struct arena *a = &w->s->a;
	struct words lines;
	size_t n = 0;

	for (size_t i = 0; i < n_all; i++) {
		if (flow_query_shows(w->query, &rows[i]))
			rows[n++] = rows[i];
	}
	flow_rows_print_recorded(rows, n, (uint32_t)time(NULL), w->query->filter.only_dropped,
				 &table);
	lines = words_split(a, table.text, '\n');
	if (n && is_new(w, "the head"))
		buffer_add_line(&w->s->output.plain, lines.v[0]);
	for (const struct flow_row *r = rows; r < rows + n; r++) {
		if (is_new(w, arena_printf(a, "%s %s %s %llu %d", r->from, r->to, r->port,
					   (unsigned long long)r->count, r->verdict)))
			buffer_add_line(&w->s->output.plain, lines.v[r - rows + 1]);
	}
}

static void print_changes(struct history_watch *w, const struct flow_history *h)
{
	struct session *s = w->s;
	struct flow_row *rows;
	const size_t n = view_rows(h, &w->query->filter, &s->a, &rows);

	if (s->request.json)
		print_new_json(w, rows, n);
	else
		print_new_rows(w, rows, n);
	for (size_t i = 0; !s->request.json && i < h->n_gaps; i++) {
		const struct flow_gap *g = &h->gaps[i];

		if (is_new(w, arena_printf(&s->a, "%s %d %u", g->node, g->reason, g->from_s)))
			flow_query_print_gap(g, &s->output.plain);
	}
	map_fini(&w->shown);
	w->shown = w->shown_now;
	w->shown_now = (struct map){0};
}

/* Queries each node only for the records since that node's last answer. */
static void read_round(struct history_watch *w, struct targets *t)
{
	struct session *s = w->s;
	const char **flags = arena_array(&s->a, const char *, t->n);
	const uint64_t began_ms = system_now_ms();

	for (size_t i = 0; i < t->n; i++) {
		const uint64_t answered_ms = node_in(&w->nodes, t->v[i].name)->answered_ms;
		const unsigned age_s = (unsigned)((began_ms - answered_ms) / 1000);

		if (answered_ms)
			flags[i] = arena_printf(&s->a, "--since=%us", age_s + LATE_S);
	}
	w->combine = (struct combine){&s->a, w->query->since_s, &w->query->filter};
	exports_read(s, t, flags, on_export, w);
	for (size_t i = 0; i < t->n; i++) {
		if (t->v[i].exit_code == 0 && !*t->v[i].failures)
			node_in(&w->nodes, t->v[i].name)->answered_ms = began_ms;
	}
}

static int watch_round(struct history_watch *w)
{
	struct session *s = w->s;
	struct flow_history h;
	struct targets t;
	int r = targets_choose_all(s, w->census, &t);

	if (r < 0)
		return r;
	keep_nodes(w, &t);
	read_round(w, &t);
	r = finish(s, w->census, &w->combine, &h);
	if (r < 0)
		return r;
	name_policies(s, w->query, &w->judgments, &h);
	print_changes(w, &h);
	return 0;
}

/* Prints changes until an interrupt. A failure ends the watch only in the first round. */
static int watch(struct session *s, struct census *census, struct flow_query *q)
{
	_cleanup_(watch_fini) struct history_watch w = {s, q, census};
	int r;

	/* Move s->a into the lasting arena, because parts of the census are in s->a and must
	 * outlive this round. */
	arena_adopt(&s->lasting, &s->a);
	r = watch_round(&w);
	if (r < 0)
		return r;
	for (;;) {
		session_end_round(s, r, PAUSE_MS);
		r = agents_find(s) ?: watch_round(&w);
	}
}

/* ---- the command ---- */

int run_flow_history(struct session *s)
{
	_cleanup_(census_fini) struct census census = {0};
	_cleanup_(judgments_fini) struct judgments judgments = {0};
	struct flow_history h;
	struct flow_query q;
	struct targets t;
	struct combine c;
	int r = prepare(s, &census, &q) ?: targets_choose_all(s, &census, &t);

	if (r != 0)
		return r;
	if (request_has(&s->request, "--watch"))
		return watch(s, &census, &q);
	c = (struct combine){&s->a, q.since_s, &q.filter};
	exports_read(s, &t, NULL, exports_combine, &c);
	r = finish(s, &census, &c, &h);
	if (r < 0)
		return r;
	name_policies(s, &q, &judgments, &h);
	if (s->request.json)
		flow_query_print_json(&q, &h, &s->a, &s->output.data);
	else
		flow_query_print(&q, &h, &s->a, &s->output.plain);
	return targets_conclude(s, &t);
}
