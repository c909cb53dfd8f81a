/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/doctor/ask.h"

#include <stdio.h>
#include <string.h>

static bool is_unknown(const struct fact *f)
{
	return f->value[0] == '?' && f->value[1] == ' ';
}

void ask_miss(struct ask *a, const char *name, const char *why)
{
	char fact[FACT_NAME_SIZE + FACT_VALUE_SIZE + 4];

	snprintf(fact, sizeof(fact), "%s%s%s%s", name, why[0] ? " (" : "", why, why[0] ? ")" : "");
	if (!strstr(a->missing.buf, fact)) /* a check may read a fact twice */
		text_add(&a->missing, "%s%s", a->missing.len ? ", " : "", fact);
}

bool ask_fact(struct ask *a, const char *name, struct fact *ret)
{
	if (!facts_find(a->facts, name, ret)) {
		*ret = (struct fact){0};
		ask_miss(a, name, "");
		return false;
	}
	if (!is_unknown(ret))
		return true;
	ask_miss(a, name, ret->value + 2);
	return false;
}

bool ask_next(struct ask *a, const char **at, const char *prefix, struct fact *ret)
{
	struct fact end;

	if (!*at) {
		ask_fact(a, prefix, &end);
		*at = a->facts;
	}
	while (facts_next(at, prefix, ret)) {
		if (!is_unknown(ret))
			return true;
		ask_miss(a, ret->name, ret->value + 2);
	}
	return false;
}

uint64_t ask_number(struct ask *a, const char *name)
{
	struct fact f;

	return ask_fact(a, name, &f) ? text_number(f.value) : 0;
}

bool ask_network(struct ask *a, const char *word, char ret[FACT_VALUE_SIZE])
{
	const char *at = NULL;
	struct fact net;

	for (ret[0] = '\0'; !ret[0] && ask_next(a, &at, "network/", &net);)
		fact_after(&net, word, ret);
	return ret[0];
}

bool ask_uplink(struct ask *a, struct fact *ret)
{
	struct fact link;

	if (!ask_fact(a, "uplink", ret))
		return false;
	return strcmp(ret->value, "none") != 0 || facts_find(a->facts, "link/none", &link);
}

bool ask_is_our_link(struct ask *a, const char *link)
{
	const char *at = NULL;
	struct fact net;

	while (ask_next(a, &at, "network/", &net)) {
		if (fact_says(&net, "link", link) || fact_says(&net, "bridge", link))
			return true;
	}
	for (at = a->facts; facts_next(&at, "ptp/", &net);) {
		if (fact_says(&net, "dev", link))
			return true;
	}
	return false;
}

static bool leads_out(struct ask *a, const char *link)
{
	char name[FACT_NAME_SIZE];
	const char *at = a->facts;
	struct fact f;

	while (facts_next(&at, "peer/", &f)) {
		if (fact_says(&f, "by", link) || fact_says(&f, "to", link))
			return true;
	}
	for (at = a->facts; facts_next(&at, "network/", &f);) {
		if (fact_says(&f, "uplink", link))
			return true;
	}
	text_add(&TEXT(name), "default-route/%s", link);
	return !ask_fact(a, "uplink", &f) || strcmp(f.value, link) == 0 ||
	       facts_find(a->facts, name, &f);
}

bool ask_needs_link(struct ask *a, const char *link)
{
	const char *at = a->facts;
	struct fact f;

	while (facts_next(&at, "link/", &f)) {
		if (fact_says(&f, "on", link) && leads_out(a, f.name + strlen("link/")))
			return true;
	}
	return leads_out(a, link);
}

bool ask_runs(struct ask *a, const char *program)
{
	const char *name = FACT_NAME("process/%s", program);
	struct fact f;

	return facts_find(a->facts, name, &f) || (ask_fact(a, "process/", &f) && false);
}

bool ask_is(struct ask *a, const char *name, const char *value)
{
	struct fact f;

	if (!ask_fact(a, name, &f) || strcmp(f.value, value) != 0)
		return false;
	ask_prove(a, &f);
	return true;
}

void ask_prove(struct ask *a, const struct fact *f)
{
	text_add(&a->proof, "%s: %s\n", f->name, f->value);
}

void ask_fill_once(struct ask *a, const char *name, const char *value)
{
	if (!template_get(&a->values, name))
		ask_fill(a, name, value);
}

void ask_fill(struct ask *a, const char *name, const char *value)
{
	template_set(&a->values, name, value);
}

bool ask_has_room(const struct ask *a)
{
	const size_t longest_value = 64; /* an interface name in which each byte is escaped */

	for (size_t i = 0; i < a->values.n; i++) {
		if (strlen(a->values.v[i].value) + longest_value >= TEMPLATE_VALUE_SIZE)
			return false;
	}
	return true;
}

void ask_revert(struct ask *a, const struct ask *before)
{
	const struct text missing = a->missing;

	*a = *before;
	a->missing = missing;
	a->proof.buf[a->proof.len] = '\0';
}
