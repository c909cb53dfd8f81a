/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/flags.h"

#include <string.h>

/* Returns whether the word, of `n` characters, is in the blank-separated list. "_" matches "-". */
static bool is_in(const char *word, size_t n, const char *list)
{
	for (size_t len; *list; list += len + (list[len] == ' ')) {
		size_t i = 0;

		len = strcspn(list, " ");
		while (i < n && i < len && list[i] == (word[i] == '_' ? '-' : word[i]))
			i++;
		if (i == n && i == len)
			return true;
	}
	return false;
}

/* Returns the flag's next value. A flag without "=" has the value `alone`. If `alone` is NULL, the
 * next word is the value. */
static const char *next(char *const **at, const char *names, const char *alone)
{
	while (**at && strcmp(**at, "--") != 0) {
		const char *word = *(*at)++;
		size_t n;

		if (*word++ != '-')
			continue;
		word += *word == '-';
		n = strcspn(word, "=");
		if (!is_in(word, n, names))
			continue;
		if (word[n] || alone)
			return word[n] ? word + n + 1 : alone;
		return **at ? *(*at)++ : NULL;
	}
	return NULL;
}

static const char *last(char *const args[], const char *names, const char *alone)
{
	const char *found = NULL;

	for (const char *value; (value = next(&args, names, alone));)
		found = value;
	return found;
}

const char *flags_next(char *const **at, const char *names)
{
	return next(at, names, NULL);
}

const char *flags_value(char *const args[], const char *names)
{
	return last(args, names, NULL);
}

/* Accepts the same spellings as Go's strconv.ParseBool. */
const char *flags_bool(char *const args[], const char *names)
{
	const char *value = last(args, names, "true");

	if (value && is_in(value, strlen(value), "1 t T true TRUE True"))
		return "true";
	return value && is_in(value, strlen(value), "0 f F false FALSE False") ? "false" : value;
}
