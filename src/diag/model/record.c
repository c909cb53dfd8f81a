/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/model/record.h"

#include <limits.h>
#include <string.h>

static bool is_word(const char *word, size_t len, const char *name)
{
	return name && len && strncmp(word, name, len) == 0 && !name[len];
}

unsigned record_enum(const char *word, size_t len, const char *const *names, size_t n_names)
{
	for (unsigned i = 0; i < n_names; i++) {
		if (is_word(word, len, names[i]))
			return i;
	}
	return 0;
}

static const char *next_word(const char *at)
{
	at += strcspn(at, " ");
	return at + strspn(at, " ");
}

static void store(const struct record_field *f, const char *at, struct arena *a, void *record)
{
	const size_t len = f->type == RECORD_TYPE_REST ? strlen(at) : strcspn(at, " ");
	const char *word = memcpy(arena_array(a, char, len + 1), at, len);
	void *member = (char *)record + f->offset;

	switch (f->type) {
	case RECORD_TYPE_FLAG:
		*(bool *)member = true;
		break;
	case RECORD_TYPE_WORD:
	case RECORD_TYPE_REST:
		*(const char **)member = word;
		break;
	case RECORD_TYPE_UINT:
		*(unsigned *)member = (unsigned)MIN(text_number(word), (uint64_t)UINT_MAX);
		break;
	case RECORD_TYPE_U64:
		*(uint64_t *)member = text_number(word);
		break;
	case RECORD_TYPE_HEX:
		for (; text_hex_digit(*word) >= 0; word++)
			*(unsigned *)member =
				*(unsigned *)member << 4 | (unsigned)text_hex_digit(*word);
		break;
	case RECORD_TYPE_MAC:
		mac_parse(word, member);
		break;
	case RECORD_TYPE_IP:
		ip_parse(word, member);
		break;
	case RECORD_TYPE_CIDR:
		cidr_parse(word, member);
		break;
	case RECORD_TYPE_CHOICE:
	case RECORD_TYPE_ENUM:
		*(unsigned *)member = record_enum(word, len, f->names, f->n_names);
		break;
	case RECORD_TYPE_SKIP:
	case RECORD_TYPE_END:
		break;
	}
}

static const char *skip_value(const struct record_field *f, const char *value)
{
	if (f->type == RECORD_TYPE_FLAG)
		return value;
	return f->type == RECORD_TYPE_REST ? value + strlen(value) : next_word(value);
}

/* Stores the value of one key, and returns the next key. `stored` has a bit for each row of
 * `fields` that is already stored. */
static const char *parse_key(const char *key, const struct record_field *fields, uint64_t *stored,
			     struct arena *a, void *record)
{
	const size_t len = strcspn(key, " ");
	const char *next = next_word(key);
	uint64_t bit = 1;

	for (const struct record_field *f = fields; f->type; f++, bit <<= 1) {
		const char *value;

		if (is_word(key, len, f->key))
			value = next_word(key);
		else if (f->type == RECORD_TYPE_CHOICE &&
			 record_enum(key, len, f->names, f->n_names))
			value = key;
		else
			continue;
		if (!(*stored & bit))
			store(f, value, a, record);
		*stored |= bit;
		next = MAX(next, skip_value(f, value));
	}
	return next;
}

bool record_parse(const char *value, const struct record_field *fields, struct arena *a, void *ret)
{
	uint64_t stored = 0;

	for (const struct record_field *f = fields; f->type; f++) {
		if (f->type == RECORD_TYPE_WORD || f->type == RECORD_TYPE_REST)
			*(const char **)(void *)((char *)ret + f->offset) = "";
	}
	if (text_begins(value, "? "))
		return false;
	for (; fields->type && !fields->key; fields++) {
		store(fields, value, a, ret);
		value = skip_value(fields, value);
	}
	for (const struct record_field *f = fields; f->type; f++) {
		const char *at = value;

		for (unsigned i = 1; i < f->position; i++)
			at = next_word(at);
		if (f->position)
			store(f, at, a, ret);
	}
	while (*value)
		value = parse_key(value, fields, &stored, a, ret);
	return true;
}

bool record_find(const char *facts, const char *name, const struct record_field *fields,
		 struct arena *a, void *ret)
{
	struct fact f;

	return record_parse(facts_find(facts, name, &f) ? f.value : "? absent", fields, a, ret);
}
