/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_PROGRAM_H
#define DIAG_OS_DOCTOR_PROGRAM_H
/* Finds out how another program of this node is started, and lists its files. All strings are
 * allocated in the arena. */

#include "base/arena.h"
#include "diag/os/doctor/process.h"

struct program {
	struct host_process process; /* the pid is 0 if the program is not running */
	char **args, **environment;  /* both arrays end with NULL */
	const char *dir;	     /* the program's working directory */
	struct arena *a;
};

/* Reads a process's arguments, environment and directory. Returns false if the process has
 * ended. */
bool program_read(const struct host_process *p, struct arena *a, struct program *ret);
/* Finds the next process of this name that runs on this node, and not in a container with a network
 * of its own. Start with *at = NULL. */
bool program_next(void **at, const char *name, struct arena *a, struct program *ret);
/* Like program_next(), but finds the oldest process. */
bool program_find(const char *name, struct arena *a, struct program *ret);
/* Reads the command that systemd would start for NAME.service. If no unit file exists, `usual` is
 * parsed in place of that file. */
void program_of_unit(const char *name, const char *usual, struct arena *a, struct program *ret);

/* Returns whether root has started the program, with the same root directory as this process. A
 * program's name and flags prove nothing, because any user or pod can choose them. Always returns
 * true for a result of program_of_unit(). */
bool program_is_of_node(const struct program *p);

/* Returns the value of an environment variable of the program, or NULL if it is unset or empty. */
const char *program_variable(const struct program *p, const char *name);
/* Resolves a path from the program's command line against the program's working directory. NULL and
 * "" are returned unchanged. */
const char *program_path(const struct program *p, const char *path);
/* Resolves a path that is written in `file`. A relative path starts at the directory of `file`. */
const char *program_beside(const char *file, const char *path, struct arena *a);

#define PROGRAM_FILES_MAX 256

struct program_files {
	const char *paths[PROGRAM_FILES_MAX];
	size_t n;
	bool partial; /* a directory could not be read, or `paths` was too small */
};

/* Adds `path` to the list, unless the list already contains it. */
void program_files_add(struct program_files *f, const char *path, struct arena *a);
/* Adds the files below `dir` whose names end with `ending`, in the order of Go's filepath.Walk. */
void program_files_walk(struct program_files *f, const char *dir, const char *ending,
			struct arena *a);

#endif
