/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_PROCESS_H
#define DIAG_OS_DOCTOR_PROCESS_H
/* Processes of this node, as /proc shows them to collectors. */

#include "base/arena.h"

#define PROCESS_NAME_SIZE 16 /* TASK_COMM_LEN */

struct host_process {
	int pid;
	char name[PROCESS_NAME_SIZE];
};

/* Finds the next process. Start with *at = NULL. The call that returns false frees the iterator. */
bool process_next(void **at, struct host_process *ret);
/* Returns the time since the process started; 0 if it cannot be read. */
uint64_t process_age_s(const struct host_process *p);
/* Returns a Unix time at most 2 s after the start of the process. */
int64_t process_started_before_s(const struct host_process *p);

/* Returns the strings in the process's "cmdline" or "environ" file, as an array that ends with
 * NULL. The array is empty if the file cannot be read. */
char **process_words(const struct host_process *p, const char *file, struct arena *a);

#endif
