/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_PROGRAM_H
#define DIAG_OS_DOCTOR_PROGRAM_H
/* How another program of this node is started, and its files. All texts are in the arena. */

#include "base/arena.h"
#include "diag/os/doctor/process.h"

struct program {
	struct host_process process; /* pid 0 = it does not run */
	char **args, **environment;  /* end with NULL */
	const char *dir;	     /* where its relative paths begin */
	struct arena *a;
};

/* False: the process has ended. */
bool program_read(const struct host_process *p, struct arena *a, struct program *ret);
/* The next one of this name that runs on this node, and not in a container with a network of its
 * own. Start with *at = NULL. */
bool program_next(void **at, const char *name, struct arena *a, struct program *ret);
/* The oldest of these. */
bool program_find(const char *name, struct arena *a, struct program *ret);
/* What systemd would start as NAME.service. `usual` is the text of the unit if there is none. */
void program_of_unit(const char *name, const char *usual, struct arena *a, struct program *ret);

/* Has root started it, and does it see the same files as this process? Any user or pod can give a
 * process a name and flags. True for what systemd would start. */
bool program_is_of_node(const struct program *p);

/* The value of a variable; NULL = it has none. */
const char *program_variable(const struct program *p, const char *name);
/* A path in its command line, as others can open it. NULL and "" stay as they are. */
const char *program_path(const struct program *p, const char *path);
/* A path that is written in `file`, and may be relative to it. */
const char *program_beside(const char *file, const char *path, struct arena *a);

#define PROGRAM_FILES_MAX 256

struct program_files {
	const char *paths[PROGRAM_FILES_MAX];
	size_t n;
	bool partial; /* a folder could not be read, or there are more files */
};

/* Adds a file, unless it is there. */
void program_files_add(struct program_files *f, const char *path, struct arena *a);
/* Adds the files below `dir` whose names end so, in the order of Go's filepath.Walk. */
void program_files_walk(struct program_files *f, const char *dir, const char *ending,
			struct arena *a);

#endif
