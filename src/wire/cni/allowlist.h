/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_ALLOWLIST_H
#define WIRE_CNI_ALLOWLIST_H
/* Checks the allowlist of sysctls that the tuning plugin may set. The allowlist has one regular
 * expression on each line.
 *
 * The reference plugin uses Go's regexp, and Loden uses POSIX extended expressions (regex(7)). This
 * Go syntax is translated: \d, \w, \s, (?:…) and lazy repetitions. Other syntax that only Go knows
 * is an error, because it would have another meaning. */

#include "base/arena.h"
#include "base/err.h"

/* Returns 0 if a regular expression in the allowlist `text` matches a part of the sysctl name
 * `key`. The name is spelled as in the CNI configuration. Otherwise returns -EPERM, or -EINVAL for
 * an invalid expression. */
int cni_allowlist_check(const char *text, const char *key, struct arena *a, struct err *err);

#endif
