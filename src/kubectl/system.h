/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_SYSTEM_H
#define KUBECTL_SYSTEM_H
/* Wraps everything that differs between operating systems. Only system_wait() blocks. All strings
 * are UTF-8. */

#include <stdio.h>

#include "base/base.h"

#define SYSTEM_CHILDREN_MAX 20 /* the maximum number of child processes at the same time */

/* Prepares signals, the standard streams and the arguments. */
void system_begin(int *argc, char ***argv);
/* Returns whether the user has pressed Ctrl-C, or the program has received a signal to end. */
bool system_is_interrupted(void);
/* Makes this program, and the children that it starts from now on, ignore interrupts. */
void system_ignore_interrupts(void);

uint64_t system_now_ms(void); /* monotonic */
uint32_t system_random(void);

bool system_is_terminal(FILE *stream);
/* Returns the width of the terminal at standard output; 0 = not known. */
uint32_t system_columns(void);

/* Opens a file for reading in binary mode. Returns NULL on failure. */
FILE *system_open(const char *path);
/* Calls `on_name`, unless it is NULL, for each entry of the directory `path`. Returns false if
 * `path` is not a directory. */
bool system_list(const char *path, void (*on_name)(void *arg, const char *name), void *arg);

/* ---- children, with a pipe for each standard stream ---- */

struct system_child;

enum system_stream {
	SYSTEM_OUT,
	SYSTEM_ERR,
	SYSTEM_STREAM__COUNT,
};

/* Starts argv[0] from the PATH. With `shares_input` the child gets this program's standard input.
 * Returns NULL and sets errno if the child cannot be started. */
struct system_child *system_start(const char *const argv[], bool shares_input);
/* Kills the child if it is still running, and frees `c`. */
void system_release(struct system_child *c);

/* Reads a child's output. Returns the number of bytes; 0 = none yet, or the stream has ended. */
size_t system_read(struct system_child *c, enum system_stream stream, char *buf, size_t size_bytes);
/* Writes to a child's input. Returns the number of bytes consumed. Returns `n` if the child has
 * closed its input. */
size_t system_write(struct system_child *c, const char *bytes, size_t n);
void system_close_input(struct system_child *c);
/* Returns the child's exit code, or 128 plus the number of the signal that killed it. Returns -1
 * while the child is running. The child's output can still be read after the exit. */
int system_exit_code(struct system_child *c);

/* Waits until a child has output, has ended, or can take the rest of a write. Also returns after
 * `ms` or an interrupt, and may return early without a reason. */
void system_wait(struct system_child *const children[], size_t n, unsigned ms);

#endif
