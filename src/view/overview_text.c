/* SPDX-License-Identifier: Apache-2.0 */
/* Writes an overview (view/overview.h) for people. */
#include <string.h>

#include "model/health/facts.h"
#include "view/overview.h"
#include "view/overview_outcomes.h"

#define LABEL  "%-11s "
#define INDENT "            "

static const char *const labels[] = {"CUT OFF", "NO AGENT", "AGENT DOWN", "NOT READY", "NOT KNOWN",
				     "PROBLEM", "ok again", "flannel",	  "ok",	       "not Linux"};
static_assert(ARRAY_SIZE(labels) == OVERVIEW__COUNT, "a state without a label");

/* ---- the nodes ---- */

/* Selects the nodes for which the callback `has` returns true. */
struct selection {
	bool (*has)(const struct overview_node *n, const void *arg);
	const void *arg;
	bool all; /* name all selected nodes; false = only the first OVERVIEW_NAMES */
};

/* Writes `before`, the names of the selected nodes, and `after`. Returns false, and writes nothing,
 * if no node is selected. */
static bool add_names(const struct overview *o, struct selection s, const char *before,
		      const char *after, struct text *t)
{
	size_t n = 0;

	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		if (s.has(v, s.arg) && (n++ < OVERVIEW_NAMES || s.all))
			text_add(t, "%s%s", n > 1 ? ", " : before, v->name);
	}
	if (n > OVERVIEW_NAMES && !s.all)
		text_add(t, " and %zu more", n - OVERVIEW_NAMES);
	text_add(t, "%s", n ? after : "");
	return n > 0;
}

static void add_age(int64_t age_s, struct text *t)
{
	if (age_s < 0) {
		text_add(t, "  [OLD: as last reported]");
		return;
	}
	text_add(t, "  [OLD: reported ");
	text_add_duration(t, (uint64_t)age_s * 1000);
	text_add(t, " ago]");
}

static bool is_alike(const struct overview_node *n, const void *first)
{
	return overview_is_alike(n, first);
}

static bool is_other_alike(const struct overview_node *n, const void *first)
{
	return n != first && overview_is_alike(n, first);
}

static bool is_witness(const struct overview_node *n, const void *first)
{
	return n->lost_peer && overview_is_alike(n->lost_peer, first);
}

/* Writes the node's conditions that `cause` explains. */
static void add_symptoms(const struct overview_node *n, const struct status_note *cause,
			 const char *indent, struct text *t)
{
	for (size_t i = 0; i < n->status.n_notes; i++) {
		const struct status_note *note = &n->status.notes[i];
		const char *details;

		if (note != cause && note->cause == cause)
			text_add(t, "%sso %.*s\n", indent, text_headline(note->text, &details),
				 note->text);
	}
}

static bool has_only_report(const struct overview_node *n, const void *arg _unused_)
{
	return n->record->failure && n->record->source == NODE_SOURCE_REPORT;
}

static void add_cause(const struct overview_node *n, const char *indent, struct text *t)
{
	const char *text = n->cause->text ?: n->why, *details;

	text_add(t, "%s: %.*s", n->name, text_headline(text, &details), text);
	if (n->cause->fault)
		text_add(t, "  [%s]", fault_name(n->cause->fault));
	if (n->old || has_only_report(n, NULL))
		add_age(n->age_s, t);
	text_add(t, "\n");
	if (*details)
		text_add(t, "%s%s\n", indent, details);
	add_symptoms(n, n->cause, indent, t);
}

void overview_add_entry(const struct overview *o, const struct overview_node *first,
			const char *indent, struct text *t)
{
	add_cause(first, indent, t);
	add_names(o, (struct selection){is_other_alike, first}, FACT_NAME("%salso on ", indent),
		  "\n", t);
	add_names(o, (struct selection){is_witness, first},
		  FACT_NAME("%sunreachable from ", indent), "\n", t);
}

bool overview_begins_entry(const struct overview *o, const struct overview_node *n)
{
	return !n->lost_peer && (n == o->v || !overview_is_alike(n, n - 1));
}

