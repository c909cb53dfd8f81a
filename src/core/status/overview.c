/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/overview.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/map.h"
#include "core/status/announce.h"
#include "core/status/overview_outcomes.h"

#define LABEL	      "%-11s "
/* While a problem lasts, its Event is written again by then. */
#define EVENT_FRESH_S ((ANNOUNCE_EVERY_MS + ANNOUNCE_AFTER_MS) / 1000)

static const char *const labels[] = {"CUT OFF", "NO AGENT", "AGENT DOWN", "NOT READY", "NOT KNOWN",
				     "PROBLEM", "ok again", "flannel",	  "ok",	       "not Linux"};
static_assert(ARRAY_SIZE(labels) == OVERVIEW__COUNT, "a state without a label");

const char *const overview_state_ids[] = {"cut-off", "no-agent", "agent-down", "not-ready",
					  "unknown", "problem",	 "ok-again",   "flannel",
					  "ok",	     "not-linux"};
static_assert(ARRAY_SIZE(overview_state_ids) == OVERVIEW__COUNT, "a state without an id");

static const char *const setting_names[OVERVIEW_SETTING__COUNT] = {
	[OVERVIEW_BACKEND] = "backend",
	[OVERVIEW_ENCRYPTION] = "encryption",
	[OVERVIEW_POLICIES] = "policies",
	[OVERVIEW_SHORTCUT] = "shortcut",
	[OVERVIEW_FAST_PATH] = "fast-path",
	[OVERVIEW_IPV6] = "ipv6",
	[OVERVIEW_CLUSTER_POLICIES] = "cluster-policies",
};

/* ---- reading ---- */

/* Returns what follows the first word. */
static const char *rest(const char *value)
{
	value += strcspn(value, " ");
	return value + strspn(value, " ");
}

static int by_name(const void *a, const void *b)
{
	return strcmp(((const struct overview_node *)a)->name,
		      ((const struct overview_node *)b)->name);
}

static void read_nodes(const char *facts, struct arena *a, struct overview *o)
{
	char buf[FACT_VALUE_SIZE];
	struct fact f;
	size_t n = 0;

	for (const char *at = facts; facts_next(&at, "node/", &f);)
		n++;
	o->v = arena_array(a, struct overview_node, n + 1);
	while (facts_next(&facts, "node/", &f)) {
		o->v[o->n++] = (struct overview_node){
			.name = arena_strdup(a, fact_escape(buf, f.name + strlen("node/"), "")),
			.ip = {fact_ip(&f, "ip4"), fact_ip(&f, "ip6")},
			.version = arena_strdup(a, TEXT_ESCAPED(fact_after(&f, "version", buf))),
			.backend = arena_strdup(a, TEXT_ESCAPED(fact_after(&f, "backend", buf))),
			.also = arena_strdup(a, TEXT_ESCAPED(fact_after(&f, "also", buf))),
			.drained = fact_has(&f, "drained"),
			.changes = fact_has(&f, "changes"),
			.ready = fact_has(&f, "ready"),
			.leased = fact_has(&f, "leased"),
		};
	}
	qsort(o->v, o->n, sizeof(*o->v), by_name);
}

/* Stores the facts with this prefix in a member of their nodes. If a node has several, the greatest
 * wins: a ready pod, or the latest Event. */
static void attach(const char *facts, const char *prefix, size_t member, struct arena *a,
		   struct overview *o)
{
	char buf[FACT_VALUE_SIZE];
	struct fact f;

	while (facts_next(&facts, prefix, &f)) {
		const struct overview_node key = {.name = f.name + strlen(prefix)};
		char *node = bsearch(&key, o->v, o->n, sizeof(key), by_name);
		const char **value = node ? (const char **)(void *)(node + member) : NULL;

		if (value && (!*value || strcmp(f.value, *value) > 0))
			*value = arena_strdup(a, fact_escape(buf, f.value, ""));
	}
}

