/* SPDX-License-Identifier: Apache-2.0 */
#include "model/firewall/nft.h"

#include <string.h>

enum nft_role nft_role_of(const char names[NFT_ROLE_OTHERS][FW_NAME_SIZE], const char *table)
{
	for (enum nft_role role = 0; role < NFT_ROLE_OTHERS; role++) {
		const char *any = strchr(names[role], '*');

		if (strncmp(table, names[role], any ? (size_t)(any - names[role]) : FW_NAME_SIZE) ==
		    0)
			return role;
	}
	return NFT_ROLE_OTHERS;
}

int nft_table_cmp(const struct nft_table *a, const struct nft_table *b)
{
	return a->family != b->family ? (int)a->family - (int)b->family : strcmp(a->name, b->name);
}

/* ---- sets ---- */

int nft_set_cmp(const struct nft_set *a, const struct nft_set *b)
{
	const int d = nft_table_cmp(&a->table, &b->table);

	return d ? d : strcmp(a->name, b->name);
}

bool nft_set_eq(const struct nft_set *a, const struct nft_set *b)
{
	return a->opaque == b->opaque && a->brief == b->brief &&
	       memcmp(a->key, b->key, sizeof(a->key)) == 0 &&
	       memcmp(a->data, b->data, sizeof(a->data)) == 0;
}

/* Returns the size of field i in bytes, including padding. */
static size_t field_bytes(const enum nft_type types[NFT_KEY_FIELDS], size_t i)
{
	const size_t n = nft_type_bytes(types[i]);

	return types[1] ? (n + 3) / 4 * 4 : n;
}

size_t nft_set_bytes(const enum nft_type types[NFT_KEY_FIELDS])
{
	size_t n = 0;

	for (size_t i = 0; i < NFT_KEY_FIELDS && types[i]; i++)
		n += field_bytes(types, i);
	return n;
}

/* ---- elements ---- */

/* Returns the length of a field, and its offset in the element's bytes; 0 = there is no such
 * field. */
static size_t locate(const struct nft_set *set, size_t field, size_t *ret_at)
{
	const enum nft_type *const parts[] = {set->key, set->data};

	*ret_at = 0;
	for (size_t p = 0; p < ARRAY_SIZE(parts); p++) {
		for (size_t i = 0; i < NFT_KEY_FIELDS && parts[p][i]; i++) {
			if (field-- == 0)
				return nft_type_bytes(parts[p][i]);
			*ret_at += field_bytes(parts[p], i);
		}
	}
	return 0;
}

/* Writes the fields at `at`, and returns their end. Advances *values past the values written. */
static uint8_t *write_fields(const enum nft_type types[NFT_KEY_FIELDS],
			     const struct nft_value **values, uint8_t *at)
{
	for (size_t i = 0; i < NFT_KEY_FIELDS && types[i]; i++, ++*values) {
		const size_t n = field_bytes(types, i);

		memcpy(memset(at, 0, n), (*values)->b, nft_type_bytes(types[i]));
		at += n;
	}
	return at;
}

size_t nft_element_write(const struct nft_set *set, const struct nft_value *values,
			 const char *comment, uint8_t *ret_bytes)
{
	const size_t n_comment = strnlen(comment, NFT_COMMENT_SIZE - 1);
	uint8_t *end = write_fields(set->key, &values, ret_bytes);

	end = write_fields(set->data, &values, end);
	memcpy(end, comment, n_comment);
	end[n_comment] = '\0';
	return (size_t)(end - ret_bytes) + n_comment + 1;
}

struct nft_element nft_element_make(const struct nft_set *set, const struct nft_value *values,
				    const char *comment, struct arena *a)
{
	uint8_t bytes[NFT_ELEMENT_MAX];
	const size_t n = nft_element_write(set, values, comment, bytes);

	return (struct nft_element){set, memcpy(arena_calloc(a, 1, n), bytes, n)};
}

struct nft_value nft_element_value(const struct nft_element *e, size_t field)
{
	struct nft_value v = {{0}};
	size_t at;
	const size_t n = locate(e->set, field, &at);

	memcpy(v.b, e->bytes + at, n);
	return v;
}

const char *nft_element_comment(const struct nft_element *e)
{
	return (const char *)e->bytes + nft_set_bytes(e->set->key) + nft_set_bytes(e->set->data);
}

size_t nft_element_bytes(const struct nft_element *e)
{
	const char *comment = nft_element_comment(e);

	return (size_t)(comment - (const char *)e->bytes) + strlen(comment) + 1;
}

int nft_element_cmp(const struct nft_element *a, const struct nft_element *b)
{
	int d = a->set == b->set ? 0 : nft_set_cmp(a->set, b->set);

	/* Another program may have recreated the set with other types. */
	if (d == 0)
		d = memcmp(a->set->key, b->set->key, sizeof(a->set->key));
	return d ? d : memcmp(a->bytes, b->bytes, nft_set_bytes(a->set->key));
}

bool nft_element_eq(const struct nft_element *a, const struct nft_element *b)
{
	const size_t n = nft_element_bytes(a);

	return n == nft_element_bytes(b) && memcmp(a->bytes, b->bytes, n) == 0;
}

/* ---- chains ---- */

void nft_chain_add(struct nft_chain *c, struct arena *a, const struct nft_rule *rule)
{
	c->rules = arena_room(a, c->rules, c->n_rules, &c->room, sizeof(*c->rules));
	c->rules[c->n_rules++] = nft_rule_copy(rule, a);
}

bool nft_chain_same_head(const struct nft_chain *a, const struct nft_chain *b)
{
	return a->type == b->type &&
	       (a->type == NFT_CHAIN_REGULAR || (a->hook == b->hook && a->priority == b->priority &&
						 a->policy_drop == b->policy_drop));
}

size_t nft_chain_equal_rules(const struct nft_chain *a, const struct nft_chain *b)
{
	size_t n = 0;

	while (n < MIN(a->n_rules, b->n_rules) && nft_rule_eq(&a->rules[n], &b->rules[n]))
		n++;
	return n;
}
