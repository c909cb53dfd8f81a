/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_FILE_H
#define OS_FILE_H
/* Reads whole files, replaces files atomically, and writes kernel settings.
 *
 * Unless their comment says otherwise, functions that return int return 0 or -errno. If a file
 * cannot be written, the error message includes a command that fixes the cause (os/denied.h). */

#include <sys/types.h>

#include "base/err.h"

#define FILE_PATH_SIZE 512

/* ---- helpers that other modules also use ---- */

/* Formats "<dir>/<name>", and truncates a path that is too long. Returns `ret_path`. */
const char *file_in_dir(const char *dir, const char *name, char ret_path[FILE_PATH_SIZE]);
/* Closes *fd unless it is -1, and then sets *fd to -1. Can be used with _cleanup_. */
void file_close(int *fd);
/* Sets `err` to "cannot <what> <path>: <reason>", with the reason from errno. Returns -errno. */
int file_fail(struct err *err, const char *what, const char *path);
/* Repeats read(2) until the buffer is full or the file ends. Returns the number of bytes, or -1
 * with errno set. */
ssize_t file_read_fd(int fd, void *buf, size_t size_bytes);

/* ---- reading ---- */

/* file_read() reads a text file into `buf`, and adds a NUL byte. If the file does not fit, it
 * returns FILE_LONGER, and `buf` holds the beginning of the file. */
#define FILE_LONGER 1
int file_read(const char *path, char *buf, size_t size_bytes, struct err *err);
/* Returns whether the kernel setting at this path is 1. A missing file counts as off. */
bool file_is_on(const char *path_fmt, ...) _printf_(1, 2);

/* Reads a regular file of at most `limit_bytes` into memory that the caller frees. A NUL byte
 * follows the content. Returns -EFBIG for a longer file, and for anything that is not a regular
 * file. */
int file_load(const char *path, size_t limit_bytes, uint8_t **ret, size_t *ret_n, struct err *err);
/* Like file_load(), but maps the file, and adds no NUL byte. Use it only for files that are
 * replaced atomically, and never rewritten in place. */
int file_map(const char *path, size_t limit_bytes, const uint8_t **ret, size_t *ret_n,
	     struct err *err);
void file_unmap(const uint8_t *bytes, size_t n);

/* Identifies the content of a path without reading the file. The value changes when the file is
 * replaced, written to, or reached through another link. It is all zeroes if there is no file. */
struct file_id {
	uint64_t device, inode, size;
	int64_t changed_ns;
};

struct file_id file_identify(const char *path);
bool file_id_eq(const struct file_id *a, const struct file_id *b);

/* ---- writing ---- */

/* Replaces or creates a file atomically: readers see the old or the new text, never a part, even
 * after a crash. A new file has mode 0644, a replaced file keeps its mode. Missing parent
 * directories are created with mode 0755. */
int file_replace(const char *path, const char *text, struct err *err);
/* Like file_replace(), but only the owner may read the file. Use it for a text that can name pods,
 * namespaces or policies. */
#define FILE_MODE_PRIVATE 0600
int file_replace_private(const char *path, const char *text, struct err *err);
/* Lets only the owner read a regular file. Does nothing if there is no such file. */
void file_make_private(const char *path);

/* A file that is being replaced atomically, as by file_replace(), but in steps. Call
 * file_new_open(), file_new_write() as often as needed, and then file_new_commit() or
 * file_new_drop(). */
struct file_new {
	int fd;
	char path[FILE_PATH_SIZE], temp[FILE_PATH_SIZE];
};

int file_new_open(const char *path, struct file_new *ret, struct err *err);
/* Like file_new_open(), but uses `mode` instead of the old file's mode. The new file never has
 * wider permissions, even briefly. */
int file_new_open_secret(const char *path, unsigned mode, struct file_new *ret, struct err *err);
/* Appends bytes to the temporary file. `file_new` points to a struct file_new. It is a void pointer
 * so that the function can serve as a callback. */
int file_new_write(void *file_new, const void *bytes, size_t n);
/* Renames the temporary file to its final path. On failure it removes the temporary file. */
int file_new_commit(struct file_new *f, struct err *err);
void file_new_drop(struct file_new *f);

/* Creates a file with its text atomically: no reader sees a partial file, even if this process is
 * killed. Returns FILE_EXISTS if a file of this name already exists. */
#define FILE_EXISTS 2
int file_create(int dir_fd, const char *name, unsigned mode, const char *text, struct err *err);

/* Writes `text` into an existing file with one write(2), as /proc and /sys require. */
int file_write(const char *path, const char *text, struct err *err);

/* Removes a file. Also succeeds if the file does not exist. */
int file_remove(const char *path, struct err *err);
/* Removes a file, or empties it if its directory cannot be changed. Waits until the disk has that
 * change, so that a power cut does not bring the content back. */
int file_discard(const char *path, struct err *err);

/* ---- directories ---- */

/* Creates a directory and its missing parent directories. An existing directory keeps its mode. */
int file_make_dir(const char *path, unsigned mode, struct err *err);
/* Creates the missing directories above `path`, with mode 0755. */
int file_make_parents(const char *path, struct err *err);

#endif
