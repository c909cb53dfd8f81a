/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_BUFFER_H
#define BASE_BUFFER_H
/* Text that grows as needed. With `on_line` it is a stream instead: each complete line is passed on
 * and forgotten. So a pure layer can write output of any length, and its caller prints it. */

#include "base/base.h"

/* A zeroed struct is an empty buffer. */
struct buffer {
	char *text; /* allocated by base/shared.h; NULL until something is added */
	size_t len, room;
	/* Optional: receives each complete line, without its line feed. */
	void (*on_line)(void *arg, const char *line);
	void *arg;
};

/* Passes an incomplete last line to `on_line`, and frees the text. The buffer can be reused. */
void buffer_fini(struct buffer *b);
/* Empties the buffer, but keeps its memory. */
void buffer_clear(struct buffer *b);
/* Returns the text, never NULL. It is valid until the next change. */
const char *buffer_text(const struct buffer *b);

void buffer_add(struct buffer *b, const char *bytes, size_t n);
void buffer_add_text(struct buffer *b, const char *text);
/* Appends the line and a line feed. */
void buffer_add_line(struct buffer *b, const char *line);
void buffer_printf(struct buffer *b, const char *fmt, ...) _printf_(2, 3);

/* Copies the line at *at into `copy`, and moves *at to the next line. Returns the copy without its
 * line feed, or NULL at the end of the text. The caller may change the copy.
 *
 *	for (char *line; (line = buffer_next_line(&copy, &text));) */
char *buffer_next_line(struct buffer *copy, const char **at);

#endif
