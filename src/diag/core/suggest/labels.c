/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/labels.h"

#include <string.h>

#include "core/flows/workloads.h"

#define DIGITS		"0123456789"
#define SEPARATORS	"-._" /* the characters that separate the words in a name */
/* The minimum length of a generated name suffix, in characters. Shorter suffixes such as "-v2" and
 * "-1" are chosen by people. */
#define SUFFIX_MIN_LONG 4

static const char *const naming_keys[] = {
	"app.kubernetes.io/name",     "app",	   "k8s-app", "app.kubernetes.io/component",
	"app.kubernetes.io/instance", "component", "name",
};
static const char *const part_keys[] = {"app.kubernetes.io/component", "component"};
static const char *const installation_keys[] = {"app.kubernetes.io/instance", "release"};
static const char *const shared_keys[] = {"app.kubernetes.io/part-of",
					  "app.kubernetes.io/managed-by", "heritage"};
/* Keys with these endings change their value with a release or a deployment. */
static const char *const unstable_endings[] = {"version", "chart",     "hash",	     "revision",
					       "commit",  "uid",       "run-id",     "run_id",
					       "sha",	  "timestamp", "generation", "/rev"};
/* Endings of label keys that name a role. Pods with different values for such a key have different
 * roles. */
static const char *const role_endings[] = {"component", "role", "tier"};
static const char *const node_keys[] = {"node", "nodename", "node-name", "hostname"};
static const char *const states[] = {"primary", "master",   "leader",  "active", "replica",
				     "slave",	"follower", "standby", "true",	 "false"};

/* Returns the index of `word` in `words`, or `n` if it is not there. */
static size_t place_in(const char *const *words, size_t n, const char *word)
{
	size_t i = 0;

	while (i < n && strcasecmp(words[i], word) != 0)
		i++;
	return i;
}

#define PLACE_IN(words, word)  place_in(words, ARRAY_SIZE(words), word)
#define IS_ONE_OF(words, word) (PLACE_IN(words, word) < ARRAY_SIZE(words))

/* Returns whether the `n` bytes of `key` end with one of the endings. */
static bool ends_with_one(const char *const *endings, size_t n_endings, const char *key, size_t n)
{
	for (size_t i = 0; i < n_endings; i++) {
		const size_t n_ending = strlen(endings[i]);

		if (n >= n_ending && strncasecmp(key + n - n_ending, endings[i], n_ending) == 0)
			return true;
	}
	return false;
}

/* Returns whether the label identifies one run of a task. Controllers number their runs, or end the
 * run names with five random consonants and digits. */
static bool names_a_run(const struct workload *w, const char *key, const char *value)
{
	const bool lasts = workloads_is_lasting(w);
	const char *suffix = value + strlen(value);

	while (suffix > value && !strchr("-_", suffix[-1]))
		suffix--;
	/* For example tekton.dev/taskRun. */
	if (text_ends(key, LABELS_JOB_KEY) || text_ends(key, "Run"))
		return true;
	if (suffix == value)
		return !lasts && value[0] && !value[strspn(value, DIGITS)];
	if (lasts)
		return strpbrk(suffix, DIGITS) && strlen(suffix) >= SUFFIX_MIN_LONG;
	return strpbrk(suffix, DIGITS) || (strlen(suffix) == 5 && !strpbrk(suffix, "aeiouy"));
}

/* Returns whether the value has a number such as "1.2". */
static bool has_release_number(const char *value)
{
	for (const char *dot = strchr(value, '.'); dot; dot = strchr(dot + 1, '.')) {
		if (dot > value && strchr(DIGITS, dot[-1]) && strspn(dot + 1, DIGITS))
			return true;
	}
	return false;
}

/* Returns whether the value of the label "version" survives a rollout. This is true for a word such
 * as "canary", and if each version has its own workload, such as "reviews-v2" with Istio. */
static bool is_lasting_version(const struct workload *w, const char *value)
{
	return !strpbrk(value, DIGITS) || strstr(w->name, value);
}