/* Returns the first word; "" for "-". */
static const char *first_word(const char *value, struct arena *a)
{
	return text_begins(value, "- ") ? ""
					: arena_printf(a, "%.*s", (int)strcspn(value, " "), value);
}

static void attach_notes(const char *facts, struct arena *a, struct overview *o)
{
	char buf[FACT_VALUE_SIZE];
	struct fact f;

	while (facts_next(&facts, "note/", &f)) {
		const struct overview_node key = {.name = f.name + strlen("note/")};
		struct overview_node *node = bsearch(&key, o->v, o->n, sizeof(key), by_name);
		const char *value = fact_escape(buf, f.value, "");
		struct overview_note **last;

		if (!node)
			continue;
		for (last = &node->notes; *last;)
			last = &(*last)->next;
		*last = arena_new(a, struct overview_note);
		**last = (struct overview_note){first_word(value, a), first_word(rest(value), a),
						arena_strdup(a, rest(rest(value)))};
	}
}

/* Parses a node's settings. Without its agent's answer, only the backend is known, from the
 * lease. */
static void read_settings(struct overview_node *n, struct arena *a)
{
	for (size_t i = 0; i < OVERVIEW_SETTING__COUNT; i++)
		n->setting[i] = "";
	for (const char *at = n->settings ?: ""; *at; at = rest(rest(at))) {
		for (size_t i = 0; i < OVERVIEW_SETTING__COUNT; i++) {
			if (text_begins(at, FACT_NAME("%s ", setting_names[i])))
				n->setting[i] = first_word(rest(at), a);
		}
	}
	if (!*n->setting[OVERVIEW_BACKEND])
		n->setting[OVERVIEW_BACKEND] = *n->also ? "changing" : n->backend;
}

static void read_outcome(struct overview_outcome *o, struct arena *a)
{
	const char *state = first_word(o->fact ?: "", a);

	o->reason = o->fact ? rest(o->fact) : "not reported";
	o->is_pending = strcmp(state, "pending") == 0;
	for (enum outcome_state s = 0; s < OUTCOME_STATE__COUNT; s++) {
		if (strcmp(state, outcome_state_names[s]) == 0)
			o->state = s;
	}
}

static void attach_outcomes(const char *facts, struct arena *a, struct overview *o)
{
	attach(facts, "idle/", offsetof(struct overview_node, idle), a, o);
	for (size_t id = 0; id < OUTCOME__COUNT; id++) {
		attach(facts, FACT_NAME("outcome-%s/", outcome_kinds[id].name),
		       offsetof(struct overview_node, outcomes[id].fact), a, o);
		for (size_t i = 0; i < o->n; i++)
			read_outcome(&o->v[i].outcomes[id], a);
	}
}

/* ---- judging one node ---- */

static void set(struct overview_node *n, enum overview_state state, const char *why)
{
	n->state = state;
	n->why = why;
}

static bool has_answered(const struct overview_node *n)
{
	return n->said && text_number(n->said) <= 1;
}

static bool is_running(const char *pod)
{
	return strcmp(rest(pod), "Running") == 0;
}

static void judge_answer(struct overview_node *n, struct arena *a)
{
	if (text_number(n->said))
		set(n, OVERVIEW_NOT_READY, rest(n->said));
	else if (*rest(n->said))
		set(n, OVERVIEW_PROBLEM, rest(n->said));
	else if (n->pod && !is_running(n->pod))
		set(n, OVERVIEW_PROBLEM,
		    arena_printf(a, "the agent works, but its pod is %s", rest(n->pod)));
}

