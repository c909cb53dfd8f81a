/* SPDX-License-Identifier: Apache-2.0 */
#include "keywords.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "diag/model/facts_table.h"

#define SEPARATORS " /\n"

struct words {
	char v[400][64];
	size_t n;
};

static struct words keywords;

static size_t index_of(const struct words *w, const char *word, size_t len)
{
	size_t i = 0;

	while (i < w->n && (strncmp(w->v[i], word, len) != 0 || w->v[i][len]))
		i++;
	return i;
}

static void add(struct words *w, const char *word)
{
	const size_t len = strcspn(word, SEPARATORS);

	assert(w->n < ARRAY_SIZE(w->v));
	if (islower(word[0]) || (w != &keywords && isalpha(word[0])))
		if (len < sizeof(w->v[0]) && index_of(w, word, len) == w->n)
			snprintf(w->v[w->n++], sizeof(w->v[0]), "%.*s", (int)len, word);
}

static void find_keywords(void)
{
	static const char *const lists[] = {"met/",	"seen/",    "firewall/", "route/", "link/",
					    "network/", "between/", "heard/",	 "probe/", "named/",
					    "pod/",	"holder/",  "lookup/"};

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		for (const char *at = facts_table_find(lists[i])->words; at; at = strchr(at, ' ')) {
			at += *at == ' ';
			if (strcspn(at, " ") <= strcspn(at, "P_"))
				add(&keywords, at); /* if it is a valid Kubernetes name */
		}
}

/* Some names mean something: those of kube-proxy, Loden, the kernel and other programs. */
static void add_name(struct words *names, const char *name)
{
	static const char *const reserved[] = {"KUBE-",
					       "kube",
					       "CNI-",
					       "cali-",
					       "ufw",
					       "firewall",
					       "loden",
					       "flannel",
					       "veth",
					       "tailscale",
					       "lo",
					       "nodelocaldns",
					       "in_denied",
					       "out_denied",
					       "other_address",
					       "from_outside",
					       "routed",
					       "to_unassigned",
					       "default",
					       "input",
					       "output",
					       "forward",
					       "prerouting",
					       "postrouting",
					       "filter",
					       "cluster-ips-check",
					       "talos"};

	for (size_t i = 0; i < ARRAY_SIZE(reserved); i++)
		if (text_begins(name, reserved[i]))
			return;
	if (index_of(&keywords, name, strcspn(name, SEPARATORS)) == keywords.n)
		add(names, name);
}

static void find_names(const char *facts, struct words *ret)
{
	static const char *const before[] = {
		" chain ",   " dev ", " uplink ",   " link ",	  " out ",	  " program ",
		"/inet/",    "/ip/",  "/ip6/",	    "/legacy/",	  "inside/from/", "inside/to/",
		"pod/shop/", " pod ", " hostname ", " subdomain "};

	for (size_t i = 0; i < ARRAY_SIZE(before); i++)
		for (const char *at = facts; (at = strstr(at, before[i])); at++)
			add_name(ret, at + strlen(before[i]));
}

/* All names at once, each to another keyword. Each rule also gets a keyword as its comment. */
static const char *renamed(const char *facts, const struct words *names, size_t round,
			   struct arena *a)
{
	const size_t size = 4 * strlen(facts) + 1;
	char *out = arena_array(a, char, size), *end = out;

	for (const char *at = facts; *at;) {
		const size_t len =
			strcspn(at, text_begins(at, "flannel") ? SEPARATORS : SEPARATORS ".:");
		const size_t i = len < sizeof(names->v[0]) ? index_of(names, at, len) : names->n;

		if (text_begins(at, "probe ") && !memmem(at, strcspn(at, "\n"), " comment ", 9))
			end += sprintf(end, "comment %s ", keywords.v[round]);
		end = i < names->n ? stpcpy(end, keywords.v[(round + i) % keywords.n])
				   : mempcpy(end, at, len);
		at += len;
		if (*at)
			*end++ = *at++;
	}
	return out;
}

int keywords_hold_story(const char *facts, honest_tell_fn *tell, const struct why *wanted)
{
	static size_t n_scenarios;
	static struct words names;
	const size_t stride = getenv("LODEN_SELDOM") || tell != why ? 1 : 16;

	if (!keywords.n)
		find_keywords();
	names.n = 0;
	find_names(facts, &names);
	for (size_t round = n_scenarios++ % stride; round < keywords.n; round += stride) {
		_cleanup_(arena_fini) struct arena a = {0};
		const char *other = renamed(facts, &names, round, &a);
		struct why got = {.n = 0};

		tell(other, &a, &got);
		if (got.result == wanted->result &&
		    why_verdict(&got)->cause == why_verdict(wanted)->cause)
			continue;
		fprintf(stderr, "[%s] becomes [%s] with the comment %s, and",
			fault_why(why_verdict(wanted)->cause)->id,
			fault_why(why_verdict(&got)->cause)->id, keywords.v[round]);
		for (size_t i = 0; i < names.n; i++)
			fprintf(stderr, " %s=%s", names.v[i], keywords.v[(round + i) % keywords.n]);
		fputc('\n', stderr);
		return 1;
	}
	return 0;
}
