/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_FLAGS_H
#define DIAG_WIRE_FLAGS_H
/* The command line of another Go program: kubelet, containerd, CRI-O.
 *
 * A flag has one or two dashes. Its value follows "=", or is the next word. kubelet takes "_" for
 * "-" in a name. Flags end at "--".
 *
 * `args` ends with NULL, and begins with the program. `names` are the names of one flag, with
 * blanks between them: "config c". NULL = the flag is not given.
 */

#include "base/base.h"

/* Of several, the last one wins. */
const char *flags_value(char *const args[], const char *names);
/* "true", "false", or the value if it is neither. Such a flag never takes the next word. */
const char *flags_bool(char *const args[], const char *names);
/* For a list: each time that it is given. Start with *at = args. */
const char *flags_next(char *const **at, const char *names);

#endif
