/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_COMMAND_H
#define WIRE_COMMAND_H
/* Commands of the configuration, as flannel reads them. There is no shell: the text is split at
 * white space (Go's strings.Fields), and then $NAME and ${NAME} are replaced in each word (Go's
 * os.Expand). So a value never makes more words, and quotes mean nothing. */

#include "base/arena.h"

/* The words, and NULL. `environment` has "NAME=value", and ends with NULL. A variable that it does
 * not have is empty. */
char **command_parse(const char *text, char *const environment[], struct arena *a);

/* Does it look as if it was written for a shell? */
bool command_expects_shell(const char *text);

/* Takes white space off both ends of a command's output (Go's strings.TrimSpace). Moves *text, and
 * returns how many bytes are left. */
size_t command_trim(const char **text, size_t n);

#endif