static enum labels_class class_of(const struct workload *w, const char *key, const char *value)
{
	if (strcmp(value, WORKLOAD_LABEL_VARIES) == 0)
		return LABELS_UNSTABLE;
	if (strcmp(key, "version") == 0)
		return is_lasting_version(w, value) ? LABELS_VERSION : LABELS_UNSTABLE;
	if (ends_with_one(unstable_endings, ARRAY_SIZE(unstable_endings), key, strlen(key)))
		return LABELS_UNSTABLE;
	if (names_a_run(w, key, value))
		return LABELS_OF_RUN;
	if (has_release_number(value) && !IS_ONE_OF(naming_keys, key))
		return LABELS_UNSTABLE;
	if (IS_ONE_OF(shared_keys, key))
		return LABELS_SHARED;
	return IS_ONE_OF(states, value) && !IS_ONE_OF(naming_keys, key) ? LABELS_STATE : LABELS_OWN;
}

static bool is_worse(const struct labels_entry *a, const struct labels_entry *b)
{
	return a->class != b->class ? a->class > b->class : a->rank > b->rank;
}

const struct labels_entry *labels_ranked(const struct draft_workload *w, struct arena *a)
{
	struct labels_entry *all = NULL;
	size_t n = 0, room = 0;

	for (char *line = arena_strdup(a, w->labels), *end; (end = strchr(line, '\n'));
	     line = end + 1) {
		char *blank = line + strcspn(line, " \n");
		struct labels_entry e = {line, MIN(blank + 1, end)};
		size_t at = n;

		*end = *blank = '\0';
		e.class = class_of(w->of, e.key, e.value);
		e.rank = e.class == LABELS_SHARED ? PLACE_IN(shared_keys, e.key)
						  : PLACE_IN(naming_keys, e.key);
		if (e.class == LABELS_UNSTABLE)
			continue;
		all = arena_room(a, all, n++, &room, sizeof(*all));
		for (; at && is_worse(&all[at - 1], &e); at--)
			all[at] = all[at - 1];
		all[at] = e;
	}
	while (n && all[0].class <= LABELS_STATE && all[n - 1].class == LABELS_OF_RUN)
		n--;
	all = arena_room(a, all, n, &room, sizeof(*all));
	all[n] = (struct labels_entry){0};
	return all;
}

bool labels_is_naming_key(const char *key, size_t n)
{
	for (size_t i = 0; i < ARRAY_SIZE(naming_keys); i++) {
		if (strlen(naming_keys[i]) == n && strncmp(naming_keys[i], key, n) == 0)
			return true;
	}
	return false;
}

bool labels_is_role_key(const char *key, size_t n)
{
	return labels_is_naming_key(key, n) ||
	       ends_with_one(role_endings, ARRAY_SIZE(role_endings), key, n);
}

/* Returns whether the label's value is a node name. With a key such as "node", any value counts,
 * because the named node may have left the cluster. */
static bool names_a_node(const char *key, const char *value, const struct suggest_cluster *c)
{
	const char *slash = strrchr(key, '/');

	for (size_t i = 0; i < c->n_nodes; i++) {
		if (c->nodes[i].name && strcmp(c->nodes[i].name, value) == 0)
			return !IS_ONE_OF(naming_keys, key);
	}
	return IS_ONE_OF(node_keys, slash ? slash + 1 : key);
}

const char *labels_without_nodes(const char *labels, const struct suggest_cluster *c,
				 struct arena *a)
{
	_cleanup_(arena_fini) struct arena scratch = {0};
	const char *marked = "";

	for (char *line = arena_strdup(&scratch, netpol_sorted(labels, &scratch)), *end;
	     (end = strchr(line, '\n')); line = end + 1) {
		char *blank = line + strcspn(line, " \n");
		const char *value = MIN(blank + 1, end);

		*end = *blank = '\0';
		marked = arena_printf(&scratch, "%s%s %s\n", marked, line,
				      names_a_node(line, value, c) ? WORKLOAD_LABEL_VARIES : value);
	}
	return arena_strdup(a, marked);
}

