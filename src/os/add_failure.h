/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_ADD_FAILURE_H
#define OS_ADD_FAILURE_H
/* Tells the agent that pods get no network. The CNI plugin writes the error of a failed ADD to a
 * file beside subnet.env, and deletes it after the next ADD that succeeds. Best effort: no error
 * here affects a pod.
 *
 * The file has one line: the monotonic time in ms, a blank, and the error. The time is 0 after a
 * single failure, which also happens when a pod is deleted while it starts. */

#include "base/text.h"

#define ADD_FAILURE_SUFFIX   ".loden-error"
#define ADD_FAILURE_SHOWN_MS 60000 /* kubelet tries again within 15 s */

void add_failure_write(const char *subnet_file, const char *error);
void add_failure_clear(const char *subnet_file);
/* Appends the error, and returns true, if several ADDs in a row have failed and the last failure is
 * at most ADD_FAILURE_SHOWN_MS old. */
bool add_failure_read(const char *subnet_file, struct text *ret);

#endif
