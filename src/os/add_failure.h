/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_ADD_FAILURE_H
#define OS_ADD_FAILURE_H
/* Reports to the agent that pods get no network. The CNI plugin writes the error of a failed ADD to
 * a file beside subnet.env, and deletes the file after the next ADD that succeeds. Errors in this
 * module are ignored, and never affect a pod.
 *
 * The file has one line: the monotonic time in ms, a blank, and the error. The time is 0 after a
 * single failure, which also happens when a pod is deleted while it starts. */

#include "base/text.h"

#define ADD_FAILURE_SUFFIX   ".loden-error"
/* How long the agent reports a failed ADD. kubelet retries within 15 s, which renews the record. */
#define ADD_FAILURE_SHOWN_MS 60000

void add_failure_write(const char *subnet_file, const char *error);
void add_failure_clear(const char *subnet_file);
/* Appends the recorded error to `ret`, and returns true, if several ADDs in a row have failed and
 * the last failure is at most ADD_FAILURE_SHOWN_MS old. */
bool add_failure_read(const char *subnet_file, struct text *ret);

#endif
