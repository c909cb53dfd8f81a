/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_EXPLAIN_IDS_H
#define DIAG_CORE_EXPLAIN_IDS_H
/* Presents the catalogue of faults (model/faults/fault.h) without facts from a node. */

#include "base/arena.h"
#include "base/buffer.h"
#include "model/faults/fault.h"

enum ids_command {
	IDS_STATUS,
	IDS_DOCTOR,
	IDS_WHY,
	IDS__COUNT,
};

extern const char *const ids_commands[IDS__COUNT];

/* Returns the id that the fault's own row has for a command, or NULL. */
const char *ids_of(enum fault f, enum ids_command command);
/* Returns a text of the row as a sentence. Placeholders get the row's example, or become names in
 * upper case. */
const char *ids_sentence(enum fault f, const char *text, struct arena *a);
/* Returns the usual alternative of the fault's fix, or else its advice. */
const char *ids_fix(enum fault f, struct arena *a);
/* Writes the ids of each command by subject, with their meanings. */
void ids_list(struct buffer *out, struct arena *a);

#endif
