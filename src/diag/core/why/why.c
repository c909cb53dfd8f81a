/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/why.h"

#include <string.h>

#include "diag/core/why/walk.h"

static walk_fn *const tables[] = {walk_names,	  walk_address, walk_links,	walk_route,
				  walk_neighbour, walk_fdb,	walk_handshake, NULL};

/* Routes and neighbours of an address say nothing if NAT has given the packets another one. */
static walk_fn *const before_nat[] = {walk_names, walk_links, NULL};

static bool pass_all(struct walk *w, walk_fn *const hops[])
{
	while (*hops && (*hops)(w))
		hops++;
	return !*hops;
}

static bool walk_fast(struct walk *w)
{
	struct fact f;

	return !walk_fact(w, "connect/fast", &f) ||
	       walk_add(w, HOP_OK, "fast", "",
			"on this node the fast path carries %llu of their connections, with %llu "
			"packets so far. New ones, as the packets below, take the plain path",
			(unsigned long long)fact_number(&f, "flows"),
			(unsigned long long)fact_number(&f, "packets"));
}

/* The other node's tables, on the way back. */
static bool walk_far(struct walk *w)
{
	const struct hop *h;

	if (!w->far || !walk_has_loss(w) || walk_is_translated(w) || pass_all(w->far, tables) ||
	    (w->last.node == w && !walk_has_left(w)))
		return true;
	h = &w->far->ret->hops[w->far->ret->n - 1];
	return walk_end(w, h->what, walk_there(w, w->far, "node", h->remedy), "on node %s: %s",
			w->node, h->text);
}

/* The lines that begin with "far/", without that; NULL = there are none. */
static const char *far_facts(const char *facts, struct arena *a)
{
	struct text t = {arena_array(a, char, strlen(facts) + 1), strlen(facts) + 1};
	struct fact f;

	while (facts_next(&facts, "far/", &f))
		text_add(&t, "%s %s\n", f.name + strlen("far/"), f.value);
	return t.len ? t.buf : NULL;
}

/* A pod's packets get another source only after its own node has judged them. */
static struct why_packet behind_nat(const struct walk *w)
{
	struct why_packet p = {.port = (uint16_t)(w->diverted.node
							  ? fact_number(&w->diverted.fact, "port")
							  : walk_port(w))};

	ip_parse(w->source[0] && w->from_place == PLACE_NODE ? w->source : w->from, &p.from);
	ip_parse(w->to, &p.to);
	p.to = w->diverted.node ? w->ret->nat : p.to;
	return p;
}

void why(const char *facts, struct arena *a, struct why *ret)
{
	static walk_fn *const packets[] = {
		walk_owners,	 walk_sender,	walk_fast,	 walk_seen,
		walk_rules,	 walk_machines, walk_sent_on,	 walk_pattern,
		walk_compare,	 walk_far,	walk_pod_routes, walk_discovery,
		walk_unanswered, walk_lost,	walk_underlay,	 walk_overlay,
		walk_mtu,	 walk_size,	walk_tls,	 walk_inbound,
		walk_arrival,	 NULL};
	struct walk w = {.facts = facts, .a = a, .ret = ret};
	struct walk far = {.facts = far_facts(facts, a), .a = a, .ret = arena_new(a, struct why)};

	struct fact left;

	*ret = (struct why){0};
	walk_places(&w);
	/* It has missed probes that it has answered, so it did not watch at that time. */
	if (far.facts && (!walk_is_translated(&w) || strstr(far.facts, "\nseen/there/")) &&
	    !(walk_is(&far, "traced/nothing", "yes") && walk_answers(&w, "probe/overlay"))) {
		w.far = &far;
		walk_places(&far);
		if (walk_is_translated(&w) && far.own[0])
			text_copy(w.node, sizeof(w.node), far.own);
	}
	/* What could not be seen does not matter if packets arrive. */
	if (pass_all(&w, walk_is_translated(&w) ? before_nat : tables) && pass_all(&w, packets) &&
	    (walk_arrived(&w) || w.reached))
		ret->result = HOP_OK;
	ret->nat = fact_ip(&w.diverted.fact, "to");
	if (!ip_is_set(&ret->judged.to))
		ret->judged = behind_nat(&w);
	ip_parse(w.source, &ret->snat);
	ret->answered = walk_arrived(&w);
	ret->lossy = walk_has_loss(&w);
	ret->unchanged = ret->answered && !ret->lossy && !w.diverted.node &&
			 w.to_place == PLACE_ELSEWHERE &&
			 walk_fact(&w, FACT_NAME("seen/there/node/out/%s", w.dev), &left) &&
			 fact_says(&left, "to", w.to);
	ret->lacks_tcp = facts_find(facts, "probe/tcp", &left) && !fact_has(&left, "answer");
}

const char *why_cause_id(enum why_cause cause)
{
#define X(name, id) id,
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
		if (h->unexplained || strstr(h->remedy, WHY_UNEXPLAINED))
			return true;
	}
	return false;
}

void why_format_fix(const struct hop *h, struct text *t)
{
	if (h->node)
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
	const struct hop h = *why_verdict(second);
	const bool harmless = second->result == HOP_OK || (h.refused && need != WHY_NEEDED);
	struct walk w = {.a = a, .ret = second};

	if (!harmless && need != WHY_USUAL) {
		second->caveat = reason;
		return;
	}
	*second = *first;
	if (h.refused && need == WHY_USUAL) /* a refusal shows that the way works */
		return;
	if (harmless) {
		walk_add(&w, MIN(h.result, HOP_UNKNOWN), "second", "", "%s", h.text);
		second->result = HOP_OK;
		return;
	}
	walk_add(&w, HOP_UNKNOWN, "second", h.remedy, "%s %s", reason, h.text);
	second->hops[second->n - 1].judged = true;
}

void why_add_proxy(struct why *w, const char *variable, const char *host, struct arena *a)
{
	walk_add(&(struct walk){.a = a, .ret = w}, HOP_UNKNOWN, "proxy",
		 "# add the networks of pods and Services, and .svc,.cluster.local, to NO_PROXY",
		 "packets arrive. But the sender's spec sets %s, and its NO_PROXY lacks %s, so "
		 "programs ask the proxy. Not known: whether that gets there",
		 variable, host);
}

void why_unmask(struct why *w, struct arena *a)
{
	for (struct hop *h = w->hops; w->masked && h < w->hops + w->n; h++) {
		const char *at = strstr(h->text, w->masked);

		if (!at)
			continue;
		h->text = arena_printf(a, "%.*s%s", (int)(at - h->text), h->text,
				       at + strlen(w->masked));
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
