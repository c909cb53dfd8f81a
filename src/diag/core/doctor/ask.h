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
	struct text missing;  /* names of the facts that are not known */
	struct text proof;    /* a line each */
	struct text commands; /* lines for the fix, in place of {commands} */
	struct template_values values;
};

/* Reads a fact. Returns false, and records it as missing, if it is not known. */
bool ask_fact(struct ask *a, const char *name, struct fact *ret);
/* Records a fact as missing, with a reason. Unless the check finds its fault, its result is then
 * "unknown". */
void ask_miss(struct ask *a, const char *name, const char *why);
/* Reads the next member of the list that is named `prefix`. Start with *at = NULL. */
bool ask_next(struct ask *a, const char **at, const char *prefix, struct fact *ret);
/* Returns the fact's number, or 0 if the fact is not known or no number. */
uint64_t ask_number(struct ask *a, const char *name);

/* Reads the word after `word` in the first "network/" fact that has it. These facts describe the
 * agent's backend and interfaces (backend/node_of.h). Returns false if no known one has it. */
bool ask_network(struct ask *a, const char *word, char ret[FACT_VALUE_SIZE]);
/* Reads the fact "uplink". Returns false if there is no uplink, or if it is not known. */
bool ask_uplink(struct ask *a, struct fact *ret);
/* Returns whether `link` is the overlay, the pod bridge, or the interface of a ptp pod. */
bool ask_is_our_link(struct ask *a, const char *link);
/* Returns whether the node needs this interface, or a port of it, to reach other machines; true
 * also if that is not known. No fix may remove such an interface or its address. */
bool ask_needs_link(struct ask *a, const char *link);

/* Returns whether a program of this name, at most 15 characters, runs here. If that is not known,
 * it returns false, and the check becomes unknown. */
bool ask_runs(struct ask *a, const char *program);

/* Returns whether the fact has this value, and if so, keeps it as a proof. */
bool ask_is(struct ask *a, const char *name, const char *value);
/* Keeps a fact as a proof. */
void ask_prove(struct ask *a, const struct fact *f);
/* Adds a value to the placeholder {name} (model/faults/template.h). */
void ask_fill(struct ask *a, const char *name, const char *value);
/* The same, unless {name} has a value: some commands take only one. */
void ask_fill_once(struct ask *a, const char *name, const char *value);
/* Returns whether each placeholder has room for another address or interface name. Placeholders of
 * one command need this check, so that they get the same number of values. */
bool ask_has_room(const struct ask *a);
/* Discards the proofs and placeholder values that were added since the copy `before` was made. */
void ask_revert(struct ask *a, const struct ask *before);

#endif
