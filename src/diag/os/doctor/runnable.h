/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_RUNNABLE_H
#define DIAG_OS_DOCTOR_RUNNABLE_H
/* Looks whether this machine can run a file, without running it. */

#include "base/text.h"

enum runnable_state {
	RUNNABLE_FINE, /* or it cannot be told */
	RUNNABLE_MISSING,
	RUNNABLE_DAMAGED, /* empty, cut, or neither a program nor a script */
	RUNNABLE_FOREIGN, /* for other processors */
	RUNNABLE_NOT_EXECUTABLE,
	RUNNABLE_NOEXEC, /* so is the file system mounted */
	RUNNABLE__COUNT,
};

/* "fine" "missing" "damaged" "foreign" "not-executable" "noexec" */
extern const char *const runnable_names[RUNNABLE__COUNT];

/* Appends what it saw to `seen`, such as "0 bytes". */
enum runnable_state runnable_look(const char *path, struct text *seen);

#endif
