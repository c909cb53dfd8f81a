/* SPDX-License-Identifier: Apache-2.0 */
/* Where the packets and their answers were seen. The story follows one of them: the first that got
 * no answer. */
#include <string.h>

#include "diag/core/why/walk.h"

/* In the order of a packet. One that a place sends to itself comes in after it went out. */
static const char *const points[] = {
	"wrapped-in",
	"wrapped-prerouting",
	"wrapped-prerouting-end",
	"wrapped-input",
	"wrapped-input-end",
	"wrapped-forward",
	"wrapped-forward-end",
	"in",
	"prerouting",
	"prerouting-end",
	"forward",
	"forward-end",
	"input",
	"input-end",
	"output",
	"output-end",
	"postrouting",
	"postrouting-end",
	"out",
	"wrapped-output",
	"wrapped-output-end",
	"wrapped-postrouting",
	"wrapped-postrouting-end",
	"wrapped-out",
};
#define POINT_OUTPUT 14

static uint32_t bits_of(const struct fact *f, const char *key)
{
	char word[FACT_VALUE_SIZE];
	uint32_t bits = 0;

	for (const char *at = fact_after(f, key, word); text_hex_digit(*at) >= 0; at++)
		bits = bits << 4 | (uint32_t)text_hex_digit(*at);
	return bits;
}

static uint32_t which(const struct fact *f)
{
	return bits_of(f, "which");
}

bool walk_is_followed(const struct walk *w, const struct fact *f)
{
	return fact_has(f, "which") ? which(f) >> w->followed & 1
				    : w->n_lost == w->n_sent && !w->later;
}

bool walk_is_of_all_lost(const struct walk *w, const struct fact *f)
{
	return (which(f) & w->lost) == w->lost;
}

enum pair_verdict walk_pair(const struct walk *w, unsigned number)
{
	const uint32_t pair = PROBE_PAIR(number);
	struct fact f;

	walk_fact(w, "probe/pairs", &f);
	if (which(&f) & pair)
		return PAIR_PASSES;
	if ((bits_of(&f, "sent") & pair) != pair)
		return PAIR_UNKNOWN;
	return bits_of(&f, "reset") & pair ? PAIR_RESET : PAIR_LOST;
}

bool walk_has_seen(const struct walk *w, const char *list, const char *begin, unsigned number)
{
	struct fact f;

	for (int far = 0; far < 2; far++) {
		for (const char *at = w->facts;
		     facts_next(&at, FACT_NAME("%s%s", far ? "far/" : "", list), &f);) {
			if (text_begins(f.value, begin) && which(&f) >> number & 1)
				return true;
		}
	}
	return false;
}

/* A reset may also come from a kernel that keeps nothing of a SYN (SYN cookies). For TCP, large
 * pings matter only on the way back, which no segment can try. */
static bool is_lost(const struct walk *w, unsigned number)
{
	const enum pair_verdict verdict = walk_pair(w, number);

	if (number != PROBE_PING_FULL)
		return verdict == PAIR_RESET
			       ? walk_has_seen(w, "met/there/", "drops", number)
			       : verdict == PAIR_LOST && !strstr(w->facts, "synproxy") &&
					 !strstr(w->facts, "SYNPROXY");
	return verdict == PAIR_LOST && walk_pair(w, PROBE_PING_SMALL) == PAIR_PASSES &&
	       (!walk_port(w) || walk_has_seen(w, "seen/back/", "", number));
}

static void count_pairs(struct walk *w)
{
	unsigned number = PROBE_LATER;
	struct fact f;

	while (number < PROBE_PING_SMALL && !is_lost(w, number))
		number += 2;
	if (number == PROBE_PING_SMALL || !walk_takes_path(w))
		return;
	walk_fact(w, "probe/pairs", &f);
	w->later = true;
	w->n_sent = w->n_lost = 2;
	w->followed = number;
	w->lost = PROBE_PAIR(number);
	if (number != PROBE_LATER)
		w->large_bytes =
			(unsigned)fact_number(&f, number == PROBE_PING_FULL ? "ping" : "segment");
}

static bool is_dropped(const struct walk *w)
{
	struct fact f;

	for (const char *at = w->facts; facts_next(&at, "met/", &f);) {
		if (text_begins(f.value, "drops") && !fact_number(&f, "probe") &&
		    which(&f) & w->lost && !text_begins(f.name, "met/reaction/"))
			return true;
	}
	return false;
}

