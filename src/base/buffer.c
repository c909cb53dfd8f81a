/* SPDX-License-Identifier: Apache-2.0 */
#include "base/buffer.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/shared.h"

void buffer_fini(struct buffer *b)
{
	if (b->on_line && b->len)
		b->on_line(b->arg, b->text);
	shared_unref(TAKE_PTR(b->text));
	b->len = b->room = 0;
}

void buffer_clear(struct buffer *b)
{
	b->len = 0;
}

const char *buffer_text(const struct buffer *b)
{
	return b->len ? b->text : "";
}

/* Returns the place for `n` more bytes and a terminator. */
static char *reserve(struct buffer *b, size_t n)
{
	if (b->len + n >= b->room) {
		b->room = b->len + b->len / 2 + n + 1;
		b->text = shared_resize(b->text, b->room);
	}
	return b->text + b->len;
}

/* Adds the `n` bytes that were written after the text, and passes on the complete lines. */
static void commit(struct buffer *b, size_t n)
{
	char *line = b->text, *from = b->text + b->len, *end = from + n;

	*end = '\0';
	for (char *feed; b->on_line && (feed = memchr(from, '\n', (size_t)(end - from)));) {
		*feed = '\0';
		b->on_line(b->arg, line);
		line = from = feed + 1;
	}
	b->len = (size_t)(end - line);
	if (line != b->text)
		memmove(b->text, line, b->len + 1);
}

void buffer_add(struct buffer *b, const char *bytes, size_t n)
{
	memcpy(reserve(b, n), bytes, n);
	commit(b, n);
}

void buffer_add_text(struct buffer *b, const char *text)
{
	buffer_add(b, text, strlen(text));
}

void buffer_add_line(struct buffer *b, const char *line)
{
	buffer_add_text(b, line);
	buffer_add_text(b, "\n");
}

void buffer_printf(struct buffer *b, const char *fmt, ...)
{
	va_list ap;
	int n;

	va_start(ap, fmt);
	n = vsnprintf(NULL, 0, fmt, ap);
	va_end(ap);
	assert(n >= 0);
	va_start(ap, fmt);
	vsnprintf(reserve(b, (size_t)n), (size_t)n + 1, fmt, ap);
	va_end(ap);
	commit(b, (size_t)n);
}

char *buffer_next_line(struct buffer *copy, const char **at)
{
	const size_t n = strcspn(*at, "\n");

	if (!**at)
		return NULL;
	buffer_clear(copy);
	buffer_add(copy, *at, n);
	*at += n + ((*at)[n] == '\n');
	return copy->text;
}
