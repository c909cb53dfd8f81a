/* SPDX-License-Identifier: Apache-2.0 */
#ifndef STATIC_MUSL_FORTIFY_H
#define STATIC_MUSL_FORTIFY_H
/* A subset of _FORTIFY_SOURCE for musl, whose headers lack it. If the compiler knows the size of a
 * buffer, an overflow by one of the functions below is found at compile time, or by
 * static/musl_chk.c at run time. The top-level meson.build includes this file in front of every
 * source that is compiled for musl. */

#include <sched.h> /* it declares memcpy and memset, too, so it must precede the macros */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* The size in bytes of the object, or of the member, that p points to. SIZE_MAX = unknown. */
#define FORTIFY_OBJECT(p) __builtin_object_size((p), 0)
#define FORTIFY_MEMBER(p) __builtin_object_size((p), 1)

#define memcpy(d, s, n)	    __builtin___memcpy_chk((d), (s), (n), FORTIFY_OBJECT(d))
#define memmove(d, s, n)    __builtin___memmove_chk((d), (s), (n), FORTIFY_OBJECT(d))
#define memset(d, c, n)	    __builtin___memset_chk((d), (c), (n), FORTIFY_OBJECT(d))
#define snprintf(s, n, ...) __builtin___snprintf_chk((s), (n), 0, FORTIFY_MEMBER(s), __VA_ARGS__)
#define vsnprintf(s, n, fmt, ap) \
	__builtin___vsnprintf_chk((s), (n), 0, FORTIFY_MEMBER(s), (fmt), (ap))

#endif
