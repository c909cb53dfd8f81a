/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/judgments.h"

#include <string.h>

#include "base/hash.h"
#include "kubectl/agents.h"
#include "view/flow_query.h"
#include "wire/flow_lines.h"

struct judgment {
	uint64_t key; /* the hash of the flow record's export lines */
	/* The answer of `loden cluster deniers` (cli/deniers.h); NULL = not queried yet. */
	const char *line;
	uint64_t count; /* the flow record's count at the time of the judgment */
};

struct question {
	struct buffer lines;
	uint64_t *keys; /* the keys of the flow records in `lines`, in the same order */
	size_t n;
};

void judgments_fini(struct judgments *j)
{
	map_fini(&j->known);
	arena_fini(&j->a);
}

/* ---- the question ---- */

static bool can_have_deniers(const struct flow_record *r)
{
	return r->verdict != FLOW_ALLOWED && r->from.kind != FLOW_END_MANY &&
	       r->to.kind != FLOW_END_MANY;
}

static void add_line(const struct flow_line *line, struct buffer *out)
{
	char text[FLOW_LINE_SIZE] = "";

	flow_lines_format(line, &TEXT(text));
	buffer_add_text(out, text);
}

static union flow_id add_end(const struct flow_end *end, struct buffer *out)
{
	union flow_id id = {.ip = end->ip};

	if (end->workload) {
		id.workload = flow_id_of_workload(end->workload);
		add_line(&(struct flow_line){FLOW_LINE_WORKLOAD, .workload = *end->workload}, out);
	}
	return id;
}

/* Writes the flow record in the format of `loden flows --export`. */
static void add_record(const struct flow_record *r, struct buffer *out)
{
	struct flow_line line = {FLOW_LINE_ENTRY, .entry.count = 1};

	line.entry.key = (struct flow_key){
		.from = add_end(&r->from, out),
		.to = add_end(&r->to, out),
		.from_kind = r->from.kind,
		.to_kind = r->to.kind,
		.port = r->port,
		.protocol = r->protocol,
		.many_ports = r->many_ports,
		.verdict = r->verdict,
	};
	add_line(&line, out);
}

/* Returns whether the record must be judged, or judged again. If a record was judged as allowed and
 * has more drops now, a new policy may be dropping the connection. */
static bool is_outdated(const struct judgment *known, const struct flow_record *r)
{
	return !known->line ||
	       (strcmp(known->line, FLOW_QUERY_ALLOWED) == 0 && r->count != known->count);
}

/* Adds the flow record to the question for the agent, unless a valid judgment is cached. Returns
 * the record's key. */
static uint64_t look_up(struct judgments *j, const struct flow_record *r, struct question *q)
{
	_cleanup_(buffer_fini) struct buffer lines = {0};
	struct judgment *known;
	uint64_t key;

	add_record(r, &lines);
	key = hash_text(HASH_SEED, lines.text);
	known = MAP_GET(&j->known, struct judgment, &key);
	if (is_outdated(known, r)) {
		*known = (struct judgment){key, "", r->count};
		buffer_add_text(&q->lines, lines.text);
		q->keys[q->n++] = key;
	}
	return key;
}

/* ---- the answer ---- */

/* Sends the question to an agent, and caches the judgments. Returns NULL on success, or else the
 * reason for the failure. */
static const char *ask(struct session *s, struct judgments *j, const struct question *q)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	const struct agents_answer answer =
		agents_ask_any(s, &q->lines, 0, WORDS("cluster", "deniers"));
	const char *lines;
	size_t n_lines = 0;

	if (answer.failure)
		return answer.is_too_old ? "the agents are older than 0.5.0" : answer.failure;
	lines = buffer_text(&answer.call->out);
	for (const char *feed = lines; (feed = strchr(feed, '\n')); feed++)
		n_lines++;
	if (n_lines != q->n)
		return arena_printf(&s->a, "the agent on %s has not judged each record",
				    answer.node);
	for (size_t i = 0; i < q->n; i++)
		MAP_GET(&j->known, struct judgment, &q->keys[i])->line =
			arena_strdup(&j->a, buffer_next_line(&copy, &lines));
	return NULL;
}

static void set_judgment(struct flow_record *r, const struct judgment *known, struct arena *a)
{
	r->is_allowed_now = strcmp(known->line, FLOW_QUERY_ALLOWED) == 0;
	r->deniers = *known->line && !r->is_allowed_now ? arena_strdup(a, known->line) : NULL;
}

void judgments_apply(struct session *s, struct judgments *j, struct flow_history *h)
{
	uint64_t *keys = arena_array(&s->a, uint64_t, h->n_records);
	struct question q = {.keys = arena_array(&s->a, uint64_t, h->n_records)};
	const char *failure;

	if (j->failure || j->known.n > LIMIT_COMBINED_ENTRIES)
		judgments_fini(j);
	buffer_add_line(&q.lines, "@node all");
	for (size_t i = 0; i < h->n_records; i++) {
		if (can_have_deniers(&h->records[i]))
			keys[i] = look_up(j, &h->records[i], &q);
	}
	buffer_add_line(&q.lines, "@end");
	failure = q.n ? ask(s, j, &q) : NULL;
	j->failure = failure ? arena_strdup(&s->lasting, failure) : NULL;
	buffer_fini(&q.lines);
	for (size_t i = 0; i < h->n_records; i++) {
		if (can_have_deniers(&h->records[i]))
			set_judgment(&h->records[i], map_find(&j->known, &keys[i]), &s->a);
	}
}