/* Judges a node whose agent has not answered, by what the API server has. */
static void judge_reports(struct overview_node *n, struct arena *a)
{
	const bool unavailable = n->condition && text_begins(n->condition, "True");
	const bool no_loden = n->leased && !*n->version;

	if (!n->pod && n->os) {
		set(n, OVERVIEW_NOT_LINUX, "");
	} else if (!n->pod) {
		set(n, OVERVIEW_NO_AGENT,
		    n->leased
			    ? "the Node has no agent pod. An agent or flanneld has run there, or "
			      "runs outside of the DaemonSet"
			    : "the Node has no agent pod, and no agent has announced itself: pods "
			      "there reach no other node");
	} else if (!is_running(n->pod)) {
		set(n, OVERVIEW_AGENT_DOWN, arena_printf(a, "its pod is %s", rest(n->pod)));
	} else if (!n->ready && n->leased && !unavailable) {
		set(n, OVERVIEW_NOT_KNOWN,
		    "the Node is not Ready, so all that is known about its agent is OLD");
	} else if (no_loden) {
		set(n, OVERVIEW_FLANNEL, "runs flannel or Loden 0.1.0, which report nothing");
	} else if (n->condition && *rest(n->condition)) {
		set(n, unavailable ? OVERVIEW_NOT_READY : OVERVIEW_PROBLEM, rest(n->condition));
		n->old = true;
	} else if (n->said) {
		set(n, OVERVIEW_NOT_KNOWN,
		    arena_printf(a, "its agent could not be queried: %s", rest(n->said)));
	} else if (unavailable || text_number(n->pod) < text_number(n->pod + strcspn(n->pod, "/") +
								    !!strchr(n->pod, '/'))) {
		set(n, OVERVIEW_NOT_READY, "its agent pod is not ready, and has not said why yet");
	}
}

/* Returns the id of the node's problem. The Node's condition has only the text, but the Event with
 * the same text has the id. */
static enum condition_id find_problem(const struct overview_node *n)
{
	const bool by_event = n->old && n->event && strcmp(rest(rest(n->event)), n->why) == 0;
	const char *id = by_event ? rest(n->event) : has_answered(n) && n->id ? n->id : "";

	return condition_id_parse(id, strcspn(id, " "));
}

static void judge(struct overview_node *n, int64_t now_s, struct arena *a)
{
	const int64_t at_s = n->event ? text_unix_time(n->event) : -1;

	set(n, OVERVIEW_OK, "");
	n->age_s = at_s < 0 ? -1 : MAX(now_s - at_s, 0);
	if (has_answered(n))
		judge_answer(n, a);
	else
		judge_reports(n, a);
	if (n->state == OVERVIEW_OK && at_s >= 0) {
		/* Only an answer or the condition shows that it is over. */
		const bool over = has_answered(n) || n->condition || n->age_s > EVENT_FRESH_S;

		set(n, over ? OVERVIEW_EARLIER : OVERVIEW_PROBLEM, rest(rest(n->event)));
		n->old = true;
	}
	n->problem = find_problem(n);
	if (n->state == OVERVIEW_PROBLEM && n->problem == CONDITION_PODS_CUT_OFF)
		n->state = OVERVIEW_CUT_OFF;
}

/* ---- names for addresses ---- */

struct known {
	struct ip ip; /* first, for by_ip() */
	const char *name;
};

static int by_ip(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct ip));
}

/* Adds node names: "192.168.0.2" becomes "b (192.168.0.2)". It skips addresses with a port or a
 * prefix length, and those in a command. */
static const char *with_names(const char *why, const struct known *known, size_t n_known,
			      struct arena *a)
{
	char buf[2 * FACT_VALUE_SIZE] = "";
	struct text t = TEXT(buf);
	bool in_command = false;

	for (size_t n; *why; why += n) {
		const struct known *k = NULL;
		char word[IP_STRLEN] = "";
		struct ip ip;
		size_t len;

		n = len = MAX(strcspn(why, " "), (size_t)1);
		len -= len > 1 && strchr(":,;.", why[len - 1]);
		text_add(&TEXT(word), "%.*s", (int)len, why);
		if (!in_command && ip_parse(word, &ip))
			k = bsearch(&ip, known, n_known, sizeof(*known), by_ip);
		if (k)
			text_add(&t, "%s (%s)%.*s", k->name, word, (int)(n - len), why + len);
		else
			text_add(&t, "%.*s", (int)n, why);
		if (*why != ' ')
			in_command = *why == '-' || strcmp(word, "why") == 0;
	}
	return arena_strdup(a, buf);
}

