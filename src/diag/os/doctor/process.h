/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_PROCESS_H
#define DIAG_OS_DOCTOR_PROCESS_H
/* Reads this node's processes from /proc, for the collectors. */

#include "base/arena.h"

#define PROCESS_NAME_SIZE 16 /* TASK_COMM_LEN */

struct host_process {
	int pid;
	char name[PROCESS_NAME_SIZE];
};

/* Finds the next process. Start with *at = NULL. The call that returns false frees the iterator. */
bool process_next(void **at, struct host_process *ret);
/* Returns the seconds since the process started, or 0 if its start time cannot be read. */
uint64_t process_age_s(const struct host_process *p);
/* Returns an upper bound for the start time of the process, as Unix time. The bound is at most 2 s
 * too late. */
int64_t process_started_before_s(const struct host_process *p);

/* Returns the strings in the process's "cmdline" or "environ" file, as an array that ends with
 * NULL. The array is empty if the file cannot be read. */
char **process_words(const struct host_process *p, const char *file, struct arena *a);

#endif
