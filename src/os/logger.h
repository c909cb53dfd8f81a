/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_LOGGER_H
#define OS_LOGGER_H
/* Writes log lines to standard error, each with one write(2): time in UTC, level, event, key=value.
 *
 *	2026-11-21T13:29:53.517Z warn lease.bad key="10.244.9.0-24" why="…"
 *
 * If standard error is systemd's journal, the line begins with its priority ("<4>"), so that
 * `journalctl -p warning` finds it.
 *
 * Texts for people (why=, problem=, flags=) come last. They may contain quotes, and end with the
 * line. Control bytes are written as \xNN, even if a caller forgot to escape them.
 */

#include "base/log.h"

/* Writes one log line. Pass this function to log_init(). */
void logger_stderr(enum log_level level, const char *event, const char *line);

#endif
