/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "diag/core/explain/explain.h"
#include "diag/core/explain/ids.h"

#define LABEL "  %-8s"

#define ONLY_IPV6 "{IPv6}"
#define TARGET	  "{target}"

static const char *next_line(const char *lines)
{
	const char *end = strchr(lines, '\n');

	return end ? end + 1 : NULL;
}

static void add_causes(struct text *t, const char *lines, const struct target *to, struct arena *a)
{
	const char *label = strchr(lines, '\n') ? "causes" : "cause";

	for (; lines; lines = next_line(lines)) {
		const char *cause = lines + (text_begins(lines, ONLY_IPV6) ? strlen(ONLY_IPV6) : 0);

		if (cause != lines && ip_is_set(&to->ip) && ip_is_v4(&to->ip))
			continue;
		text_add(t, LABEL "%s\n", label,
			 arena_printf(a, "- %.*s", (int)strcspn(cause, "\n"), cause));
		label = "";
	}
}

static void add_commands(struct text *t, const char *lines, const char *target)
{
	const char *label = "do";

	for (; lines && *lines; lines = next_line(lines)) {
		const size_t n = strcspn(lines, "\n");
		const char *place = memmem(lines, n, TARGET, strlen(TARGET));

		if (place && !target[0])
			continue;
		text_add(t, LABEL "%.*s%s\n", label, (int)(place ? (size_t)(place - lines) : n),
			 lines, place ? target : "");
		label = "";
	}
}

static void add_meaning(struct text *t, enum fault f, struct arena *a)
{
	text_add(t, LABEL "%s\n", "means", ids_sentence(f, fault_means(f), a));
	if (fault_effect(f))
		text_add(t, LABEL "%s\n", "effect", ids_sentence(f, fault_effect(f), a));
}

/* Returns whether `paste` is only the id, or has the id in brackets. */
static bool has_id(const char *paste, const char *id, struct arena *a)
{
	static const char blanks[] = " \t\n";
	const char *alone = paste + strspn(paste, blanks);
	const size_t n = strlen(id);

	if (strncmp(alone, id, n) == 0 && !alone[n + strspn(alone + n, blanks)])
		return true;
	return strstr(paste, arena_printf(a, "[%s]", id)) != NULL;
}

/* Returns whether `f` is `fault` itself, or a catalogue row that adds another id to `fault`. */
static bool is_row_of(enum fault f, enum fault fault)
{
	return fault_name(f) == fault_name(fault);
}

/* Returns whether `paste` has one of the fault's ids. */
static bool names_fault(const char *paste, enum fault fault, struct arena *a)
{
	for (enum fault f = FAULT_NONE + 1; f < FAULT__COUNT; f++) {
		for (enum ids_command c = 0; c < IDS__COUNT && is_row_of(f, fault); c++) {
			if (ids_of(f, c) && has_id(paste, ids_of(f, c), a))
				return true;
		}
	}
	return false;
}

static void add_ids(struct text *t, enum fault fault)
{
	const char *separator = "";

	text_add(t, LABEL, "ids");
	for (enum ids_command c = 0; c < IDS__COUNT; c++) {
		for (enum fault f = FAULT_NONE + 1; f < FAULT__COUNT; f++) {
			if (!is_row_of(f, fault) || !ids_of(f, c))
				continue;
			text_add(t, "%s%s (%s)", separator, ids_of(f, c), ids_commands[c]);
			separator = ", ";
		}
	}
	text_add(t, "\n");
}

static bool is_within(enum fault fault, enum fault other)
{
	return fault_rows[fault].within == other;
}

static bool covers(enum fault fault, enum fault other)
{
	return is_within(other, fault);
}

static bool causes(enum fault fault, enum fault other)
{
	const bool is_catch_all =
		other == FAULT_AGENT_NOT_READY || other == FAULT_AGENT_PARTLY_READY;

	return fault_explains(fault, other) && !fault_is(fault, other) && !is_catch_all;
}

/* Writes a line with `label` and the names of the faults for which `is_related` is true. Writes
 * nothing if no fault is related. */
static void add_related(struct text *t, const char *label, enum fault fault,
			bool (*is_related)(enum fault fault, enum fault other))
{
	size_t n = 0;

	for (enum fault f = FAULT_NONE + 1; f < FAULT__COUNT; f++) {
		if (!fault_rows[f].name || !is_related(fault, f))
			continue;
		if (n++)
			text_add(t, ", %s", fault_name(f));
		else
			text_add(t, LABEL "%s", label, fault_name(f));
	}
	text_add(t, "%s", n ? "\n" : "");
}

static void add_fault(struct text *t, enum fault f, struct arena *a)
{
	text_add(t, "%s\n", fault_name(f));
	add_meaning(t, f, a);
	add_commands(t, ids_fix(f, a), "");
	add_ids(t, f);
	add_related(t, "causes", f, causes);
	add_related(t, "covers", f, covers);
	add_related(t, "within", f, is_within);
}

bool explain_ids(const char *paste, struct buffer *out, struct arena *a)
{
	char buf[EXPLAIN_REPORT_SIZE];
	bool found = false;

	/* First explain the faults whose name is in `paste`, and then the faults that only have a
	 * matching id. */
	for (int by_name = 1; by_name >= 0; by_name--) {
		for (enum fault f = FAULT_NONE + 1; f < FAULT__COUNT; f++) {
			if (!fault_rows[f].name || has_id(paste, fault_name(f), a) != by_name ||
			    !names_fault(paste, f, a))
				continue;
			add_fault(&TEXT(buf), f, a);
			buffer_printf(out, "%s%s", found ? "\n" : "", buf);
			found = true;
		}
	}
	return found;
}

void explain_report(const struct explain_found *f, struct text *t, struct arena *a)
{
	const struct explain_row *row = f->row;

	text_add(t, "\"%s\"\n", f->text);
	if (f->n > 1)
		text_add(t, LABEL "%s\n", "seen",
			 arena_printf(a, "in %zu lines, first in: %s", f->n, f->line));
	else if (f->n)
		text_add(t, LABEL "%s\n", "seen", f->line);
	if (row->fault)
		text_add(t, LABEL "%s\n", "fault", fault_name(row->fault));
	if (row->means)
		text_add(t, LABEL "%s\n", "means", row->means);
	else
		add_meaning(t, row->fault, a);
	if (row->causes)
		add_causes(t, row->causes, &f->target, a);
	if (row->next || row->fault)
		add_commands(t, row->next ?: ids_fix(row->fault, a), f->target.word);
}
