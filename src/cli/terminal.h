/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_TERMINAL_H
#define CLI_TERMINAL_H
/* Lays out a command's output for a terminal: wraps lines with a hanging indent, and colours their
 * labels. Commands and YAML are never broken, so that users can paste them. */

#include <stdbool.h>

/* Puts the filter in front of stdout, if that is a terminal. `forced` is the value of --terminal,
 * "COLUMNS" or "COLUMNS,color", for a terminal behind `kubectl exec`; NULL = not given. A pipe is
 * wrapped at `pipe_columns`; 0 = not at all. Returns false if `forced` is invalid. */
bool terminal_start(const char *forced, unsigned pipe_columns);

#endif