void overview_add_next(const struct overview *o, struct text *t)
{
	const struct overview_node *n = o->v;

	if (n->state == OVERVIEW_NOT_KNOWN && !n->object.ready)
		text_add(t, "kubectl describe node %s%s", TEXT_SHELL(n->name),
			 o->kubectl_flags ?: "");
	else
		text_add(t, "kubectl loden%s doctor %s", o->plugin_flags ?: "",
			 TEXT_SHELL(n->name));
}

static void add_faults(const struct overview *o, bool all, struct text *t)
{
	size_t n_entries = 0;

	for (const struct overview_node *v = o->v; v < o->v + o->n_faults; v++) {
		if (!all && (!overview_begins_entry(o, v) || n_entries++ >= OVERVIEW_FAULTS))
			continue;
		text_add(t, LABEL, labels[v->state]);
		if (all)
			add_cause(v, INDENT, t);
		else
			overview_add_entry(o, v, INDENT, t);
	}
	if (n_entries > OVERVIEW_FAULTS)
		text_add(t, LABEL "%zu more faults, which --all shows\n", "not shown",
			 n_entries - OVERVIEW_FAULTS);
}

/* Writes a line for each state that is not a fault. */
static void add_others(const struct overview *o, bool all, struct text *t)
{
	for (const struct overview_node *v = o->v + o->n_faults; v < o->v + o->n; v++) {
		if (!overview_begins_entry(o, v))
			continue;
		add_names(o, (struct selection){is_alike, v, all},
			  FACT_NAME(LABEL, labels[v->state]), "\n", t);
		if (v->state == OVERVIEW_FLANNEL)
			text_add(t, INDENT "%s\n", v->why);
		if (v->state == OVERVIEW_EARLIER && !o->n_faults)
			text_add(t, INDENT "For the past faults: kubectl loden history %s\n",
				 TEXT_SHELL(v->name));
	}
}

/* ---- the other conditions ---- */

/* Returns whether the note is a root cause that no overview entry shows, and so needs its own line.
 * FAULT_PEER_DOWN needs no line, because the NotReady peer has its own entry. */
static bool needs_line(const struct overview_node *n, const struct status_note *note)
{
	return note->cause == note && note != n->cause && note->fault != FAULT_PEER_DOWN;
}

/* The notes of different nodes share a line if they have the same key. */
struct note_key {
	enum fault fault;
	unsigned number; /* the position among the node's notes with the same fault */
};

static struct note_key key_of(const struct overview_node *n, const struct status_note *note)
{
	struct note_key key = {note->fault};

	for (const struct status_note *earlier = n->status.notes; earlier < note; earlier++)
		key.number += earlier->fault == note->fault;
	return key;
}

struct shown_note {
	struct note_key key;
	const struct overview_node *node;
};

static bool shares_note(const struct overview_node *n, const void *arg)
{
	const struct shown_note *shown = arg;

	for (size_t i = 0; n != shown->node && i < n->status.n_notes; i++) {
		const struct status_note *note = &n->status.notes[i];

		if (note->fault == shown->key.fault && key_of(n, note).number == shown->key.number)
			return needs_line(n, note);
	}
	return false;
}

static void add_note(const struct overview_node *n, const struct status_note *note, struct text *t)
{
	const bool is_fault = *note->severity &&
			      strcmp(note->severity, finding_severity_names[SEVERITY_RISK]) != 0;

	text_add(t, LABEL "%s: %s", is_fault ? "fault" : "note", n->name, note->text);
	if (*note->id)
		text_add(t, "  [%s]", fault_name(note->fault) ?: note->id);
	text_add(t, "\n");
	add_symptoms(n, note, INDENT, t);
}

static void add_notes(const struct overview *o, bool all, struct text *t)
{
	_cleanup_(map_fini) struct map seen = {0};
	size_t n_lines = 0;

	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		for (size_t i = 0; i < v->status.n_notes; i++) {
			const struct status_note *note = &v->status.notes[i];
			const struct shown_note shown = {key_of(v, note), v};
			const bool is_shared = !all && note->fault != FAULT_NONE;

			if (!needs_line(v, note) || (is_shared && map_find(&seen, &shown.key)))
				continue;
			MAP_GET(&seen, struct note_key, &shown.key);
			if (n_lines++ >= OVERVIEW_FAULTS && !all)
				continue;
			add_note(v, note, t);
			if (is_shared)
				add_names(o, (struct selection){shares_note, &shown},
					  INDENT "also on ", "\n", t);
		}
	}
	if (n_lines > OVERVIEW_FAULTS && !all)
		text_add(t, LABEL "%zu more conditions, which --all shows\n", "not shown",
			 n_lines - OVERVIEW_FAULTS);
}

