/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_RUNNABLE_H
#define DIAG_OS_DOCTOR_RUNNABLE_H
/* Runs a program of this node with a query that changes nothing, within limits for time and output.
 * The caller must make sure that only root can have chosen the program. */

#include "base/arena.h"
#include "base/text.h"

enum runnable_state {
	RUNNABLE_FINE,	  /* the program exits with 0 */
	RUNNABLE_UNKNOWN, /* the program is too slow, rejects the query, or cannot be tried */
	RUNNABLE_DAMAGED, /* the program's file is empty, or the program crashes */
	RUNNABLE_FOREIGN, /* the kernel or the CPU does not support the program's format */
	RUNNABLE_NOT_EXECUTABLE,
	RUNNABLE_NOEXEC,     /* the program's file system is mounted noexec */
	RUNNABLE_DENIED,     /* the kernel denies execution for another reason, such as fapolicyd */
	RUNNABLE_UNLOADABLE, /* the program's interpreter or a library is missing */
	RUNNABLE__COUNT,
};

extern const char *const runnable_names[RUNNABLE__COUNT];

struct runnable {
	const char *path;
	const char *const *argv, *const *environment; /* both arrays end with NULL */
	const char *input;
};

/* Runs the program, and appends what went wrong to `seen`, such as "0 bytes". *ret_output receives
 * the program's standard output. */
enum runnable_state runnable_try(const struct runnable *r, struct arena *a, struct text *seen,
				 const char **ret_output);

#endif
