/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/conntest/report.h"

#include <string.h>

#define LISTED_MAX 6 /* the most checks that the report lists under one cause */
#define INDENT	   10

static const char *const labels[CONNTEST__COUNT] = {"skipped", "ok", "UNKNOWN", "BROKEN"};
static const char *const families[IPV__COUNT + 1] = {"IPv4", "IPv6", ""};

/* Writes the row for one kind of check, and returns the first check of the next kind. */
static const struct conntest_check *add_row(const struct conntest_check *first,
					    const struct conntest_check *end, struct text *t)
{
	size_t n[IPV__COUNT + 1] = {0}, n_ok[IPV__COUNT + 1] = {0};
	enum conntest_result worst = CONNTEST_SKIPPED;
	const struct conntest_check *c;
	int gap = 26 - (int)strlen(first->title);

	for (c = first; c < end && strcmp(c->id, first->id) == 0; c++) {
		worst = MAX(worst, c->result);
		n[c->family] += c->result != CONNTEST_SKIPPED;
		n_ok[c->family] += c->result == CONNTEST_OK;
	}
	text_add(t, "%-*s%s", INDENT, labels[worst], first->title);
	for (int i = 0; i < IPV__COUNT; i++) {
		if (!n[i])
			continue;
		text_add(t, "%*s  %s %zu/%zu", gap, "", families[i], n_ok[i], n[i]);
		gap = 0;
	}
	text_add(t, "\n");
	return c;
}

static bool has_same_reason(const struct conntest_check *a, const struct conntest_check *b)
{
	if (a->result != b->result || !a->cause != !b->cause)
		return false;
	if (!a->cause)
		return strcmp(a->detail, b->detail) == 0;
	if (strcmp(a->cause->id, b->cause->id) != 0 || strcmp(a->cause->fix, b->cause->fix) != 0)
		return false;
	return strcmp(a->cause->headline, b->cause->headline) == 0;
}

static void add_headline(const struct conntest_check *c, struct text *t)
{
	const struct conntest_cause *cause = c->cause;

	text_add(t, "\n%s: ", labels[c->result]);
	if (!cause)
		text_add(t, "%s%s\n", c->detail,
			 c->result == CONNTEST_BROKEN ? ". The cause is unknown" : "");
	else if (*cause->id)
		text_add(t, "%s [%s]\n", cause->headline, cause->id);
	else
		text_add(t, "the cause is unknown: %s\n",
			 *cause->headline ? cause->headline : "`why` finds no fault on this path");
}

/* Writes the reason of the check at index `first`, and lists up to LISTED_MAX checks with that
 * reason, unless they were skipped. All checks with that reason are marked in `done`. */
static void add_reason(const struct conntest *test, size_t first, bool *done, struct text *t)
{
	const struct conntest_check *head = &test->checks[first];
	size_t n = 0;

	add_headline(head, t);
	for (size_t i = first; i < test->n_checks; i++) {
		const struct conntest_check *c = &test->checks[i];

		if (!has_same_reason(head, c))
			continue;
		done[i] = true;
		if (c->result == CONNTEST_SKIPPED || n++ >= LISTED_MAX)
			continue;
		text_add(t, "%-*s", INDENT, n == 1 ? "  checks" : "");
		if (c->family != IPV__COUNT)
			text_add(t, "%s, %s, from ", c->title, families[c->family]);
		text_add(t, "%s%s%s", c->from, *c->to ? " to " : "", c->to);
		text_add(t, "%s%s\n", c->cause ? ": " : "", c->cause ? c->detail : "");
	}
	if (n > LISTED_MAX)
		text_add(t, "%*sand %zu more\n", INDENT, "", n - LISTED_MAX);
	if (head->cause) {
		text_add_lines(t, INDENT, "  seen", head->cause->evidence);
		text_add_lines(t, INDENT, "  do", head->cause->fix);
	}
}

void conntest_report(const struct conntest *test, struct arena *a, struct text *t)
{
	const struct conntest_check *end = test->checks + test->n_checks;
	bool *done = arena_array(a, bool, test->n_checks);
	size_t n[CONNTEST__COUNT] = {0};

	if (test->n_usable > test->n_nodes)
		text_add(t, "Tested a sample of %zu of %zu nodes:", test->n_nodes, test->n_usable);
	else
		text_add(t, "Tested %zu node%s:", test->n_nodes, test->n_nodes == 1 ? "" : "s");
	for (size_t i = 0; i < test->n_nodes; i++)
		text_add(t, "%s %s", i ? "," : "", test->nodes[i]);
	text_add(t, "\n");
	for (const struct conntest_check *c = test->checks; c < end;)
		c = add_row(c, end, t);
	for (int result = CONNTEST__COUNT - 1; result >= 0; result--) {
		for (size_t i = 0; i < test->n_checks; i++) {
			if ((int)test->checks[i].result != result)
				continue;
			n[result]++;
			if (result != CONNTEST_OK && !done[i])
				add_reason(test, i, done, t);
		}
	}
	text_add(t, "\n%s: %zu checks passed, %zu failed, %zu unknown, %zu skipped\n",
		 test->result == CONNTEST_OK ? "OK" : labels[test->result], n[CONNTEST_OK],
		 n[CONNTEST_BROKEN], n[CONNTEST_UNKNOWN], n[CONNTEST_SKIPPED]);
}
