/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_WORDS_H
#define KUBECTL_WORDS_H
/* Lists of arguments, and the checks that a word must pass to become one. */

#include "base/arena.h"

/* An entry that is NULL is left out, so WORDS("status", json ? "--json" : NULL) works. */
struct words {
	const char *const *v;
	size_t n;
};

/* The result is valid until the end of the block. */
#define WORDS(...)                                          \
	((struct words){(const char *const[]){__VA_ARGS__}, \
			sizeof((const char *const[]){__VA_ARGS__}) / sizeof(char *)})

/* Joins two lists without their NULL entries, and ends the array with NULL. It borrows the
 * strings. */
struct words words_join(struct arena *a, struct words first, struct words second);
/* Appends a word to a list in `a`. */
void words_add(struct arena *a, struct words *list, const char *word);
/* Returns the parts of `text` between the separators, without empty ones. */
struct words words_split(struct arena *a, const char *text, char separator);

bool words_is_one_of(const char *word, const char *lines);
/* Returns whether the word can be the name of a Node, a pod or a Secret. */
bool words_is_name(const char *word);
/* Returns whether the word is a name or an address as `why` takes them, and so not a flag. */
bool words_is_operand(const char *word);
/* Returns whether the word is not empty, and has only letters, digits and _./:-[]=,@ */
bool words_is_plain(const char *word);
/* Quotes the word for a shell, if it needs that. */
const char *words_quote(struct arena *a, const char *word);

#endif
