/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_EXPLAIN_IDS_H
#define DIAG_CORE_EXPLAIN_IDS_H
/* Lists the ids of doctor, status and why in one form. Their texts come from their own rows. */

#include "base/arena.h"

/* An id has an entry for each command that reports it. */
struct ids_entry {
	const char *id;
	const char *command; /* "doctor", "status" or "why" */
	const char *group;   /* its heading in the list of all ids */
	const char *means;
	const char *effect; /* NULL = the row has none */
	const char *steps;  /* commands, a line each; # explains */
	struct ids_entry *next;
};

/* Returns all entries. Those of one group follow each other. */
const struct ids_entry *ids_all(struct arena *a);

#endif
