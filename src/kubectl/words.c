/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/words.h"

#include <string.h>

#include "base/buffer.h"
#include "base/text.h"
#include "model/kube.h"

#define SMALL_OR_DIGIT "abcdefghijklmnopqrstuvwxyz0123456789"
#define PATH_BYTES     SMALL_OR_DIGIT "ABCDEFGHIJKLMNOPQRSTUVWXYZ_./:-"

struct words words_join(struct arena *a, struct words first, struct words second)
{
	const char **v = arena_array(a, const char *, first.n + second.n + 1);
	size_t n = 0;

	for (size_t i = 0; i < first.n + second.n; i++) {
		v[n] = i < first.n ? first.v[i] : second.v[i - first.n];
		n += v[n] != NULL;
	}
	return (struct words){v, n};
}

void words_add(struct arena *a, struct words *list, const char *word)
{
	*list = words_join(a, *list, WORDS(word));
}

struct words words_split(struct arena *a, const char *text, char separator)
{
	const char **v = NULL;
	size_t n = 0, room = 0;

	for (char *word = arena_strdup(a, text), *end; word; word = end) {
		end = strchr(word, separator);
		if (end)
			*end++ = '\0';
		if (!*word)
			continue;
		v = arena_room(a, v, n, &room, sizeof(*v));
		v[n++] = word;
	}
	return (struct words){v, n};
}

static bool consists_of(const char *word, const char *bytes)
{
	return *word && !word[strspn(word, bytes)];
}

bool words_is_one_of(const char *word, const char *lines)
{
	return *word && text_has_line(lines, word, strlen(word));
}

bool words_is_name(const char *word)
{
	return consists_of(word, SMALL_OR_DIGIT ".-") && strchr(SMALL_OR_DIGIT, *word) &&
	       strlen(word) < KUBE_NAME_SIZE;
}

bool words_is_operand(const char *word)
{
	return consists_of(word, PATH_BYTES "[]") && *word != '-';
}

bool words_is_plain(const char *word)
{
	return consists_of(word, PATH_BYTES "[]=,@");
}

const char *words_quote(struct arena *a, const char *word)
{
	_cleanup_(buffer_fini) struct buffer inside = {0};

	if (consists_of(word, PATH_BYTES "=@"))
		return word;
	for (; *word; word++) {
		if (*word == '\'')
			buffer_add_text(&inside, "'\\''");
		else
			buffer_add(&inside, word, 1);
	}
	return arena_printf(a, "'%s'", buffer_text(&inside));
}
