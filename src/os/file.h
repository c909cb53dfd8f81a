/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_FILE_H
#define OS_FILE_H
/* Files: read them whole, replace them atomically, write kernel settings.
 *
 * All functions that return int return 0 or -errno, if nothing else is said. An error text of a
 * file that cannot be written names the command that helps (os/denied.h).
 */

#include <sys/types.h>

#include "base/err.h"

#define FILE_PATH_SIZE 512

/* ---- parts that other modules need, too ---- */

/* "<dir>/<name>", cut if it is too long. Returns `ret_path`. */
const char *file_in_dir(const char *dir, const char *name, char ret_path[FILE_PATH_SIZE]);
/* Closes the descriptor unless it is -1, and sets it to -1. Also for _cleanup_. */
void file_close(int *fd);
/* Makes an error of errno: "cannot <what> <path>: <reason>". Returns -errno. */
int file_fail(struct err *err, const char *what, const char *path);
/* read(2) until the buffer is full or the file ends. Returns the number of bytes; -1 as read(2). */
ssize_t file_read_fd(int fd, void *buf, size_t size_bytes);

/* ---- reading ---- */

/* Reads a text file into `buf` and terminates it. FILE_LONGER if the file does not fit: `buf` then
 * holds its beginning. */
#define FILE_LONGER 1
int file_read(const char *path, char *buf, size_t size_bytes, struct err *err);
/* Is the kernel's setting at this path 1? A missing one is not. */
bool file_is_on(const char *path_fmt, ...) _printf_(1, 2);

/* Reads a regular file of at most `limit_bytes` into memory that the caller frees; a NUL byte
 * follows the content. -EFBIG for a longer file, and for anything that is not a regular file. */
int file_load(const char *path, size_t limit_bytes, uint8_t **ret, size_t *ret_n, struct err *err);
/* The same, mapped and without a terminator. Only for files that are replaced, never rewritten. */
int file_map(const char *path, size_t limit_bytes, const uint8_t **ret, size_t *ret_n,
	     struct err *err);
void file_unmap(const uint8_t *bytes, size_t n);

/* Identifies the content of a path without reading it. The value changes when the file is replaced,
 * written to, or reached through another link. All zeroes = there is no file. */
struct file_id {
	uint64_t device, inode, size;
	int64_t changed_ns;
};

struct file_id file_identify(const char *path);
bool file_id_eq(const struct file_id *a, const struct file_id *b);

/* ---- writing ---- */

/* Replaces a file, or creates it. Readers see the old text or the new text, never a part, and so it
 * is after a crash. A new file has mode 0644, a replaced file keeps its mode. Missing directories
 * above the file are created with mode 0755. */
int file_replace(const char *path, const char *text, struct err *err);

/* The same in several steps: open, write as often as needed, then commit or drop. */
struct file_new {
	int fd;
	char path[FILE_PATH_SIZE], temp[FILE_PATH_SIZE];
};

int file_new_open(const char *path, struct file_new *ret, struct err *err);
/* The file has this mode from its first moment on, whatever the old one had. */
int file_new_open_secret(const char *path, unsigned mode, struct file_new *ret, struct err *err);
/* `file_new` is a struct file_new: the function can be passed as a callback. */
int file_new_write(void *file_new, const void *bytes, size_t n);
/* Puts the file in its place. On failure it is dropped. */
int file_new_commit(struct file_new *f, struct err *err);
void file_new_drop(struct file_new *f);

/* Creates a file together with its text: nobody sees a part of it, even if this process is killed.
 * FILE_EXISTS if there is already a file of this name. */
#define FILE_EXISTS 2
int file_create(int dir_fd, const char *name, unsigned mode, const char *text, struct err *err);

/* Writes `text` into an existing file with one write(2), as /proc and /sys require. */
int file_write(const char *path, const char *text, struct err *err);

/* Removes a file. No error if there is none. */
int file_remove(const char *path, struct err *err);

/* ---- directories ---- */

/* Creates a directory and the missing ones above it. An existing directory keeps its mode. */
int file_make_dir(const char *path, unsigned mode, struct err *err);
/* Creates the missing directories above `path`, with mode 0755. */
int file_make_parents(const char *path, struct err *err);

#endif
