/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_PROGRAM_H
#define DIAG_OS_DOCTOR_PROGRAM_H
/* Finds out how another program of this node is started, and lists its files. All strings are
 * allocated in the arena. */

#include "base/arena.h"
#include "diag/os/doctor/process.h"

struct program {
	struct host_process process; /* pid 0 = it does not run */
	char **args, **environment;  /* end with NULL */
	const char *dir;	     /* its working directory */
	struct arena *a;
};

/* Reads a process's arguments, environment and directory. Returns false if it has ended. */
bool program_read(const struct host_process *p, struct arena *a, struct program *ret);
/* Finds the next process of this name that runs on this node, and not in a container with a network
 * of its own. Start with *at = NULL. */
bool program_next(void **at, const char *name, struct arena *a, struct program *ret);
/* Like program_next(), but finds the oldest process. */
bool program_find(const char *name, struct arena *a, struct program *ret);
/* Reads what systemd would start as NAME.service. If there is no unit file, `usual` is used as its
 * text. */
void program_of_unit(const char *name, const char *usual, struct arena *a, struct program *ret);

/* Returns whether root has started the program, and it has the same root directory as this process.
 * The name and flags prove nothing, because any user or pod can choose them. Returns true for a
 * result of program_of_unit(). */
bool program_is_of_node(const struct program *p);

/* Returns the value of one of its environment variables, or NULL if that is unset or empty. */
const char *program_variable(const struct program *p, const char *name);
/* Resolves a path from its command line, so that others can open it. NULL and "" stay as they
 * are. */
const char *program_path(const struct program *p, const char *path);
/* Resolves a path that is written in `file`, and may be relative to it. */
const char *program_beside(const char *file, const char *path, struct arena *a);

#define PROGRAM_FILES_MAX 256

struct program_files {
	const char *paths[PROGRAM_FILES_MAX];
	size_t n;
	bool partial; /* a folder could not be read, or there are more files */
};

/* Adds a file, unless the list has it already. */
void program_files_add(struct program_files *f, const char *path, struct arena *a);
/* Adds the files below `dir` whose names end with `ending`, in the order of Go's filepath.Walk. */
void program_files_walk(struct program_files *f, const char *dir, const char *ending,
			struct arena *a);

#endif
