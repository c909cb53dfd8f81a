/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_ASK_H
#define DIAG_CORE_DOCTOR_ASK_H
/* How a check reads the facts (model/health/facts.h).
 *
 * A check reads facts, and keeps those that prove its finding. If it finds nothing, and a fact that
 * it tried to read is not known, the result is "unknown". The check also sets the placeholders in
 * its fault's texts, such as {link}. */

#include "model/faults/template.h"
#include "model/health/facts.h"

struct ask {
	const char *facts;
	/* The names of the facts that the check needs, but that are not known. */
	struct text missing;
	struct text proof;    /* the facts that prove the finding, one on each line */
	struct text commands; /* the lines that replace the placeholder {commands} in the fix */
	struct template_values values;
};

/* Reads a fact. If the fact is not known, records it as missing and returns false. */
bool ask_fact(struct ask *a, const char *name, struct fact *ret);
/* Records a fact as missing, with a reason. The check's result is then "unknown", unless the check
 * finds its fault. */
void ask_miss(struct ask *a, const char *name, const char *why);
/* Reads the next member of the list that is named `prefix`. Start with *at = NULL. */
bool ask_next(struct ask *a, const char **at, const char *prefix, struct fact *ret);
/* Returns the fact's value as a number, or 0 if the fact is not known or not numeric. */
uint64_t ask_number(struct ask *a, const char *name);

/* Reads the word that follows `word` in the first "network/" fact that contains `word`. The
 * "network/" facts describe the agent's backend and interfaces (backend/node_of.h). Returns false
 * if no known fact contains `word`. */
bool ask_network(struct ask *a, const char *word, char ret[FACT_VALUE_SIZE]);
/* Reads the fact "uplink". Returns false if the node has no uplink, or if the fact is not known. */
bool ask_uplink(struct ask *a, struct fact *ret);
/* Returns whether `link` is the overlay, the pod bridge, or the interface of a ptp pod. */
bool ask_is_our_link(struct ask *a, const char *link);
/* Returns whether the node needs this interface, or one of its ports, to reach other machines.
 * Returns true if the facts do not show the answer. No fix may remove a needed interface or its
 * address. */
bool ask_needs_link(struct ask *a, const char *link);

/* Returns whether a program of this name runs on the node. The name has at most 15 characters. If
 * the process list is not known, returns false, and the check's result becomes "unknown". */
bool ask_runs(struct ask *a, const char *program);

/* Returns whether the fact has this value. If so, the fact is kept as a proof of the finding. */
bool ask_is(struct ask *a, const char *name, const char *value);
/* Keeps a fact as a proof, which the report prints with the finding. */
void ask_prove(struct ask *a, const struct fact *f);
/* Adds a value to the placeholder {name} (model/faults/template.h). */
void ask_fill(struct ask *a, const char *name, const char *value);
/* Sets the placeholder {name}, unless it already has a value. Some commands take only one value. */
void ask_fill_once(struct ask *a, const char *name, const char *value);
/* Returns whether each placeholder has room for another address or interface name. Call it before
 * filling several placeholders of one command, so that all get the same number of values. */
bool ask_has_room(const struct ask *a);
/* Discards the proofs and placeholder values that were added since the copy `before` was made. */
void ask_revert(struct ask *a, const struct ask *before);

#endif
