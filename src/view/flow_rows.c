/* SPDX-License-Identifier: Apache-2.0 */
#include "view/flow_rows.h"

#include <string.h>

#include "base/text.h"
#include "diag/model/record.h"
#include "model/flows/flow_history.h"
#include "view/table.h"
#include "wire/lines_json.h"

#define NO_POLICIES "-"

static const char *const verdict_names[FLOW_ROW__COUNT] = {
	[FLOW_ROW_UNKNOWN] = "unknown", [FLOW_ROW_OPEN] = "open",
	[FLOW_ROW_ALLOWED] = "allowed", [FLOW_ROW_WOULD_DROP] = "WOULD-DROP",
	[FLOW_ROW_DENIED] = "DENIED",	[FLOW_ROW_ENDED] = "ENDED",
};

enum flow_row_verdict flow_rows_verdict(const struct flow_row *row, bool is_denied,
					bool is_enforced)
{
	if (row->audited || (is_denied && !is_enforced))
		return FLOW_ROW_WOULD_DROP;
	if (is_denied)
		return row->ended ? FLOW_ROW_ENDED : FLOW_ROW_DENIED;
	return *row->policies ? FLOW_ROW_ALLOWED : FLOW_ROW_OPEN;
}

int flow_rows_order(const struct flow_row *a, const struct flow_row *b)
{
	return strcmp(verdict_names[a->verdict], verdict_names[b->verdict]);
}

static bool is_allowed(const struct flow_row *row)
{
	return row->verdict == FLOW_ROW_OPEN || row->verdict == FLOW_ROW_ALLOWED;
}

static const char *shown_policies(const struct flow_row *row)
{
	return *row->policies ? row->policies : NO_POLICIES;
}

/* Returns whether this flow history row was evaluated against the current policies. */
static bool is_judged(const struct flow_row *row)
{
	return *row->policies || row->is_allowed_now;
}

/* ---- tables ---- */

enum {
	FROM,
	TO,
	PORT,
	COUNT,
	VERDICT,
	FIRST,
	LAST,
	POLICIES
};

struct listed_rows {
	const struct flow_row *v;
	uint32_t now_s; /* the current time; 0 = the rows are not from the flow history */
};

/* Writes an age as kubectl does. */
static const char *age(uint32_t now_s, uint32_t at_s, struct arena *a)
{
	const unsigned s = now_s - MIN(at_s, now_s);

	if (s < 120)
		return arena_printf(a, "%us", s);
	if (s < 2 * 3600)
		return arena_printf(a, "%um", s / 60);
	if (s < 2 * 86400)
		return arena_printf(a, "%uh", s / 3600);
	return arena_printf(a, "%ud", s / 86400);
}

static void set_cells(const void *arg, size_t i, struct arena *a, const char *ret[])
{
	const struct listed_rows *rows = arg;
	const struct flow_row *row = &rows->v[i];

	ret[FROM] = row->from;
	ret[TO] = row->to;
	ret[PORT] = row->port;
	ret[COUNT] = arena_printf(a, "%llu", (unsigned long long)row->count);
	ret[VERDICT] = verdict_names[row->verdict];
	ret[POLICIES] = shown_policies(row);
	if (row->n_fast)
		ret[POLICIES] = arena_printf(a, "%s (%llu cached)", ret[POLICIES],
					     (unsigned long long)row->n_fast);
	if (rows->now_s) {
		if (is_allowed(row) && !row->answered)
			ret[VERDICT] = "no-answer";
		if (row->is_allowed_now)
			ret[POLICIES] = "allowed now";
		ret[FIRST] = age(rows->now_s, row->first_s, a);
		ret[LAST] = age(rows->now_s, row->last_s, a);
	}
}

void flow_rows_print(const struct flow_row *rows, size_t n, struct buffer *out)
{
	const struct table t = {
		.columns = {[FROM] = {"FROM"},
			    [TO] = {"TO"},
			    [PORT] = {"PORT", .min_width = 9},
			    [COUNT] = {"COUNT", .is_number = true},
			    [VERDICT] = {"VERDICT", .min_width = 10},
			    [POLICIES] = {"POLICIES"}},
		.cells = set_cells,
		.arg = &(struct listed_rows){rows},
		.n_rows = n,
	};

	table_print(&t, out);
}

