/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "diag/core/doctor/doctor.h"
#include "diag/core/explain/explain.h"
#include "diag/core/explain/faults.h"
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

static void add_check(struct text *t, const struct check *c, struct arena *a)
{
	text_add(t, LABEL "%s\n", "means", arena_printf(a, "%s.", doctor_words(c->cause, a)));
	text_add(t, LABEL "%s\n", "effect", arena_printf(a, "%s.", doctor_words(c->effect, a)));
}

/* `id` alone, or in brackets anywhere. */
static bool has_id(const char *paste, const char *id, struct arena *a)
{
	static const char blanks[] = " \t\n";
	const char *alone = paste + strspn(paste, blanks);
	const size_t n = strlen(id);

	if (strncmp(alone, id, n) == 0 && !alone[n + strspn(alone + n, blanks)])
		return true;
	return strstr(paste, arena_printf(a, "[%s]", id)) != NULL;
}

static bool is_listed(const char *ids, const char *id, struct arena *a)
{
	return strstr(arena_printf(a, " %s ", ids), arena_printf(a, " %s ", id)) != NULL;
}

/* Writes a line with the `ids` other than `own`, and the commands that report them. */
static void add_ids(struct text *t, const char *label, const char *ids, const char *own,
		    const struct ids_entry *all, struct arena *a)
{
	const char *line = "";

	for (const struct ids_entry *e = all; e; e = e->next) {
		if (strcmp(e->id, own) != 0 && is_listed(ids, e->id, a))
			line = arena_printf(a, "%s%s%s (%s)", line, line[0] ? ", " : "", e->id,
					    e->command);
	}
	if (line[0])
		text_add(t, LABEL "%s\n", label, line);
}

static void add_entry(struct text *t, const struct ids_entry *e, const struct ids_entry *all)
{
	_cleanup_(arena_fini) struct arena a = {0};

	text_add(t, "%s (%s)\n" LABEL "%s\n", e->id, e->command, "means", e->means);
	if (e->effect)
		text_add(t, LABEL "%s\n", "effect", e->effect);
	for (const struct faults_row *f = faults_rows; f < faults_rows + faults_n_rows; f++) {
		if (is_listed(f->same, e->id, &a)) {
			add_ids(t, "same", f->same, e->id, all, &a);
			add_ids(t, "covers", f->cases, e->id, all, &a);
		} else if (is_listed(f->cases, e->id, &a)) {
			add_ids(t, "within", f->same, e->id, all, &a);
		}
	}
	add_commands(t, e->steps, "");
}

bool explain_ids(const char *paste, struct buffer *out, struct arena *a)
{
	const struct ids_entry *all = ids_all(a);
	char buf[EXPLAIN_REPORT_SIZE];
	bool found = false;

	for (const struct ids_entry *e = all; e; e = e->next) {
		if (!has_id(paste, e->id, a))
			continue;
		add_entry(&TEXT(buf), e, all);
		buffer_printf(out, "%s%s", found ? "\n" : "", buf);
		found = true;
	}
	return found;
}

void explain_report(const struct explain_found *f, struct text *t, struct arena *a)
{
	const struct explain_row *row = f->row;
	const struct check *c = row->check ? doctor_check(row->check) : NULL;

	text_add(t, "\"%s\"\n", f->text);
	if (f->n > 1)
		text_add(t, LABEL "%s\n", "seen",
			 arena_printf(a, "in %zu lines, first in: %s", f->n, f->line));
	else if (f->n)
		text_add(t, LABEL "%s\n", "seen", f->line);
	if (c)
		add_check(t, c, a);
	if (row->means)
		text_add(t, LABEL "%s\n", c ? "" : "means", row->means);
	if (row->causes)
		add_causes(t, row->causes, &f->target, a);
	if (row->next || c)
		add_commands(t, row->next ? row->next : doctor_remedy(c, a), f->target.word);
}
