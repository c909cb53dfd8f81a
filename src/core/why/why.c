/* SPDX-License-Identifier: Apache-2.0 */
#include "core/why/why.h"

#include <string.h>

#include "core/why/walk.h"

void why(const char *facts, struct arena *a, struct why *ret)
{
	static bool (*const hops[])(struct walk *w) = {
		walk_address,	walk_links,    walk_route, walk_neighbour, walk_fdb,
		walk_handshake, walk_firewall, walk_mtu,   walk_back,	   walk_underlay,
		walk_overlay,	walk_size,     walk_tls,   walk_arrival,
	};
	struct walk w = {.facts = facts, .a = a, .ret = ret};
	size_t i = 0;

	*ret = (struct why){0};
	walk_places(&w);
	while (i < ARRAY_SIZE(hops) && hops[i](&w))
		i++;
	/* What could not be read does not matter if packets arrive. */
	if (ret->result == HOP_UNKNOWN && i == ARRAY_SIZE(hops) && walk_arrived(&w))
		ret->result = HOP_OK;
}

/* The cause first, for people who read one line. */
static void add_verdict(const struct why *w, struct text *t)
{
	static const char *const words[] = {
		[HOP_OK] = "ONE WAY",
		[HOP_UNKNOWN] = "NOT SURE",
		[HOP_ENDS] = "BROKEN",
	};
	const char *cause = w->one_way;

	static_assert(ARRAY_SIZE(words) == HOP__COUNT, "a word for each");
	for (size_t i = 0; i < w->n && w->result != HOP_OK; i++) {
		cause = w->hops[i].text;
		if (w->hops[i].result == w->result)
			break;
	}
	if (cause)
		text_add(t, "%s: %s\n", words[w->result], cause);
}

void why_report(const struct why *w, struct text *t)
{
	static const char *const labels[] = {
		[HOP_OK] = "ok",
		[HOP_UNKNOWN] = "?",
		[HOP_ENDS] = "ENDS",
	};
	static_assert(ARRAY_SIZE(labels) == HOP__COUNT, "a label for each");

	add_verdict(w, t);
	text_add(t, "%s\n", w->head);
	for (size_t i = 0; i < w->n; i++) {
		const struct hop *h = &w->hops[i];
		const char *label = "do";

		text_add(t, "%-5s %-10s %s\n", labels[h->result], h->what, h->text);
		for (const char *line = h->remedy; *line; line += strspn(line, "\n")) {
			size_t n = strcspn(line, "\n");

			text_add(t, "%5s %-10s %.*s\n", "", label, (int)n, line);
			line += n;
			label = "";
		}
	}
}
