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

/* Returns the id by which `command` reports the fault, from the fault's own catalogue row, or
 * NULL. */
const char *ids_of(enum fault f, enum ids_command command);
/* Formats `text`, from the fault's catalogue row, as a sentence. Each placeholder is replaced by
 * the row's example value, or else by its name in upper case. */
const char *ids_sentence(enum fault f, const char *text, struct arena *a);
/* Returns the fault's fix for the usual case. If the fault has no fix, returns its advice. */
const char *ids_fix(enum fault f, struct arena *a);
/* Writes the fault ids of each command with their meanings, grouped by subject. */
void ids_list(struct buffer *out, struct arena *a);

#endif