static void name_addresses(struct overview *o, struct arena *a)
{
	struct known *known = arena_array(a, struct known, IPV__COUNT * o->n + 1);
	size_t n = 0;

	for (size_t i = 0; i < IPV__COUNT * o->n; i++) {
		const struct overview_node *node = &o->v[i / IPV__COUNT];

		if (ip_is_set(&node->ip[i % IPV__COUNT]))
			known[n++] = (struct known){node->ip[i % IPV__COUNT], node->name};
	}
	qsort(known, n, sizeof(*known), by_ip);
	for (size_t i = 0; i < o->n; i++) {
		if (o->v[i].old || has_answered(&o->v[i]))
			o->v[i].why = with_names(o->v[i].why, known, n, a);
		for (struct overview_note *note = o->v[i].notes; note; note = note->next)
			note->text = with_names(note->text, known, n, a);
	}
}

/* ---- all nodes ---- */

static int by_fault(const struct overview_node *a, const struct overview_node *b)
{
	if (a->state != b->state)
		return a->state < b->state ? -1 : 1;
	if (a->state == OVERVIEW_EARLIER) /* they share one line */
		return 0;
	return a->old != b->old ? a->old - b->old : strcmp(a->why, b->why);
}

static enum condition_id rank(enum condition_id id)
{
	return id == CONDITION_UNKNOWN ? CONDITION__COUNT : id;
}

/* Sorts the worst node first. A node that reaches no other comes before the nodes that only fail to
 * reach it. */
static int worst_first(const void *one, const void *other)
{
	const struct overview_node *a = one, *b = other;
	const int r = by_fault(a, b);

	if (a->state == b->state && a->state != OVERVIEW_EARLIER && a->problem != b->problem)
		return rank(a->problem) < rank(b->problem) ? -1 : 1;
	return r ? r : by_name(a, b);
}

void overview(const char *facts, struct arena *a, struct overview *ret)
{
	struct overview o = {.n = 0};
	struct fact now = {.value = ""};

	facts_find(facts, "now", &now);
	read_nodes(facts, a, &o);
	attach(facts, "condition/", offsetof(struct overview_node, condition), a, &o);
	attach(facts, "os/", offsetof(struct overview_node, os), a, &o);
	attach(facts, "pod/", offsetof(struct overview_node, pod), a, &o);
	attach(facts, "said/", offsetof(struct overview_node, said), a, &o);
	attach(facts, "id/", offsetof(struct overview_node, id), a, &o);
	attach(facts, "event/", offsetof(struct overview_node, event), a, &o);
	attach(facts, "settings/", offsetof(struct overview_node, settings), a, &o);
	attach_notes(facts, a, &o);
	attach_outcomes(facts, a, &o);
	for (size_t i = 0; i < o.n; i++) {
		read_settings(&o.v[i], a);
		judge(&o.v[i], (int64_t)(text_number(now.value) & INT64_MAX), a);
		o.n_faults += o.v[i].state < OVERVIEW_EARLIER;
		o.n_asked += o.v[i].said != NULL;
	}
	name_addresses(&o, a);
	qsort(o.v, o.n, sizeof(*o.v), worst_first);
	*ret = o;
}

/* ---- the screen ---- */

/* A list of names, of which only the first `max` are written. */
struct name_list {
	struct text *t;
	size_t max, n;
};

static void list_add(struct name_list *l, const char *name)
{
	if (l->n++ < l->max)
		text_add(l->t, "%s%s", l->n > 1 ? ", " : "", name);
}

static void list_end(const struct name_list *l)
{
	if (l->n > l->max)
		text_add(l->t, " and %zu more", l->n - l->max);
}

