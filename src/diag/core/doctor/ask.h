/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_ASK_H
#define DIAG_CORE_DOCTOR_ASK_H
/* How a check reads the facts (model/facts.h).
 *
 * A check asks for facts, and keeps those that prove its finding. If it finds nothing, and a fact
 * that it asked for is not known, the result is "unknown". The words of a finding can contain names
 * in braces, such as {link}; the check gives their values.
 */

#include "model/facts.h"

#define ASK_WORDS     10
#define ASK_WORD_SIZE 480
#define ASK_COMMANDS  "{commands}\n"

struct ask {
	const char *facts;
	struct text missing;  /* names of the facts that are not known */
	struct text proof;    /* a line each */
	struct text commands; /* lines for the remedy, in place of ASK_COMMANDS */
	size_t n_words;

	struct {
		const char *name;
		char value[ASK_WORD_SIZE]; /* several have "\n" between them */
	} words[ASK_WORDS];
};

/* False: the fact is not known. */
bool ask_fact(struct ask *a, const char *name, struct fact *ret);
/* The next member of a list; `prefix` is its name. Start with *at = NULL. */
bool ask_next(struct ask *a, const char **at, const char *prefix, struct fact *ret);
/* 0 if the fact is not known, or no number. */
uint64_t ask_number(struct ask *a, const char *name);

/* What the agent says about its backend and links (backend/node_of.h): the word that follows `word`
 * in the first network that has it. False: none has it, or it is not known. */
bool ask_network(struct ask *a, const char *word, char ret[FACT_VALUE_SIZE]);
/* The fact "uplink". False: there is no uplink, or it is not known. */
bool ask_uplink(struct ask *a, struct fact *ret);
/* Is it the overlay, the pods' bridge, or the interface of a ptp pod? */
bool ask_is_our_link(struct ask *a, const char *link);
/* Does the node need this link, or a port of it, to reach other machines? Then no remedy takes it
 * or its address away. True also if that is not known. */
bool ask_needs_link(struct ask *a, const char *link);

/* Does a program of this name run here? Names have at most 15 letters. If it is not known, the
 * result is false, and the check unknown. */
bool ask_runs(struct ask *a, const char *program);

/* Is this the fact's value? Then the fact is a proof. */
bool ask_is(struct ask *a, const char *name, const char *value);
/* Keeps a fact as a proof. */
void ask_prove(struct ask *a, const struct fact *f);
/* Gives {name} its value. Again: one more value, unless there is no room for all of it. A sentence
 * then has all of them, and the remedy has its line once for each. */
void ask_word(struct ask *a, const char *name, const char *value);
/* The same, unless {name} has a value: some commands take only one. */
void ask_word_once(struct ask *a, const char *name, const char *value);

#endif
