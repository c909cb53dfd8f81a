/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_EXPLAIN_ANSWER_H
#define DIAG_CORE_EXPLAIN_ANSWER_H
/* Writes the output of the `explain` command, both on a node and in the kubectl plugin. */

#include "base/buffer.h"

enum answer_exit {
	ANSWER_EXPLAINED,
	ANSWER_UNKNOWN,
	ANSWER_USAGE,
};

/* Reads the next part of a log. Returns the number of bytes, or 0 at the end. */
typedef size_t answer_read_fn(void *arg, char *buf, size_t size_bytes);

/* Explains each known message of a log once. */
enum answer_exit answer_log(answer_read_fn *read, void *arg, struct buffer *out);
/* Explains the error message or fault id in `words`, which ends with NULL. If `words` is empty,
 * lists all fault ids. */
enum answer_exit answer_words(char *const words[], struct buffer *out, struct buffer *errors);

#endif