static void add_age(const struct overview_node *v, size_t n, struct text *t)
{
	int64_t age_s = -1;

	for (size_t i = 0; i < n; i++)
		age_s = MAX(age_s, v[i].age_s);
	text_add(t, "  [OLD: ");
	if (age_s < 0) {
		text_add(t, "as last reported]");
		return;
	}
	text_add(t, "reported %s", n > 1 ? "up to " : "");
	text_add_duration(t, (uint64_t)age_s * 1000);
	text_add(t, " ago]");
}

static void add_group(const struct overview_node *v, size_t n, bool all, struct text *t)
{
	struct name_list nodes = {t, all ? SIZE_MAX : OVERVIEW_NAMES};

	text_add(t, LABEL, labels[v->state]);
	for (size_t i = 0; i < n; i++)
		list_add(&nodes, v[i].name);
	list_end(&nodes);
	if (v->state == OVERVIEW_EARLIER) {
		text_add(t, ". For the past faults: kubectl loden history %s\n",
			 TEXT_SHELL(v->name));
		return;
	}
	if (v->old)
		add_age(v, n, t);
	text_add(t, "\n");
	if (*v->why)
		text_add(t, LABEL "%s\n", "", v->why);
}

/* Returns the node's notes without its worst fault, which is shown already. */
static const struct overview_note *other_notes(const struct overview_node *n)
{
	const bool is_shown = n->notes && n->problem != CONDITION_UNKNOWN &&
			      strcmp(n->notes->id, condition_kinds[n->problem].name) == 0;

	return is_shown ? n->notes->next : n->notes;
}

static bool has_note(const struct overview_node *n, const char *text)
{
	for (const struct overview_note *note = other_notes(n); note; note = note->next) {
		if (strcmp(note->text, text) == 0)
			return true;
	}
	return false;
}

/* Returns whether the note only repeats the line of a node that is NotReady. */
static bool is_about_down_node(const struct overview_note *note)
{
	return strcmp(note->id, condition_kinds[CONDITION_PEER_DOWN].name) == 0;
}

/* Counts the notes whose text has this hash. */
struct note_count {
	uint64_t hash;
	size_t n;
};

static struct note_count *count_of(struct map *counts, const struct overview_note *note)
{
	const uint64_t hash = hash_text(HASH_SEED, note->text);

	return MAP_GET(counts, struct note_count, &hash);
}

/* Writes a note with the nodes that have it: `first` and later ones, at most `n` in all. */
static void add_note(const struct overview *o, const struct overview_node *first, size_t n,
		     const struct overview_note *note, struct name_list nodes)
{
	const bool is_fault = *note->severity &&
			      strcmp(note->severity, finding_severity_names[SEVERITY_RISK]) != 0;

	text_add(nodes.t, LABEL, is_fault ? "fault" : "note");
	for (const struct overview_node *v = first; v < o->v + o->n && nodes.n < n; v++) {
		if (has_note(v, note->text))
			list_add(&nodes, v->name);
	}
	list_end(&nodes);
	text_add(nodes.t, ": %s", note->text);
	if (*note->id)
		text_add(nodes.t, " [%s]", note->id);
	text_add(nodes.t, "\n");
}

/* Writes the notes. Equal conditions of several nodes share a line. */
static void add_notes(const struct overview *o, bool all, struct text *t)
{
	const struct name_list nodes = {t, all ? SIZE_MAX : OVERVIEW_NAMES};
	_cleanup_(map_fini) struct map counts = {0};
	size_t n = 0;

	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		for (const struct overview_note *note = other_notes(v); note; note = note->next)
			count_of(&counts, note)->n += !is_about_down_node(note);
	}
	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		for (const struct overview_note *note = other_notes(v); note; note = note->next) {
			struct note_count *count = count_of(&counts, note);

			if (count->n && (n++ < OVERVIEW_FAULTS || all))
				add_note(o, v, count->n, note, nodes);
			count->n = 0;
		}
	}
	if (n > OVERVIEW_FAULTS && !all)
		text_add(t, LABEL "%zu more conditions: kubectl loden status --all\n", "not shown",
			 n - OVERVIEW_FAULTS);
}

