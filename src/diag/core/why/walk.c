/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/walk.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

bool walk_add(struct walk *w, enum hop_result result, const char *what, const char *remedy,
	      const char *fmt, ...)
{
	const bool asks = strstr(remedy, WHY_UNEXPLAINED) && !text_begins(remedy, "# on ");
	char text[1200];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	assert(w->ret->n < WHY_HOPS_MAX);
	w->ret->hops[w->ret->n++] = (struct hop){result, what, arena_strdup(w->a, text),
						 arena_strdup(w->a, remedy), asks ? "" : NULL};
	w->ret->result = MAX(w->ret->result, result);
	return result != HOP_ENDS;
}

const char *walk_shell(struct walk *w, const char *name)
{
	char whole[FACT_VALUE_SIZE];

	return arena_strdup(w->a, TEXT_SHELL(fact_unescape(name, strlen(name), whole)));
}

bool walk_is(const struct walk *w, const char *name, const char *value)
{
	struct fact f;

	return walk_fact(w, name, &f) && strcmp(f.value, value) == 0;
}

bool walk_fact(const struct walk *w, const char *name, struct fact *ret)
{
	if (facts_find(w->facts, name, ret) && !text_begins(ret->value, "? "))
		return true;
	*ret = (struct fact){0};
	return false;
}

const char *walk_after(const struct walk *w, const struct fact *f, const char *word)
{
	return arena_strdup(w->a, fact_after(f, word, (char[FACT_VALUE_SIZE]){""}));
}

const char *walk_get(const struct walk *w, const char *name, const char *word)
{
	struct fact f;

	return walk_fact(w, name, &f) ? walk_after(w, &f, word) : "";
}

bool walk_has(const struct walk *w, const char *name, const char *word)
{
	struct fact f;

	return walk_fact(w, name, &f) && (!word || fact_has(&f, word));
}

void walk_word(const struct fact *f, const char *word, char ret[WALK_WORD_SIZE])
{
	char value[FACT_VALUE_SIZE];

	if (!text_copy(ret, WALK_WORD_SIZE, fact_after(f, word, value)))
		ret[0] = '\0';
}

const char *walk_nth(const struct walk *w, const struct fact *f, unsigned n)
{
	const char *at = f->value;

	for (; n > 0; n--) {
		at += strcspn(at, " ");
		at += strspn(at, " ");
	}
	return WALK_TEXT(w, "%.*s", (int)strcspn(at, " "), at);
}

unsigned walk_mtu_of(const struct walk *w, const char *link)
{
	return (unsigned)text_number(walk_get(w, FACT_NAME("link/%s", link), "mtu"));
}

unsigned walk_mtu_there(const struct walk *w)
{
	const unsigned limit = (unsigned)text_number(walk_get(w, "route/to", "limit"));

	return limit ? MIN(limit, walk_mtu_of(w, w->dev)) : walk_mtu_of(w, w->dev);
}

const char *walk_where(struct walk *w, const struct walk *node, const char *place)
{
	if (strcmp(place, "node") != 0)
		return WALK_TEXT(w, "in the pod %s",
				 strcmp(place, "pod") == 0 ? w->from
				 : w->diverted.node && strcmp(w->diverted.place, "node") == 0
					 ? walk_after(w, &w->diverted.fact, "to")
					 : w->to);
	if (node != w && !w->node[0])
		return WALK_TEXT(w, "on the node with %s", w->to);
	return node == w ? "on this node" : WALK_TEXT(w, "on node %s", w->node);
}
