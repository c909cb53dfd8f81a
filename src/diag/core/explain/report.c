/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "diag/core/doctor/doctor.h"
#include "diag/core/explain/explain.h"
#include "diag/core/netpol/mistake_kinds.h"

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

const char *explain_id(const char *paste, struct arena *a)
{
	for (size_t g = 0; g < CHECK_GROUPS; g++) {
		for (size_t i = 0; i < doctor_groups[g]->n; i++) {
			if (has_id(paste, doctor_groups[g]->checks[i].id, a))
				return doctor_groups[g]->checks[i].id;
		}
	}
	for (enum mistake m = 0; m < MISTAKE__COUNT; m++) {
		if (has_id(paste, mistake_kinds[m].id, a))
			return mistake_kinds[m].id;
	}
	return NULL;
}

static void add_mistake(struct text *t, const struct mistake_kind *m, struct arena *a)
{
	text_add(t, LABEL "%s.\n", "means", m->cause);
	text_add(t, LABEL "%c%s.\n", "effect", m->effect[0] - 'a' + 'A', m->effect + 1);
	add_commands(t, arena_printf(a, "# %s\nloden doctor", m->fix), "");
}

void explain_check(const char *id, struct text *t, struct arena *a)
{
	const struct check *c = doctor_check(id);

	text_add(t, "%s\n", id);
	if (c) {
		const char *remedy = doctor_remedy(c, a);

		add_check(t, c, a);
		add_commands(t, remedy[0] ? remedy : "loden doctor", "");
	}
	for (enum mistake m = 0; m < MISTAKE__COUNT; m++) {
		if (strcmp(mistake_kinds[m].id, id) == 0)
			add_mistake(t, &mistake_kinds[m], a);
	}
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
