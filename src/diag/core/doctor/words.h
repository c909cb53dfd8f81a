/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_WORDS_H
#define DIAG_CORE_DOCTOR_WORDS_H
/* Puts values into the words of a check: {link} becomes eth0. Without values (`a` NULL) it becomes
 * LINK, for readers who have no node at hand. */

#include "diag/core/doctor/ask.h"

/* A sentence. Several values become "eth0, eth1". */
void words_fill(const char *words, const struct ask *a, struct text *t);

/* Commands, a line each. Values are quoted for the shell, and a line with a word that has several
 * values is repeated for each. A line that begins with {kind=UFW} is only for that value. */
void words_fill_remedy(const char *lines, const struct ask *a, struct text *t);

#endif
