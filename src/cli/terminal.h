/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_TERMINAL_H
#define CLI_TERMINAL_H
/* The standard output of commands. */

#include "base/buffer.h"

/* Routes stdout through view/layout.h, if it is a terminal. `forced` is the value of --terminal,
 * "COLUMNS" or "COLUMNS,color", for a terminal behind `kubectl exec`; NULL = not given. A pipe is
 * wrapped at `pipe_columns`; 0 = not at all. Returns false if `forced` is invalid. */
bool terminal_start(const char *forced, unsigned pipe_columns);
/* Returns a buffer that passes each complete line on to stdout. */
struct buffer *terminal_stdout(void);

#endif
