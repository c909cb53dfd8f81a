/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_FLAGS_H
#define DIAG_WIRE_FLAGS_H
/* Parses the command line of another Go program, such as kubelet, containerd or CRI-O.
 *
 * A flag has one or two dashes. Its value follows "=", or is the next word. kubelet takes "_" for
 * "-" in a name. Flags end at "--".
 *
 * `args` ends with NULL, and begins with the program. `names` are the names of one flag, with
 * blanks between them: "config c". The functions return NULL if the flag is not given.
 */

#include "base/base.h"

/* Returns the flag's value. If the flag is repeated, returns the last value. */
const char *flags_value(char *const args[], const char *names);
/* Returns "true" or "false" for a Boolean flag, or the raw value if it is not a valid Boolean. A
 * Boolean flag never takes the next word as its value. */
const char *flags_bool(char *const args[], const char *names);
/* Returns the next value of a flag that may be repeated. Start with *at = args. */
const char *flags_next(char *const **at, const char *names);

#endif