/* Returns where `name` has `part` as whole words, or NULL. */
static const char *find_words(const char *name, const char *part)
{
	for (const char *at = name; part[0] && (at = strstr(at, part)); at++) {
		if ((at == name || strchr(SEPARATORS, at[-1])) &&
		    strchr(SEPARATORS, at[strlen(part)]))
			return at;
	}
	return NULL;
}

static bool is_selected_by(const struct draft_workload *w, const struct labels_entry *l,
			   struct arena *a)
{
	const char *term = arena_printf(a, "%s In %s", l->key, l->value);

	return text_has_line(w->selector, term, strlen(term));
}

/* Returns whether the selector has a label value that is a part of the workload's name. If `part`
 * is not NULL, the value must contain `part`. */
static bool selects_by_name(const struct draft_workload *w, const char *part, struct arena *a)
{
	for (const struct labels_entry *l = labels_ranked(w, a); l->key; l++) {
		if (is_selected_by(w, l, a) && find_words(w->of->name, l->value) &&
		    (!part || find_words(l->value, part)))
			return true;
	}
	return false;
}

const struct labels_entry *labels_of_installation(const struct draft_workload *w, struct arena *a)
{
	const bool is_named = selects_by_name(w, NULL, a);
	const struct labels_entry *best = NULL;
	const char *name = w->of->name;

	if (strcmp(w->of->kind, "Pod") == 0) /* a bare Pod may be named after one task or user */
		return NULL;
	/* A label value that is a part of the workload's name is as stable as the name. */
	for (const struct labels_entry *l = labels_ranked(w, a); l->key; l++) {
		const char *at = l->class == LABELS_OWN ? find_words(name, l->value) : NULL;
		const bool leads = at == name && (!is_named || strcmp(name, l->value) == 0);

		if (!at || !(leads || IS_ONE_OF(installation_keys, l->key)))
			continue;
		if (!best || strlen(l->value) > strlen(best->value))
			best = l;
	}
	return best && !selects_by_name(w, best->value, a) ? best : NULL;
}

const char *labels_if_general(const struct draft_workload *w, struct arena *a)
{
	const char *all = NULL;

	for (const struct labels_entry *l = labels_ranked(w, a); l->key; l++) {
		const bool names_app =
			IS_ONE_OF(naming_keys, l->key) && !IS_ONE_OF(part_keys, l->key);

		if (!is_selected_by(w, l, a))
			continue;
		if (names_app || l->class == LABELS_OF_RUN || find_words(w->of->name, l->value))
			return NULL;
		all = arena_printf(a, "%s%s%s=%s", all ?: "", all ? "," : "", l->key, l->value);
	}
	return all;
}

bool labels_are_of_job(const struct draft_workload *w)
{
	return netpol_selects(LABELS_JOB_KEY " Exists\n", w->labels);
}

/* Returns whether the selector term may match some pods of the workload and not others. Job labels
 * are never undecided: a CronJob's pods always have a job name, and never the name of an unrelated
 * Job. */
static bool is_undecided(const struct netpol_term *term)
{
	if (text_begins(term->key, LABELS_JOB_KEY " ") ||
	    text_begins(term->key, "batch.kubernetes.io/"))
		return false;
	return term->has && text_begins(term->has, WORKLOAD_LABEL_VARIES "\n");
}

bool labels_may_match(const char *selector, const struct draft_workload *w)
{
	for (struct netpol_term term; netpol_next_term(&selector, w->labels, &term);) {
		if (!term.holds && !is_undecided(&term))
			return false;
	}
	return true;
}

bool labels_must_match(const char *selector, const struct draft_workload *w)
{
	for (struct netpol_term term; netpol_next_term(&selector, w->labels, &term);) {
		if (!term.holds || is_undecided(&term))
			return false;
	}
	return true;
}

bool labels_vary(const struct draft_workload *w, const char *key, struct arena *a)
{
	return netpol_selects(arena_printf(a, "%s In " WORKLOAD_LABEL_VARIES "\n", key), w->labels);
}