static bool lacks_canary(const struct overview_node *n, const void *arg _unused_)
{
	for (enum outcome_id id = 0; id < OUTCOME__COUNT; id++) {
		if (n->status.outcomes[id].observer == OUTCOME_BY_NODE)
			return true;
	}
	return false;
}

static void add_outcomes(const struct overview *o, bool all, struct text *t)
{
	overview_outcomes_add_table(o, t);
	add_names(o, (struct selection){lacks_canary, .all = all},
		  INDENT "measured from the node, not from a canary pod, on ", "\n", t);
}

/* ---- settings ---- */

/* Returns the next value of the setting among all nodes, in string order: the smallest value that
 * is greater than `last`. Returns NULL if there is no such value. */
static const char *next_value(const struct overview *o, size_t setting, const char *last)
{
	const char *next = NULL;

	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		const char *value = v->status.setting[setting];

		if (v->state == OVERVIEW_NOT_LINUX || (last && strcmp(value, last) <= 0))
			continue;
		if (!next || strcmp(value, next) < 0)
			next = value;
	}
	return next;
}

struct setting_value {
	enum status_setting setting;
	const char *value;
};

static bool has_value(const struct overview_node *n, const void *arg)
{
	const struct setting_value *s = arg;

	return n->state != OVERVIEW_NOT_LINUX &&
	       strcmp(n->status.setting[s->setting], s->value) == 0;
}

/* Writes a setting: "audit", or if nodes differ, "audit (a, b), on (c), unknown (d)". It writes
 * nothing if no node has reported the setting. */
static void add_setting(const struct overview *o, size_t setting, bool all, struct text *t)
{
	const char *first = next_value(o, setting, "");
	struct setting_value s = {setting, ""};
	const struct selection nodes = {has_value, &s, all};

	if (!first)
		return;
	/* Show the name "flow cache". The flag --for and JSON output keep the older name of this
	 * setting, for compatibility. */
	text_add(t, LABEL,
		 setting == SETTING_FAST_PATH ? "flow cache" : overview_settings[setting].name);
	if (*next_value(o, setting, NULL) && !next_value(o, setting, first)) {
		text_add(t, "%s\n", first);
		return;
	}
	for (s.value = first; s.value; s.value = next_value(o, setting, s.value))
		add_names(o, nodes, FACT_NAME("%s%s (", s.value == first ? "" : ", ", s.value), ")",
			  t);
	s.value = "";
	add_names(o, nodes, ", unknown (", ")", t);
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
			if (strcmp(v->object.version, last) > 0 &&
			    (!next || strcmp(v->object.version, next) < 0))
				next = v->object.version;
		}
		if (!next)
			break;
		for (size_t i = 0; i < o->n; i++)
			n += strcmp(o->v[i].object.version, next) == 0;
		text_add(t, shown ? "%s" : LABEL, shown ? ", " : "version");
		text_add(t, "%s on %zu", next, n);
		last = next;
	}
	text_add(t, shown ? "\n" : "");
}

static bool is_at_step(const struct overview_node *a, const void *other)
{
	const struct overview_node *b = other;

	return strcmp(a->object.backend, b->object.backend) == 0 &&
	       strcmp(a->object.also, b->object.also) == 0 &&
	       a->object.drained == b->object.drained && a->object.changes == b->object.changes;
}

static void add_step(const struct overview *o, const struct overview_node *first, struct text *t)
{
	add_names(o, (struct selection){is_at_step, first}, "", "", t);
	if (*first->object.also && first->object.drained)
		text_add(t, ": sends only over %s, and still accepts %s from others\n",
			 first->object.backend, first->object.also);
	else if (*first->object.also)
		text_add(t, ": is migrating its peers between %s and %s\n", first->object.backend,
			 first->object.also);
	else if (first->object.changes)
		text_add(t, ": has only %s\n", first->object.backend);
	else
		text_add(t, ": has only %s. flannel or Loden 0.2.0 runs there: upgrade it first\n",
			 first->object.backend);
}

