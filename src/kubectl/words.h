/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_WORDS_H
#define KUBECTL_WORDS_H
/* Lists of command-line arguments, and checks of whether a string is safe as an argument. */

#include "base/arena.h"

/* A list of arguments. NULL entries are skipped, so WORDS("status", json ? "--json" : NULL)
 * works. */
struct words {
	const char *const *v;
	size_t n;
};

/* Builds a struct words from its arguments. The result is valid until the end of the enclosing
 * block. */
#define WORDS(...)                                          \
	((struct words){(const char *const[]){__VA_ARGS__}, \
			sizeof((const char *const[]){__VA_ARGS__}) / sizeof(char *)})

/* Joins two lists without their NULL entries, and ends the array with NULL. The strings are not
 * copied. */
struct words words_join(struct arena *a, struct words first, struct words second);
/* Appends a word to a list in `a`. */
void words_add(struct arena *a, struct words *list, const char *word);
/* Returns the parts of `text` between the separators, without empty ones. */
struct words words_split(struct arena *a, const char *text, char separator);

bool words_is_one_of(const char *word, const char *lines);
/* Returns whether the word can be the name of a Node, a pod or a Secret. */
bool words_is_name(const char *word);
/* Returns whether the word has the form of a name or an address for `why`. A flag never passes. */
bool words_is_operand(const char *word);
/* Returns whether the word is not empty, and has only letters, digits and _./:-[]=,@ */
bool words_is_plain(const char *word);
/* Quotes the word for a shell, if the word has special characters. */
const char *words_quote(struct arena *a, const char *word);

#endif
