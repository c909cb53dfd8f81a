/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_ALLOWLIST_H
#define WIRE_CNI_ALLOWLIST_H
/* The sysctls that the plugin tuning may set: a text with one regular expression a line.
 *
 * The reference plugin uses Go's regexp, and Loden uses POSIX extended expressions (regex(7)). This
 * Go syntax is translated: \d, \w, \s, (?:…) and lazy repetitions. Other syntax that only Go knows
 * is an error, because it would have another meaning. */

#include "base/arena.h"
#include "base/err.h"

/* Returns 0 if an expression matches a part of `key`, spelled as in the configuration. Otherwise
 * returns -EPERM, or -EINVAL for an invalid expression. */
int cni_allowlist_check(const char *text, const char *key, struct arena *a, struct err *err);

#endif
