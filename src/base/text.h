/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_TEXT_H
#define BASE_TEXT_H
/* Text that is written piece by piece into a buffer of the caller. What does not fit is cut, and
 * `cut` is set. */

#include "base/base.h"

struct text {
	char *buf;	   /* borrowed from the caller; NUL-terminated after every call */
	size_t size_bytes; /* the size of `buf`, including the NUL; at least 1 */
	size_t len;	   /* the text's length, without the NUL */
	bool cut;	   /* something did not fit */
};

#define TEXT(array)	 ((struct text){.buf = (array), .size_bytes = sizeof(array)})
/* Like TEXT(), but appends to the text that is already in the array. */
#define TEXT_MORE(array) text_more((array), sizeof(array))

struct text text_more(char *buf, size_t size_bytes);

void text_add(struct text *t, const char *fmt, ...) _printf_(2, 3);

/* Appends the lines, each indented by `indent` columns. The label fills the first line's indent. */
void text_add_lines(struct text *t, int indent, const char *label, const char *lines);

/* Appends a duration: "3.5 s", "7 min", "2 h 5 min", "12 d 3 h". */
void text_add_duration(struct text *t, uint64_t ms);

/* Formats a time as "2026-12-26T08:00:00Z" (RFC 3339), valid until the end of the block. */
#define TEXT_TIME_SIZE	  21
#define TEXT_TIME(unix_s) text_time((char[TEXT_TIME_SIZE]){0}, (unix_s))

const char *text_time(char buf[TEXT_TIME_SIZE], int64_t unix_s);

/* Appends the `n` bytes at `s`. Control bytes, quotes, backslashes and all that is not printable
 * ASCII become \xNN. Use this for strings that peers, pods or other programs control, so that these
 * strings cannot forge another log line or move the cursor of a terminal. */
void text_add_escaped(struct text *t, const char *s, size_t n);

/* Appends a path or another value that may contain non-ASCII letters. `s` is quoted and escaped
 * only if it is empty, or contains spaces or characters that need escaping. */
void text_add_value(struct text *t, const char *s);

/* Appends `s` quoted as one shell word. Pasting it into a shell gives exactly these bytes, and runs
 * no command from them. Bytes that a terminal cannot show are written as escapes for printf(1). */
void text_add_shell(struct text *t, const char *s);

/* Returns the length of the character at `text` if it can be shown as it is. 0 = a blank, a quote,
 * a backslash, a control character, or not UTF-8. */
size_t text_plain_len(const char *text);
/* Like text_plain_len(), but accepts a space, a quote and a backslash. */
size_t text_visible_len(const char *text);

/* These macros escape or quote a string as an argument of functions like printf(). The result is
 * valid until the end of the block; a long one is cut and ends with "...".
 *
 *	log_warn("x.y", "file=%s", TEXT_VALUE(path));
 *	err_set(err, -EINVAL, "--iface: no such link: \"%s\"", TEXT_ESCAPED(name)); */
#define TEXT_SHOWN_SIZE 300
#define TEXT_VALUE(s)	text_shown((char[TEXT_SHOWN_SIZE]){0}, (s), text_add_value)
#define TEXT_ESCAPED(s) text_shown((char[TEXT_SHOWN_SIZE]){0}, (s), text_add_escaped_whole)
/* Quotes a name for a shell command. A name that is too long becomes NAME, because a cut name could
 * mean something else. */
#define TEXT_SHELL(s)	text_shell((char[TEXT_SHOWN_SIZE]){0}, (s))

const char *text_shell(char buf[TEXT_SHOWN_SIZE], const char *s);
void text_add_escaped_whole(struct text *t, const char *s);
const char *text_shown(char buf[TEXT_SHOWN_SIZE], const char *s,
		       void (*add)(struct text *t, const char *s));

/* Returns the length of a message's first sentence, without its full stop. Commands print it as the
 * headline. *ret_rest: the other sentences; "" = there are none. */
int text_headline(const char *message, const char **ret_rest);

bool text_begins(const char *s, const char *with);
bool text_ends(const char *s, const char *with);

/* Returns the word at *line, NUL-terminated in place; "" = no word is left. Moves *line to the next
 * word. */
char *text_take_word(char **line);

/* Returns the decimal number with which `s` begins; 0 if there is none, UINT64_MAX on overflow. */
uint64_t text_number(const char *s);
/* Parses the decimal number at *s, and moves *s past it. Returns false if there is no digit, or if
 * the number exceeds `max`. */
bool text_take_number(const char **s, uint32_t max, uint32_t *ret);
/* Converts "7d", "90s" or "1h30m" to seconds; 0 = it is not a duration. */
uint64_t text_duration_s(const char *text);
/* Converts "2026-12-26T08:00:00Z" to Unix time; -1 = it has another format. */
int64_t text_unix_time(const char *text);
/* Returns the value of a hexadecimal digit; -1 = it is not one. */
int text_hex_digit(char c);

/* Returns whether a line of `text` equals the `n` bytes at `line`. */
bool text_has_line(const char *text, const char *line, size_t n);

/* Copies `s` into an array. If it does not fit, sets `dst` to "" and returns false. */
bool text_copy(char *dst, size_t size_bytes, const char *s);

/* Returns how many edits turn the `n` bytes at `name` into `meant`: insertions, deletions,
 * substitutions, or swaps of two characters. Ignores case, and the difference between '-' and '_'.
 * Returns SIZE_MAX if more than a third of the characters are wrong, because a suggestion would
 * then be a guess. */
size_t text_distance(const char *name, size_t n, const char *meant);

#endif
