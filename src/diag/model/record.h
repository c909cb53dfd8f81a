/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_RECORD_H
#define DIAG_MODEL_RECORD_H
/* Parses the value of a fact (model/health/facts.h) into a struct, as a table of fields describes
 * it.
 *
 *	static const struct record_field link_fields[] = {
 *		RECORD_KEY(link, up, "up"),		a bool is a flag
 *		RECORD_KEY(link, mtu_bytes, "mtu"),	any other key consumes the next word
 *		{0},
 *	};
 *
 * Words are read from left to right, so a value is never mistaken for a key. Therefore a table must
 * list every key whose value others choose, if only with RECORD_SKIP. Unknown words are ignored,
 * because other versions write facts too. The first occurrence of a key counts. Several rows may
 * share a key: a bool beside a number tells "absent" from 0.
 */

#include "base/arena.h"
#include "model/health/facts.h"

enum record_type {
	RECORD_TYPE_END,
	RECORD_TYPE_FLAG,
	RECORD_TYPE_CHOICE,
	RECORD_TYPE_WORD,
	RECORD_TYPE_REST,
	RECORD_TYPE_UINT,
	RECORD_TYPE_U64,
	RECORD_TYPE_HEX,
	RECORD_TYPE_MAC,
	RECORD_TYPE_IP,
	RECORD_TYPE_CIDR,
	RECORD_TYPE_ENUM,
	RECORD_TYPE_SKIP,
};

struct record_field {
	/* NULL for a positional field; positional fields must come first in a table. */
	const char *key;
	enum record_type type;
	size_t offset;
	/* The words for an enum, indexed by its values; 0 means absent or unknown. */
	const char *const *names;
	size_t n_names;
	unsigned position; /* for RECORD_AT: the number of the word to read, counted from 1 */
};

#define RECORD_TYPE_OF(member)                  \
	_Generic((member),                      \
		bool: RECORD_TYPE_FLAG,         \
		const char *: RECORD_TYPE_WORD, \
		unsigned: RECORD_TYPE_UINT,     \
		uint64_t: RECORD_TYPE_U64,      \
		struct mac: RECORD_TYPE_MAC,    \
		struct ip: RECORD_TYPE_IP,      \
		struct cidr: RECORD_TYPE_CIDR)

/* Declares a member that is read from `key`. The member's type selects the parser. */
#define RECORD_KEY(tag, member, key) \
	{key, RECORD_TYPE_OF(((struct tag *)0)->member), offsetof(struct tag, member)}
/* Like RECORD_KEY, with the member's name as the key. */
#define RECORD_FIELD(tag, member)     RECORD_KEY(tag, member, #member)
/* Declares a member that gets the rest of the line after `key`, including spaces. */
#define RECORD_REST(tag, member, key) {key, RECORD_TYPE_REST, offsetof(struct tag, member)}
#define RECORD_ENUM(tag, member, key, names) \
	{key, RECORD_TYPE_ENUM, offsetof(struct tag, member), names, ARRAY_SIZE(names)}
/* Declares an enum member whose value appears as a single word, without a key. */
#define RECORD_CHOICE(tag, member, names) \
	{"", RECORD_TYPE_CHOICE, offsetof(struct tag, member), names, ARRAY_SIZE(names)}
#define RECORD_HEX(tag, member, key) {key, RECORD_TYPE_HEX, offsetof(struct tag, member)}
/* RECORD_AT reads the nth word after the positional fields, counted from 1. RECORD_WHOLE reads all
 * words after those fields. Neither consumes a word. */
#define RECORD_AT(tag, member, n)                                                     \
	{"", RECORD_TYPE_OF(((struct tag *)0)->member), offsetof(struct tag, member), \
	 .position = (n)}
#define RECORD_WHOLE(tag, member) \
	{"", RECORD_TYPE_REST, offsetof(struct tag, member), .position = 1}
#define RECORD_SKIP(key) {key, RECORD_TYPE_SKIP}

/* Parses `value` into `ret`, which must be zeroed. Strings are copied to `a` and keep their
 * escapes; absent ones are "". Returns false, with all fields absent, if the value says that the
 * fact could not be read. */
bool record_parse(const char *value, const struct record_field *fields, struct arena *a, void *ret);
/* Finds the fact with this name, and parses it like record_parse(). Returns false if the fact is
 * missing or could not be read. */
bool record_find(const char *facts, const char *name, const struct record_field *fields,
		 struct arena *a, void *ret);
/* Returns the index in `names` of the `len` bytes at `word`, or 0 if they are not found. */
unsigned record_enum(const char *word, size_t len, const char *const *names, size_t n_names);

#endif