/* Returns the setting's least value that is greater than `last`, or NULL. */
static const char *next_value(const struct overview *o, size_t setting, const char *last)
{
	const char *next = NULL;

	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		const char *value = v->setting[setting];

		if (v->state == OVERVIEW_NOT_LINUX || (last && strcmp(value, last) <= 0))
			continue;
		if (!next || strcmp(value, next) < 0)
			next = value;
	}
	return next;
}

static void add_value(const struct overview *o, size_t setting, const char *value,
		      struct name_list nodes)
{
	text_add(nodes.t, "%s (", *value ? value : "unknown");
	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		if (v->state != OVERVIEW_NOT_LINUX && strcmp(v->setting[setting], value) == 0)
			list_add(&nodes, v->name);
	}
	list_end(&nodes);
	text_add(nodes.t, ")");
}

/* Writes a setting: "audit", or if nodes differ, "audit (a, b), on (c), unknown (d)". It writes
 * nothing if no node has reported the setting. */
static void add_setting(const struct overview *o, size_t setting, bool all, struct text *t)
{
	const struct name_list nodes = {t, all ? SIZE_MAX : OVERVIEW_NAMES};
	const char *first = next_value(o, setting, "");
	bool some_unknown;

	if (!first)
		return;
	some_unknown = !*next_value(o, setting, NULL);
	text_add(t, LABEL, setting_names[setting]);
	if (!some_unknown && !next_value(o, setting, first)) {
		text_add(t, "%s\n", first);
		return;
	}
	for (const char *value = first; value; value = next_value(o, setting, value)) {
		text_add(t, value == first ? "" : ", ");
		add_value(o, setting, value, nodes);
	}
	if (some_unknown) {
		text_add(t, ", ");
		add_value(o, setting, "", nodes);
	}
	text_add(t, "\n");
}

static void add_versions(const struct overview *o, struct text *t)
{
	const char *last = "";
	size_t shown = 0;

	for (; shown < OVERVIEW_NAMES; shown++) {
		const char *next = NULL;
		size_t n = 0;

		for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
			if (strcmp(v->version, last) > 0 && (!next || strcmp(v->version, next) < 0))
				next = v->version;
		}
		if (!next)
			break;
		for (size_t i = 0; i < o->n; i++)
			n += strcmp(o->v[i].version, next) == 0;
		text_add(t, shown ? "%s" : LABEL, shown ? ", " : "version");
		text_add(t, "%s on %zu", next, n);
		last = next;
	}
	text_add(t, shown ? "\n" : "");
}

static bool is_alike(const struct overview_node *a, const struct overview_node *b)
{
	return strcmp(a->backend, b->backend) == 0 && strcmp(a->also, b->also) == 0 &&
	       a->drained == b->drained && a->changes == b->changes;
}

static void add_step(const struct overview *o, const struct overview_node *first, struct text *t)
{
	struct name_list nodes = {t, OVERVIEW_NAMES};

	for (const struct overview_node *v = first; v < o->v + o->n; v++) {
		if (is_alike(v, first))
			list_add(&nodes, v->name);
	}
	list_end(&nodes);
	if (*first->also && first->drained)
		text_add(t, ": sends only over %s, and still accepts %s from others\n",
			 first->backend, first->also);
	else if (*first->also)
		text_add(t, ": is migrating its peers between %s and %s\n", first->backend,
			 first->also);
	else if (first->changes)
		text_add(t, ": has only %s\n", first->backend);
	else
		text_add(t, ": has only %s. flannel or Loden 0.2.0 runs there: upgrade it first\n",
			 first->backend);
}

/* Writes a line for each step of a backend change, with the nodes at that step. */
static void add_change(const struct overview *o, struct text *t)
{
	const struct overview_node *steps[OVERVIEW_FAULTS];
	bool changes = false;
	size_t n = 0;

	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		bool known = !*v->backend || n == ARRAY_SIZE(steps);

		for (size_t i = 0; i < n; i++)
			known = known || is_alike(v, steps[i]);
		if (!known)
			steps[n++] = v;
		changes |= *v->also;
	}
	for (size_t i = 0; i < n && changes; i++) {
		text_add(t, LABEL, i ? "" : "change");
		add_step(o, steps[i], t);
	}
}

