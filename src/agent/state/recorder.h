/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_STATE_RECORDER_H
#define AGENT_STATE_RECORDER_H
/* Keeps what happens on this node for `loden history`, in <state-dir>/history. It listens to the
 * log; core/status/history.h says which events are kept, and what the file looks like.
 *
 * A full file becomes history.old, and the older one is deleted: together they have at most
 * 2 * RECORDER_FILE_BYTES. What happens again and again is one line, which is written in its place
 * at most once in RECORDER_PAUSE_MS, so that a storm of repairs keeps no disk busy. Nothing is
 * forced to the disk: after a power failure the last half minute can be missing.
 */

#include "base/log.h"

#define RECORDER_NAME	    "history"
#define RECORDER_OLD_NAME   "history.old"
#define RECORDER_FILE_BYTES (128u << 10)
#define RECORDER_PAUSE_MS   30000

/* For log_init(): writes the line to standard error, and keeps it once the recorder is open. */
void recorder_log(enum log_level level, const char *event, const char *line);

/* Begins with the start of this agent. Only one agent may do so: call it with the lock. */
void recorder_open(const char *state_dir);

/* Writes what had to wait, if it is time. Call it when the agent is awake anyway, and with `all`
 * when it ends. */
void recorder_write(bool all);

#endif
