/* SPDX-License-Identifier: Apache-2.0 */
#include "model/health/condition_facts.h"

#include <string.h>

#include "model/health/facts.h"

#define LIST "agent/condition/"

static void write_one(const struct condition *c, size_t number, struct text *facts)
{
	char peer[IP_STRLEN + 8] = "", ip[IP_STRLEN];
	const char *line = c->remedy;

	if (ip_is_set(&c->peer))
		text_add(&TEXT(peer), " peer %s", ip_format(&c->peer, ip));
	facts_add(facts, FACT_NAME(LIST "%zu", number), "id %s name %s severity %s%s%s",
		  fault_status(c->fault)->id, fault_name(c->fault),
		  finding_severity_names[c->severity], c->unready ? " unready" : "", peer);
	facts_add(facts, FACT_NAME("agent/condition-text/%zu", number), "%s", c->text);
	for (size_t n, i = 1; *line; line += n + (line[n] == '\n'), i++) {
		n = strcspn(line, "\n");
		facts_add(facts, FACT_NAME("agent/condition-remedy/%zu/%zu", number, i), "%.*s",
			  (int)n, line);
	}
}

void condition_facts_write(const struct conditions *list, struct text *facts)
{
	size_t n = 0;

	for (const struct condition *c = list->first; c; c = c->next)
		write_one(c, ++n, facts);
	facts_end(facts, LIST, n, NULL);
}

static void read_one(const char *facts, const struct fact *head, struct conditions *ret)
{
	const char *number = head->name + strlen(LIST);
	struct condition c = {.unready = fact_has(head, "unready"), .peer = fact_ip(head, "peer")};
	char id[FACT_VALUE_SIZE], name[FACT_VALUE_SIZE];
	struct fact f;

	c.fault = fault_of_condition(fact_after(head, "id", id), fact_after(head, "name", name));
	for (enum severity s = 0; s < SEVERITY__COUNT; s++) {
		if (fact_says(head, "severity", finding_severity_names[s]))
			c.severity = s;
	}
	if (facts_find(facts, FACT_NAME("agent/condition-text/%s", number), &f))
		text_add(&TEXT(c.text), "%s", f.value);
	while (facts_next(&facts, FACT_NAME("agent/condition-remedy/%s/", number), &f))
		/* A line of advice already begins with "# ". */
		condition_command(&c, "%s", f.value);
	conditions_put(ret, &c);
}

bool condition_facts_read(const char *facts, struct conditions *ret)
{
	struct fact head;

	if (!facts_find(facts, LIST, &head))
		return false;
	for (const char *at = facts; facts_next(&at, LIST, &head);)
		read_one(facts, &head, ret);
	return true;
}
