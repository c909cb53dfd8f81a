/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_COMMAND_H
#define WIRE_COMMAND_H
/* Commands of the configuration, as flannel reads them. There is no shell: the text is split at
 * white space (Go's strings.Fields), and then $NAME and ${NAME} are replaced in each word (Go's
 * os.Expand). So the value of a variable is never split into words, and quotes are ordinary
 * characters. */

#include "base/arena.h"

/* Splits the command into words, and returns them as a NULL-terminated array. `environment` is a
 * NULL-terminated array of "NAME=value". An undefined variable expands to "". */
char **command_parse(const char *text, char *const environment[], struct arena *a);

/* Returns whether the command contains shell syntax, such as a pipe or quotes. */
bool command_expects_shell(const char *text);

/* Removes white space from both ends of a command's output (Go's strings.TrimSpace). Moves *text,
 * and returns how many bytes are left. */
size_t command_trim(const char **text, size_t n);

#endif