void walk_count(struct walk *w)
{
	struct fact f;

	walk_asked(w, &f);
	w->n_sent = (unsigned)MIN(fact_number(&f, "packets"), (uint64_t)32);
	for (unsigned i = w->n_sent; i-- > 0;) {
		if (which(&f) >> i & 1)
			continue;
		w->n_lost++;
		w->followed = i;
		w->lost |= 1u << i;
	}
	w->dropped = w->n_lost == 1 && is_dropped(w);
	if (w->n_sent && !w->n_lost)
		count_pairs(w);
}

/* ---- one place, in one direction ---- */

struct leg {
	struct sighting at;
	char said[600];
	size_t n;
	bool traced;
};

/* Notes what NAT has done since the last sighting. */
static void add_change(struct walk *w, struct leg *l, const struct fact *f)
{
	const struct fact *before = &l->at.fact;
	const char *from = walk_after(w, f, "from"), *to = walk_after(w, f, "to");
	struct text said = TEXT_MORE(l->said);
	const unsigned port = (unsigned)fact_number(f, "port");

	if (!fact_says(before, "from", from)) {
		text_add(&said, " (now from %s)", from);
		if (!l->at.back)
			text_copy(w->source, sizeof(w->source), from);
	}
	if (fact_says(before, "to", to) && (l->at.back || fact_number(before, "port") == port))
		return;
	text_add(&said, " (now to %s)", to);
	/* A packet that passes a place twice shows its first destination there again. */
	if (l->at.back || w->diverted.node || (strcmp(to, w->to) == 0 && port == walk_port(w)))
		return;
	w->diverted = l->at;
	w->diverted.fact = *f;
}

static bool follows_on(const struct leg *l, const struct fact *f, const char *point, bool on_link)
{
	/* Without a number it can be any packet of ours, also one of an earlier run. */
	if (!fact_has(f, "which"))
		return l->n && (l->at.wrapped || strcmp(l->at.link, l->at.node->overlay) == 0);
	/* Only a bridge passes a packet on without a hook. Else a filter has turned it aside. */
	return !on_link || !l->n || l->at.hooked || !l->traced || fact_has(&l->at.fact, "on") ||
	       strcmp(l->at.point, "in") != 0 ||
	       (strcmp(point, "in") == 0 && !text_ends(f->name, "/lo"));
}

static void add_sighting(struct walk *w, struct leg *l, const char *point, const struct fact *f)
{
	const bool wrapped = text_begins(point, "wrapped-");
	const char *plain = point + (wrapped ? strlen("wrapped-") : 0);
	const char *link = strstr(strstr(f->name, l->at.place), point) + strlen(point);
	const bool on_link = strcmp(plain, "in") == 0 || strcmp(plain, "out") == 0;
	struct text said = TEXT_MORE(l->said);

	if (!follows_on(l, f, plain, on_link))
		return;
	text_add(&TEXT(l->at.link), "%.*s", on_link ? (int)strcspn(link + 1, "/") : 0, link + 1);
	if (on_link && !text_ends(l->said, " lo"))
		text_add(&said, "%s%s", said.len ? ", " : "", l->at.link);
	else if (text_ends(plain, "-end") && !wrapped)
		text_add(&said, "%s%.*s", said.len ? ", " : "", (int)strcspn(plain, "-"), plain);
	if (on_link && wrapped)
		text_add(&said, " (wrapped)");
	if (l->n++ && !wrapped && !l->at.wrapped)
		add_change(w, l, f);
	l->at.point = plain;
	l->at.wrapped = wrapped;
	l->at.fact = *f;
	l->at.hooked |= !on_link;
}

/* Packets pass this node twice if NAT on another one sends them back here. */
enum visit {
	VISIT_ONLY,
	VISIT_FIRST,
	VISIT_SECOND,
};

static bool comes_back(const struct walk *w)
{
	bool left = false, came = false;
	struct fact f;

	for (const char *at = w->facts; facts_next(&at, "seen/there/node/", &f);) {
		const char *point = f.name + strlen("seen/there/node/");

		left |= text_begins(point, "out/") && fact_says(&f, "to", w->to) &&
			!fact_has(&f, "on");
		came |= text_begins(point, "prerouting") && !text_begins(point, "prerouting-") &&
			!fact_says(&f, "to", w->to) && !fact_says(&f, "in", "lo");
	}
	return left && came && (w->to_place == PLACE_PEER || w->to_place == PLACE_ELSEWHERE);
}

static bool is_of_visit(const struct walk *w, enum visit visit, bool back, const struct fact *f)
{
	const bool first =
		!strstr(f->name, "/wrapped-") && fact_says(f, back ? "from" : "to", w->to);

	return visit == VISIT_ONLY || first == (visit == VISIT_FIRST);
}

