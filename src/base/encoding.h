/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_ENCODING_H
#define BASE_ENCODING_H
/* The encoding of files that people have written. They must be UTF-8. Editors on Windows put
 * a byte-order mark in front of it, and PowerShell's ">" writes UTF-16.
 *
 * Call this before decoding such a file:
 *
 *	r = encoding_utf8(&text, &n, err);
 *	if (r < 0)
 *		return err_wrap(err, r, "%s", path);
 */

#include "base/arena.h"
#include "base/err.h"

/* Skips a UTF-8 byte-order mark, by advancing *text and reducing *n. Returns -EINVAL if the text is
 * UTF-16 or UTF-32, with or without a mark, or ends with a NUL byte. The error names the encoding
 * and the fix. */
int encoding_utf8(const char **text, size_t *n, struct err *err);

/* Converts *text to UTF-8 if it is UTF-16 with a byte-order mark. Use this for files that kubectl
 * also reads. */
void encoding_from_utf16(const char **text, size_t *n, struct arena *a);

/* Returns the length in bytes of the UTF-8 character at `s`; 0 = not valid UTF-8 (RFC 3629). `n` is
 * the number of bytes left, and must not be 0. */
size_t encoding_utf8_len(const unsigned char *s, size_t n);

#endif