void flow_rows_print_recorded(const struct flow_row *rows, size_t n, uint32_t now_s,
			      bool with_policies, struct buffer *out)
{
	const struct table t = {
		.columns = {[FROM] = {"FROM"},
			    [TO] = {"TO"},
			    [PORT] = {"PORT", .min_width = 10},
			    [COUNT] = {"COUNT", .min_width = 7, .is_number = true},
			    [VERDICT] = {"VERDICT", .min_width = 10},
			    [FIRST] = {"FIRST", .is_number = true},
			    [LAST] = {"LAST", .min_width = 5, .is_number = true},
			    [POLICIES] = {with_policies ? "POLICIES" : NULL}},
		.cells = set_cells,
		.arg = &(struct listed_rows){rows, now_s},
		.n_rows = n,
	};

	table_print(&t, out);
}

/* ---- JSON ---- */

static json_t *common_json(const struct flow_row *row)
{
	return json_pack("{s:o, s:o, s:o, s:I}", "from", lines_json_string(row->from), "to",
			 lines_json_string(row->to), "port", lines_json_string(row->port),
			 "connections", (json_int_t)(row->count & INT64_MAX));
}

json_t *flow_rows_json(const struct flow_row *row)
{
	json_t *o = common_json(row);

	json_object_update_new(o, json_pack("{s:b, s:b, s:o, s:I, s:b}", "allowed", is_allowed(row),
					    "ended", row->ended, "policies",
					    lines_json_string(row->policies), "fast",
					    (json_int_t)row->n_fast, "audited", row->audited));
	return o;
}

json_t *flow_rows_json_merged(const struct flow_row *row)
{
	json_t *o = common_json(row);

	json_object_update_new(o, json_pack("{s:b, s:b, s:s, s:o}", "allowed", is_allowed(row),
					    "ended", row->verdict == FLOW_ROW_ENDED, "verdict",
					    verdict_names[row->verdict], "policies",
					    lines_json_string(row->policies)));
	return o;
}

json_t *flow_rows_json_recorded(const struct flow_row *row)
{
	static const enum flow_verdict verdicts[FLOW_ROW__COUNT] = {
		[FLOW_ROW_WOULD_DROP] = FLOW_WOULD_DROP, [FLOW_ROW_DENIED] = FLOW_DROPPED};

	json_t *o = common_json(row);

	json_object_update_new(o, json_pack("{s:s, s:b, s:b, s:s, s:s}", "verdict",
					    flow_verdict_names[verdicts[row->verdict]], "answered",
					    row->answered, "from_own_node", row->from_own_node,
					    "first_seen", TEXT_TIME(row->first_s), "last_seen",
					    TEXT_TIME(row->last_s)));
	if (is_judged(row))
		json_object_update_new(o, json_pack("{s:o, s:b}", "policies",
						    lines_json_string(row->policies), "allowed_now",
						    row->is_allowed_now));
	return o;
}

struct flow_row flow_rows_from_json(const json_t *o, bool is_enforced)
{
	const bool is_denied = !json_is_true(json_object_get(o, "allowed"));
	struct flow_row row = {
		.from = lines_json_text(o, "from"),
		.to = lines_json_text(o, "to"),
		.port = lines_json_text(o, "port"),
		.policies = lines_json_text(o, "policies"),
		.count = lines_json_count(o, "connections"),
		.n_fast = lines_json_count(o, "fast"),
		.ended = json_is_true(json_object_get(o, "ended")),
		.audited = json_is_true(json_object_get(o, "audited")),
	};

	row.verdict = flow_rows_verdict(&row, is_denied, is_enforced);
	return row;
}

/* ---- tags ---- */

void flow_rows_tag(const struct flow_row *row, struct buffer *out)
{
	buffer_printf(out, "@flow %s %s %s %llu %s %s\n", row->from, row->to, row->port,
		      (unsigned long long)row->count, verdict_names[row->verdict],
		      shown_policies(row));
	if (row->n_fast)
		buffer_printf(out, "@fast %llu\n", (unsigned long long)row->n_fast);
}

struct flow_row flow_rows_from_tag(char *value)
{
	struct flow_row row = {0};
	const char *verdict;

	row.from = text_take_word(&value);
	row.to = text_take_word(&value);
	row.port = text_take_word(&value);
	row.count = text_number(text_take_word(&value));
	verdict = text_take_word(&value);
	row.verdict = record_enum(verdict, strlen(verdict), verdict_names, FLOW_ROW__COUNT);
	row.policies = strcmp(value, NO_POLICIES) == 0 ? "" : value;
	return row;
}
