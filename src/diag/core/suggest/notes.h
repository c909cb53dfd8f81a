/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_NOTES_H
#define DIAG_CORE_SUGGEST_NOTES_H
/* Lists of texts that have a maximum length, such as the notes of a topic or the names in a
 * warning. */

#include "diag/model/suggestion.h"

/* Adds a copy of the text to the list, unless the list already has the same text. */
void notes_add(struct suggestion_notes *notes, const char *text, struct arena *a);
/* Returns the list as one text: "a, b, and 3 more". */
const char *notes_join(const struct suggestion_notes *notes, struct arena *a);

#endif
