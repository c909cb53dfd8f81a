/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_STATE_RECORDER_H
#define AGENT_STATE_RECORDER_H
/* Records events of this node for `loden history`, in <state-dir>/history. The events are taken
 * from the log. core/status/history.h defines which events are kept, and the file's format.
 *
 * A full file replaces history.old, so both together have at most 2 * RECORDER_FILE_BYTES. A
 * repeated event is one line. After the first few repeats, that line is updated in place at most
 * once in RECORDER_PAUSE_MS, so that a storm of repairs does not keep the disk busy. Nothing is
 * synced to the disk, so after a power failure the last half minute can be missing. */

#include "base/log.h"

#define RECORDER_NAME	    "history"
#define RECORDER_OLD_NAME   "history.old"
#define RECORDER_FILE_BYTES (128u << 10)
#define RECORDER_PAUSE_MS   30000

/* Writes the line to standard error, and records it once the recorder is open. Pass this function
 * to log_init(). */
void recorder_log(enum log_level level, const char *event, const char *line);

/* Opens the history, and records the start of this agent. Only the agent that holds the lock may
 * call it. */
void recorder_open(const char *state_dir);

/* Writes the delayed updates that are due, or every delayed update if `all` is true. Call it when
 * the agent is awake anyway, and with `all` when the agent exits. */
void recorder_write(bool all);

#endif
