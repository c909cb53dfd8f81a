/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_TERMINAL_H
#define CLI_TERMINAL_H
/* Lays out the standard output of commands for a terminal. */

#include "base/buffer.h"

/* Sends stdout through view/layout.h if stdout is a terminal. `forced` is the value of --terminal,
 * or NULL. It describes a terminal behind `kubectl exec`, as "COLUMNS" or "COLUMNS,color". Output
 * to a pipe is wrapped at `pipe_columns`, unless that is 0. Returns false if `forced` is
 * invalid. */
bool terminal_start(const char *forced, unsigned pipe_columns);
/* Returns a buffer that passes each complete line on to stdout. */
struct buffer *terminal_stdout(void);

#endif
