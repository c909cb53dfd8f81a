/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/doctor/report.h"

#include <string.h>

static const char *const titles[SEVERITY__COUNT] = {"RISK", "FAULT", "BROKEN"};

#define LABEL "  %-8s"

/* Writes each line behind the label, or below it. */
static void add_lines(struct text *t, const char *label, const char *lines)
{
	while (*lines) {
		size_t n = strcspn(lines, "\n");

		text_add(t, LABEL "%.*s\n", label, (int)n, lines);
		lines += n + (lines[n] == '\n');
		label = "";
	}
}

static void add_finding(struct text *t, const struct finding *f)
{
	const char *details;
	const int n = text_headline(f->cause, &details);

	text_add(t, "%s: %.*s  [%s]\n", f->hint ? "HINT" : titles[f->severity], n, f->cause, f->id);
	add_lines(t, "details", details);
	add_lines(t, "do", f->remedy);
	add_lines(t, "effect", f->effect);
	add_lines(t, "seen", f->proof);
}

void report(const struct findings *f, struct text *t)
{
	for (size_t i = 0; i < f->n; i++) {
		if (f->v[i].after)
			text_add(t, LABEL "%s  [%s]\n", "causes", f->v[i].cause, f->v[i].id);
		else
			add_finding(t, &f->v[i]);
	}
}