/* Writes a line for each step of a backend change, with the nodes at that step. */
static void add_change(const struct overview *o, struct text *t)
{
	const struct overview_node *steps[OVERVIEW_FAULTS];
	bool changes = false;
	size_t n = 0;

	for (const struct overview_node *v = o->v; v < o->v + o->n; v++) {
		bool known = !*v->object.backend || n == ARRAY_SIZE(steps);

		for (size_t i = 0; i < n; i++)
			known = known || is_at_step(v, steps[i]);
		if (!known)
			steps[n++] = v;
		changes |= *v->object.also;
	}
	for (size_t i = 0; i < n && changes; i++) {
		text_add(t, LABEL, i ? "" : "change");
		add_step(o, steps[i], t);
	}
}

/* Writes where the overview's data comes from. Names the nodes whose stored report is used because
 * their agent did not answer. Counts the nodes that look healthy only according to their Node
 * object and Events. */
static void add_source(const struct overview *o, struct text *t)
{
	size_t n = 0;

	add_names(o, (struct selection){has_only_report},
		  FACT_NAME(LABEL "the reports of ", "source"),
		  " in their Leases, because these agents could not be queried\n", t);
	for (const struct overview_node *v = o->v; v < o->v + o->n; v++)
		n += !v->record->source &&
		     (v->state == OVERVIEW_OK || v->state == OVERVIEW_EARLIER);
	if (n)
		text_add(t,
			 LABEL "Node conditions and Events for %zu without a report; a new fault "
			       "appears after 30 s to 10 min\n",
			 "source", n);
}

void overview_report(const struct overview *o, bool all, struct text *t)
{
	if (!o->n_faults) {
		text_add(t, "No fault is reported on %zu node%s.", o->n, o->n == 1 ? "" : "s");
		overview_outcomes_add_unknown(o, t);
		text_add(t, "\n");
	}
	add_faults(o, all, t);
	add_others(o, all, t);
	add_notes(o, all, t);
	add_outcomes(o, all, t);
	for (size_t i = 0; i < SETTING__COUNT; i++) {
		if (i != SETTING_CLUSTER_POLICIES) /* usually unused, so not shown */
			add_setting(o, i, all, t);
	}
	add_change(o, t);
	add_versions(o, t);
	add_source(o, t);
	if (!o->n_faults)
		return;
	text_add(t, LABEL "%zu of %zu nodes need attention\n" LABEL, "summary", o->n_faults, o->n,
		 "next");
	overview_add_next(o, t);
	text_add(t, "\n");
}

/* ---- waiting ---- */

static bool lacks(const struct overview_node *n, const void *wanted)
{
	for (size_t i = 0; i < SETTING__COUNT; i++) {
		if (strcmp(wanted, FACT_NAME("%s=%s", overview_settings[i].name,
					     n->status.setting[i])) == 0)
			return false;
	}
	return n->state != OVERVIEW_NOT_LINUX;
}

static bool awaits_dns(const struct overview_node *n, const void *arg _unused_)
{
	return !n->status.is_idle && n->status.outcomes[OUTCOME_DNS].is_pending;
}

static bool add_pending(const struct overview *o, struct selection nodes, const char *what,
			struct text *t)
{
	return add_names(o, nodes, FACT_NAME(LABEL "for %s on ", "waiting", what), "\n", t);
}

bool overview_pending(const struct overview *o, const char *wanted, struct text *t)
{
	static const struct setting_value changing = {SETTING_BACKEND, "changing"};
	bool pending =
		add_pending(o, (struct selection){has_value, &changing}, "the backend change", t);

	if (!*wanted)
		pending |= add_pending(o, (struct selection){awaits_dns}, "cluster DNS", t);
	for (size_t n; *wanted; wanted += n + (wanted[n] == ',')) {
		const char *one = FACT_NAME("%.*s", (int)strcspn(wanted, ","), wanted);

		n = strcspn(wanted, ",");
		pending |= add_pending(o, (struct selection){lacks, one}, one, t);
	}
	return pending;
}