static void follow_leg(struct walk *w, struct sighting at, enum visit visit)
{
	const char *path = at.back ? "back" : "there";
	const char *list = WALK_TEXT(w, "seen/%s/%s/", path, at.place);
	struct leg l = {at, .traced = walk_is(at.node, WALK_TEXT(w, "traced/%s", at.place), "yes")};
	struct fact f;
	const size_t first =
		walk_fact(at.node, WALK_TEXT(w, "%sout/lo", list), &f) ? POINT_OUTPUT : 0;

	for (size_t i = 0; i < ARRAY_SIZE(points); i++) {
		const char *point = points[(first + i) % ARRAY_SIZE(points)];

		for (const char *facts = at.node->facts; facts_next(&facts, list, &f);) {
			const char *name = f.name + strlen(list);

			if (text_begins(name, point) && strchr("/", name[strlen(point)]) &&
			    walk_is_followed(w, &f) && is_of_visit(w, visit, at.back, &f))
				add_sighting(w, &l, point, &f);
		}
	}
	if (!l.n)
		return;
	if (at.back && fact_has(&l.at.fact, "reset") && walk_asked(w, &f) &&
	    !fact_has(&f, "silent")) {
		w->reset = true;
		return;
	}
	w->last = l.at;
	if (l.said[0])
		walk_add(w, HOP_OK, path, "", "%s: %s", walk_where(w, at.node, at.place), l.said);
}

bool walk_seen(struct walk *w)
{
	const bool twice = comes_back(w);

	const struct {
		struct sighting at;
		enum visit visit;
	} places[] = {
		{{w, "pod"}, twice ? VISIT_FIRST : VISIT_ONLY},
		{{w, "node"}, twice ? VISIT_FIRST : VISIT_ONLY},
		{{w->far, "node"}},
		{{twice ? w : NULL, "node"}, VISIT_SECOND},
		{{w->far ? w->far : w, "target"}},
	};

	const size_t n = ARRAY_SIZE(places);

	for (size_t i = 0; i < 2 * n; i++) {
		const size_t k = i < n ? i : 2 * n - 1 - i;
		struct sighting at = places[k].at;

		at.back = i >= n;
		if (at.node)
			follow_leg(w, at, places[k].visit);
	}
	return true;
}

bool walk_is_translated(const struct walk *w)
{
	struct fact f;

	return (w->to_place == PLACE_ELSEWHERE || w->to_place == PLACE_NODE) && !comes_back(w) &&
	       (walk_fact(w, "seen/there/node/prerouting-end", &f) ||
		walk_fact(w, "seen/there/node/output-end", &f)) &&
	       !fact_says(&f, "to", w->to);
}

const char *walk_nat_address(struct walk *w)
{
	return walk_after(w, &w->diverted.fact, "to");
}

/* ---- has it left what was watched? ---- */

bool walk_is_at(const struct sighting *s, const char *lines)
{
	return s->point && text_has_line(lines, s->point, strlen(s->point));
}

bool walk_is_on(const struct sighting *s, const char *place)
{
	return s->node && strcmp(s->place, place) == 0;
}

bool walk_is_handed_over(const struct walk *w)
{
	const struct sighting *s = &w->last;

	return walk_is_on(s, "node") && walk_is_at(s, "out") && !s->wrapped &&
	       fact_says(&s->fact, "on", s->node->bridge);
}

bool walk_has_left(const struct walk *w)
{
	const struct sighting *s = &w->last;

	if (!walk_is_on(s, "node") || !walk_is_at(s, "out") || walk_is_handed_over(w) ||
	    (s->node == w) == s->back || strcmp(s->link, s->node->bridge) == 0 ||
	    strcmp(s->link, "lo") == 0)
		return false;
	return s->wrapped || strcmp(s->link, w->overlay) != 0 || !walk_sees_wrapped(w);
}

bool walk_is_unsent(const struct walk *w)
{
	const struct sighting *s = &w->last;
	struct fact f;

	return walk_has_left(w) && s->node == w && w->n_lost == w->n_sent && !w->later &&
	       strcmp(s->link, w->overlay) != 0 &&
	       walk_fact(w, FACT_NAME("counted/node/unsent/%s", s->link), &f) &&
	       text_number(f.value) >= MAX(w->n_lost, 1u);
}

bool walk_is_delivered(const struct walk *w)
{
	const struct sighting *s = &w->last;

	return walk_is_at(s, "input-end") && !s->wrapped && !s->back;
}
