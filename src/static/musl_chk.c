/* SPDX-License-Identifier: Apache-2.0 */
/* The functions that the macros of static/musl_fortify.h call. GCC defines their names and
 * parameters (GCC manual, "Object Size Checking"). Debian's libjansson.a also calls these
 * functions, because it is compiled with _FORTIFY_SOURCE. That library further calls glibc's
 * strtoll() for C23, because it is compiled with glibc 2.38 or newer. */
#include <stdlib.h>

#include "static/musl_fortify.h"

#undef memcpy
#undef memmove
#undef memset
#undef snprintf
#undef vsnprintf

void *__memcpy_chk(void *d, const void *s, size_t n, size_t size);
void *__memmove_chk(void *d, const void *s, size_t n, size_t size);
void *__memset_chk(void *d, int c, size_t n, size_t size);
char *__strncpy_chk(char *d, const char *s, size_t n, size_t size);
int __snprintf_chk(char *s, size_t n, int flag, size_t size, const char *fmt, ...)
	__attribute__((format(printf, 5, 6)));
int __vsnprintf_chk(char *s, size_t n, int flag, size_t size, const char *fmt, va_list ap)
	__attribute__((format(printf, 5, 0)));
long long __isoc23_strtoll(const char *s, char **ret_end, int base);

/* Aborts before a write of `n` bytes overruns an object of `size` bytes. */
static void check(size_t n, size_t size)
{
	if (n > size)
		abort();
}

void *__memcpy_chk(void *d, const void *s, size_t n, size_t size)
{
	check(n, size);
	return memcpy(d, s, n);
}

void *__memmove_chk(void *d, const void *s, size_t n, size_t size)
{
	check(n, size);
	return memmove(d, s, n);
}

void *__memset_chk(void *d, int c, size_t n, size_t size)
{
	check(n, size);
	return memset(d, c, n);
}

char *__strncpy_chk(char *d, const char *s, size_t n, size_t size)
{
	check(n, size);
	return strncpy(d, s, n);
}

int __vsnprintf_chk(char *s, size_t n, int flag, size_t size, const char *fmt, va_list ap)
{
	(void)flag; /* glibc checks %n more strictly if it is not 0 */
	check(n, size);
	return vsnprintf(s, n, fmt, ap);
}

int __snprintf_chk(char *s, size_t n, int flag, size_t size, const char *fmt, ...)
{
	va_list ap;
	int len;

	va_start(ap, fmt);
	len = __vsnprintf_chk(s, n, flag, size, fmt, ap);
	va_end(ap);
	return len;
}

/* glibc's version also reads binary numbers ("0b1") in base 0 and 2. JSON has none, so plain
 * strtoll() is enough. */
long long __isoc23_strtoll(const char *s, char **ret_end, int base)
{
	return strtoll(s, ret_end, base);
}
