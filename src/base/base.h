/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_BASE_H
#define BASE_BASE_H
/* Macros that every file uses. Nothing here allocates or does I/O. */

#include <assert.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ARRAY_SIZE(a) (sizeof(a) / sizeof((a)[0]))
#define MIN(a, b)     ((a) < (b) ? (a) : (b))
#define MAX(a, b)     ((a) > (b) ? (a) : (b))

#define _cleanup_(fn)	   __attribute__((cleanup(fn)))
#define _printf_(fmt, arg) __attribute__((format(printf, fmt, arg)))
#define _unused_	   __attribute__((unused))
/* Makes an enum take one byte: `enum _packed_ x`. This saves memory in large arrays. */
#define _packed_	   __attribute__((packed))

/* Hands over ownership: the result is the variable's value, and the variable is empty
 * afterwards. */
#define TAKE_PTR(p)                         \
	({                                  \
		__typeof__(p) taken_ = (p); \
		(p) = NULL;                 \
		taken_;                     \
	})
#define TAKE_FD(fd)                \
	({                         \
		int taken_ = (fd); \
		(fd) = -1;         \
		taken_;            \
	})

/* Evaluates to `p`, the result of an allocation. If it is NULL, the program aborts, as with an
 * arena. */
#define MUST(p)                            \
	({                                 \
		__auto_type made_ = (p);   \
		if (!made_)                \
			__builtin_abort(); \
		made_;                     \
	})

#endif
