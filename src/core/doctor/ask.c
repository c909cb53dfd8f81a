/* SPDX-License-Identifier: Apache-2.0 */
#include "core/doctor/ask.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool is_unknown(const struct fact *f)
{
	return f->value[0] == '?' && f->value[1] == ' ';
}

static void miss(struct ask *a, const char *name, const char *why)
{
	char fact[FACT_NAME_SIZE + FACT_VALUE_SIZE + 4];

	snprintf(fact, sizeof(fact), "%s%s%s%s", name, why[0] ? " (" : "", why, why[0] ? ")" : "");
	if (!strstr(a->missing.buf, fact)) /* a check may ask again */
		text_add(&a->missing, "%s%s", a->missing.len ? ", " : "", fact);
}

bool ask_fact(struct ask *a, const char *name, struct fact *ret)
{
	if (!facts_find(a->facts, name, ret)) {
		*ret = (struct fact){0};
		miss(a, name, "");
		return false;
	}
	if (!is_unknown(ret))
		return true;
	miss(a, name, ret->value + 2);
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
		miss(a, ret->name, ret->value + 2);
	}
	return false;
}

uint64_t ask_number(struct ask *a, const char *name)
{
	struct fact f;
	uint64_t n = 0;

	if (!ask_fact(a, name, &f))
		return 0;
	for (const char *c = f.value; *c >= '0' && *c <= '9'; c++)
		n = n * 10 + (uint64_t)(*c - '0');
	return n;
}

bool ask_network(struct ask *a, const char *word, char ret[FACT_VALUE_SIZE])
{
	const char *at = NULL;
	struct fact net;

	for (ret[0] = '\0'; !ret[0] && ask_next(a, &at, "network/", &net);)
		fact_after(&net, word, ret);
	return ret[0];
}

bool ask_is_our_link(struct ask *a, const char *link)
{
	const char *at = NULL;
	struct fact net;

	while (ask_next(a, &at, "network/", &net)) {
		if (fact_says(&net, "link", link) || fact_says(&net, "bridge", link))
			return true;
	}
	return false;
}

bool ask_runs(struct ask *a, const char *program)
{
	char name[FACT_NAME_SIZE];
	struct fact f;

	snprintf(name, sizeof(name), "process/%s", program);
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

void ask_word(struct ask *a, const char *name, const char *value)
{
	struct text t;
	size_t i = 0;

	while (i < a->n_words && strcmp(a->words[i].name, name) != 0)
		i++;
	assert(i < ASK_WORDS);
	t = TEXT(a->words[i].value);
	t.len = i < a->n_words ? strlen(a->words[i].value) : 0;
	/* Half a name in a command would be another name. */
	if (t.len + 1 + strlen(value) >= t.size_bytes)
		return;
	text_add(&t, "%s%s", t.len ? "\n" : "", value);
	a->words[i].name = name;
	a->n_words = MAX(a->n_words, i + 1);
}
