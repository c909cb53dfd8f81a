/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/status/status_facts.h"

#include "model/health/condition_facts.h"
#include "model/health/facts.h"

static void add_line(struct text *facts, const char *name, const struct condition *c)
{
	char line[FACT_VALUE_SIZE] = "none";

	if (c)
		condition_describe(c, &TEXT(line));
	facts_add(facts, name, "%s", line);
}

/* Adds the conditions again, as lines without ids. `loden why` quotes these lines. `loden doctor`
 * of 0.3.0 and earlier reads the conditions only from these lines. */
static void add_lines(const struct status *s, struct text *facts)
{
	const struct condition *problem = NULL, *flaw = NULL;
	size_t n = 0;

	for (const struct condition *c = s->conditions.first; c; c = c->next) {
		if (c->fault == FAULT_CONFIGURATION_REFUSED)
			add_line(facts, "agent/bad-configuration", c);
		else if (c->fault == FAULT_CHANGE_STUCK)
			add_line(facts, "agent/change/stuck", c);
		else if (c == status_problem(s) && c->unready)
			problem = c;
		else if (c == status_problem(s) && fault_status(c->fault)->primary)
			flaw = c;
		else
			add_line(facts, FACT_NAME("agent/note/%zu", ++n), c);
	}
	facts_end(facts, "agent/note/", n, NULL);
	add_line(facts, "agent/problem", problem);
	add_line(facts, "agent/flaw", flaw);
}

void status_facts(const struct status *s, struct text *facts)
{
	facts_add(facts, "agent/version", "%s", LODEN_VERSION);
	if (s->change.from[0])
		facts_add(facts, "agent/change/from", "%s", s->change.from);
	condition_facts_write(&s->conditions, facts);
	add_lines(s, facts);
}
