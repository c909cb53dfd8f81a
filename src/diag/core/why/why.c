/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/why.h"

#include <string.h>

const char *why_cause_id(enum why_cause cause)
{
#define X(name, id, ...) id,
	static const char *const ids[] = {"", WHY_CAUSES(X)};
#undef X

	return ids[cause];
}

struct hop *why_add_hop(struct why *w, struct hop hop)
{
	assert(w->n < WHY_HOPS_MAX);
	hop.text = hop.text ? hop.text : "";
	hop.remedy = hop.remedy ? hop.remedy : "";
	w->result = MAX(w->result, hop.result);
	w->hops[w->n] = hop;
	return &w->hops[w->n++];
}

bool why_is_unexplained(const struct why *w)
{
	for (const struct hop *h = w->hops; h < w->hops + w->n; h++) {
		if (h->unexplained)
			return true;
	}
	return false;
}

void why_format_fix(const struct hop *h, struct text *t)
{
	if (h->node && (h->remedy[0] || h->unexplained))
		text_add(t, "# on node %s:\n", h->node);
	if (h->remedy[0])
		text_add(t, "%s\n", h->remedy);
	if (h->next)
		text_add(t, "kubectl loden why %s\n", h->next);
	if (h->unexplained)
		text_add(t, "# Not known: %s\n", h->unexplained);
}

const struct hop *why_verdict(const struct why *w)
{
	const struct hop *found = NULL;

	for (const struct hop *h = w->hops; h < w->hops + w->n; h++) {
		if (h->result == w->result &&
		    (!found || w->result != HOP_ENDS || (found->open && !h->open)))
			found = h;
	}
	return found ? found : w->hops;
}

void why_join(const struct why *first, struct why *second, const char *reason, enum why_need need,
	      struct arena *a)
{
	struct hop h = *why_verdict(second);
	const bool harmless = second->result == HOP_OK || (h.refused && need != WHY_NEEDED);

	if (!harmless && need != WHY_USUAL) {
		second->caveat = reason;
		return;
	}
	*second = *first;
	if (h.refused && need == WHY_USUAL) /* a refusal shows that the way works */
		return;
	if (harmless) {
		why_add_hop(second, (struct hop){MIN(h.result, HOP_UNKNOWN), "second", h.text,
						 .cause = h.cause, .headline = h.headline});
		second->result = HOP_OK;
		return;
	}
	h.result = HOP_UNKNOWN;
	h.what = "second";
	h.text = arena_printf(a, "%s %s", reason, h.text);
	h.judged = true;
	h.refused = false;
	why_add_hop(second, h);
}

void why_add_proxy(struct why *w, const char *variable, const char *host, struct arena *a)
{
	why_add_hop(w, (struct hop){HOP_UNKNOWN, "proxy", .cause = CAUSE_HTTP_PROXY,
				    .remedy = "# add the networks of pods and Services, and "
					      ".svc,.cluster.local, to NO_PROXY",
				    .text = arena_printf(a,
							 "packets arrive. But the sender's spec "
							 "sets %s, and its NO_PROXY lacks %s, so "
							 "programs ask the proxy. Not known: "
							 "whether that gets there",
							 variable, host)});
}

void why_unmask(struct why *w, struct arena *a)
{
	for (struct hop *h = w->hops; w->masked && h < w->hops + w->n; h++) {
		if (h->cause != CAUSE_POLICY_DENIED)
			continue;
		h->text = arena_strdup(a, w->masked);
		h->remedy = "# mend the policies as below. On this way NAT changes the source, so "
			    "a rule for the sender alone is not enough";
	}
}

/* The cause first, for people who read one line. */
static void add_verdict(const struct why *w, struct text *t)
{
	static const char *const words[] = {
		[HOP_OK] = "ONE WAY",
		[HOP_UNKNOWN] = "NOT SURE",
		[HOP_ENDS] = "BROKEN",
	};
	const struct hop *h = why_verdict(w);
	const char *cause = w->result == HOP_OK ? w->one_way : h->text;

	static_assert(ARRAY_SIZE(words) == HOP__COUNT, "a word for each");
	if (w->caveat)
		text_add(t, "%s\n", w->caveat);
	if (w->result != HOP_OK && h->headline)
		text_add(t, "%s: %s [%s]\n", words[w->result], h->headline, why_cause_id(h->cause));
	else if (cause)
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
		char fix[4096] = "";

		why_format_fix(h, &TEXT(fix));
		text_add(t, "%-5s %-10s %s\n", labels[h->result], h->what, h->text);
		for (const char *line = fix; *line; line += strspn(line, "\n")) {
			size_t n = strcspn(line, "\n");

			text_add(t, "%5s %-10s %.*s\n", "", label, (int)n, line);
			line += n;
			label = "";
		}
	}
}
