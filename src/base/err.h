/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_ERR_H
#define BASE_ERR_H
/* Errors: a number, and a text for people.
 *
 * A function that can fail returns int: 0 = done; below 0 = -errno, unexpected; above 0 = another
 * result, which its header describes. The text is in a struct err on the caller's stack. The
 * function that fails writes it, its callers put context in front of it, and the one that handles
 * the error prints it. Nothing is allocated; a text that is too long is cut.
 *
 * `err` may be NULL in all functions here, for callers that need only the number.
 */

#include "base/base.h"

struct err {
	char text[400]; /* always NUL-terminated; "" = no error text */
};

/* err_set() replaces the text, err_wrap() puts "<new text>: " in front of it. Both return `code`,
 * for `return err_set(e, -EINVAL, "…");`. */
int err_set(struct err *e, int code, const char *fmt, ...) _printf_(3, 4);
int err_wrap(struct err *e, int code, const char *fmt, ...) _printf_(3, 4);

#endif