void overview_report(const struct overview *o, bool all, struct text *t)
{
	size_t n_groups = 0, n_hidden = 0;

	if (o->n_faults)
		text_add(t, "%zu of %zu nodes need attention.", o->n_faults, o->n);
	else
		text_add(t, "No fault is reported on %zu node%s.", o->n, o->n == 1 ? "" : "s");
	overview_outcomes_add_unknown(o, t);
	text_add(t, "\n");
	for (size_t i = 0, n; i < o->n; i += n) {
		for (n = 1; i + n < o->n && by_fault(&o->v[i], &o->v[i + n]) == 0;)
			n++;
		if (all || o->v[i].state > OVERVIEW_EARLIER || n_groups++ < OVERVIEW_FAULTS)
			add_group(&o->v[i], n, all, t);
		else
			n_hidden += n;
	}
	if (n_hidden)
		text_add(t, LABEL "%zu with other reports: kubectl loden status --all\n",
			 "not shown", n_hidden);
	add_notes(o, all, t);
	overview_outcomes_add_table(o, t);
	for (size_t i = 0; i < OVERVIEW_SETTING__COUNT; i++) {
		if (i != OVERVIEW_CLUSTER_POLICIES)
			add_setting(o, i, all, t);
	}
	add_change(o, t);
	add_versions(o, t);
	if (!o->n_asked)
		text_add(t,
			 LABEL
			 "Node conditions and Events; a new fault appears after 30 s to 10 min\n",
			 "source");
	if (o->n_faults && o->v->state == OVERVIEW_NOT_KNOWN && !o->v->ready)
		text_add(t, LABEL "kubectl describe node %s\n", "next", TEXT_SHELL(o->v->name));
	else if (o->n_faults)
		text_add(t, LABEL "kubectl loden doctor %s\n", "next", TEXT_SHELL(o->v[0].name));
}

/* ---- waiting ---- */

static bool lacks(const struct overview_node *n, const char *wanted)
{
	for (size_t i = 0; i < OVERVIEW_SETTING__COUNT; i++) {
		if (strcmp(wanted, FACT_NAME("%s=%s", setting_names[i], n->setting[i])) == 0)
			return false;
	}
	return n->state != OVERVIEW_NOT_LINUX;
}

static bool is_changing(const struct overview_node *n, const char *wanted _unused_)
{
	return strcmp(n->setting[OVERVIEW_BACKEND], "changing") == 0;
}

static bool awaits_dns(const struct overview_node *n, const char *wanted _unused_)
{
	return !n->idle && n->outcomes[OUTCOME_DNS].is_pending;
}

static bool add_pending(const struct overview *o,
			bool (*is_pending)(const struct overview_node *n, const char *wanted),
			const char *wanted, struct text *t)
{
	struct name_list nodes = {t, OVERVIEW_NAMES};

	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		if (!is_pending(v, wanted))
			continue;
		if (!nodes.n)
			text_add(t, LABEL "for %s on ", "waiting", wanted);
		list_add(&nodes, v->name);
	}
	list_end(&nodes);
	text_add(t, nodes.n ? "\n" : "");
	return nodes.n > 0;
}

bool overview_pending(const struct overview *o, const char *wanted, struct text *t)
{
	bool pending = add_pending(o, is_changing, "the backend change", t);

	if (!*wanted)
		pending |= add_pending(o, awaits_dns, "cluster DNS", t);
	for (size_t n; *wanted; wanted += n + (wanted[n] == ',')) {
		n = strcspn(wanted, ",");
		pending |= add_pending(o, lacks, FACT_NAME("%.*s", (int)n, wanted), t);
	}
	return pending;
}
