/* SPDX-License-Identifier: Apache-2.0 */
/* The rows for tables, sets, elements and chains of nf_tables (model/firewall/nft.h). */
#include <string.h>

#include "model/object/row.h"

/* ---- tables ---- */

static int table_cmp(const void *a, const void *b)
{
	return nft_table_cmp(a, b);
}

static void table_key(const void *o, const struct devmap *m, struct text *t)
{
	const struct nft_table *table = o;

	(void)m;
	text_add(t, "%s ", fw_family_names[table->family]);
	row_format_escaped("", table->name, t);
}

static bool table_eq(const void *a, const void *b)
{
	return ((const struct nft_table *)a)->dormant == ((const struct nft_table *)b)->dormant;
}

static void table_value(const void *o, const struct devmap *m, struct text *t)
{
	(void)m;
	if (((const struct nft_table *)o)->dormant)
		text_add(t, "dormant");
}

/* table_place() and table_label() also serve sets and chains, whose structs begin with a table. */
static_assert(offsetof(struct nft_set, table) == 0 && offsetof(struct nft_chain, table) == 0, "");

static struct object_place table_place(const void *o)
{
	return (struct object_place){row_table_family(((const struct nft_table *)o)->family)};
}

static const char *table_label(const void *o)
{
	const enum nft_role role = ((const struct nft_table *)o)->role;

	return role == NFT_ROLE_GUARD || role == NFT_ROLE_LEAK_GUARD ? "guard"
	       : role == NFT_ROLE_HOSTPORTS			     ? "hostport"
	       : role == NFT_ROLE_POLICY			     ? "policy"
								     : "fw_table";
}

const struct object_row object_nft_table_row = {
	.name = "nft_table",
	.size = sizeof(struct nft_table),
	.key_cmp = table_cmp,
	.key_format = table_key,
	.value_eq = table_eq,
	.value_format = table_value,
	.place = table_place,
	.label = table_label,
};

/* ---- sets ---- */

static int set_cmp(const void *a, const void *b)
{
	return nft_set_cmp(a, b);
}

static void set_key(const void *o, const struct devmap *m, struct text *t)
{
	table_key(o, m, t);
	row_format_escaped(" ", ((const struct nft_set *)o)->name, t);
}

static bool set_eq(const void *a, const void *b)
{
	return nft_set_eq(a, b);
}

static void set_change(const void *want, const void *have, struct text *t)
{
	(void)want, (void)have;
	text_add(t, "it has other types or flags");
}

static void set_copy(void *o, struct arena *a)
{
	struct nft_set *set = o;

	set->name = arena_strdup(a, set->name);
}

const struct object_row object_nft_set_row = {
	.name = "nft_set",
	.size = sizeof(struct nft_set),
	.key_cmp = set_cmp,
	.key_format = set_key,
	.value_eq = set_eq,
	.change_format = set_change,
	.place = table_place,
	.label = table_label,
	.copy = set_copy,
};

/* ---- elements ---- */

static int element_cmp(const void *a, const void *b)
{
	return nft_element_cmp(a, b);
}

/* Writes the element's fields from number `first` on. `types` has the types of those fields. */
static void format_fields(const struct nft_element *e, const enum nft_type *types, size_t first,
			  struct text *t)
{
	for (size_t i = 0; i < NFT_KEY_FIELDS && types[i]; i++) {
		const struct nft_value v = nft_element_value(e, first + i);

		text_add(t, i ? " . " : " ");
		nft_value_format(types[i], &v, t);
	}
}

static void element_key(const void *o, const struct devmap *m, struct text *t)
{
	const struct nft_element *e = o;

	set_key(e->set, m, t);
	format_fields(e, e->set->key, 0, t);
}

static bool element_eq(const void *a, const void *b)
{
	return nft_element_eq(a, b);
}

static void element_value(const void *o, const struct devmap *m, struct text *t)
{
	const struct nft_element *e = o;
	const char *comment = nft_element_comment(e);

	(void)m;
	if (e->set->data[0])
		text_add(t, ":");
	format_fields(e, e->set->data, strnlen((const char *)e->set->key, NFT_KEY_FIELDS), t);
	if (comment[0])
		row_format_escaped(e->set->data[0] ? " for " : "for ", comment, t);
}

static struct object_place element_place(const void *o)
{
	return table_place(((const struct nft_element *)o)->set);
}

static const char *element_label(const void *o)
{
	const struct nft_table *table = &((const struct nft_element *)o)->set->table;

	return table->role == NFT_ROLE_GUARD ? "guard_peer" : table_label(table);
}

/* Copies the element's bytes, but not its set, which thousands of elements share. The set of a
 * dumped element stays valid until the next dump. */
static void element_copy(void *o, struct arena *a)
{
	struct nft_element *e = o;
	const size_t n = nft_element_bytes(e);

	e->bytes = memcpy(arena_calloc(a, 1, n), e->bytes, n);
}

const struct object_row object_nft_element_row = {
	.name = "nft_element",
	.size = sizeof(struct nft_element),
	.key_cmp = element_cmp,
	.key_format = element_key,
	.value_eq = element_eq,
	.value_format = element_value,
	.place = element_place,
	.label = element_label,
	.copy = element_copy,
};

/* ---- chains ---- */

static int chain_cmp(const void *a, const void *b)
{
	const struct nft_chain *x = a, *y = b;
	const int d = nft_table_cmp(&x->table, &y->table);

	return d ? d : strcmp(x->name, y->name);
}

static void chain_key(const void *o, const struct devmap *m, struct text *t)
{
	table_key(o, m, t);
	row_format_escaped(" ", ((const struct nft_chain *)o)->name, t);
}

static bool chain_eq(const void *a, const void *b)
{
	const struct nft_chain *x = a, *y = b;

	return nft_chain_same_head(x, y) && x->n_rules == y->n_rules &&
	       nft_chain_equal_rules(x, y) == x->n_rules;
}

static void chain_value(const void *o, const struct devmap *m, struct text *t)
{
	const size_t n = ((const struct nft_chain *)o)->n_rules;

	(void)m;
	text_add(t, "with %zu rule%s", n, n == 1 ? "" : "s");
}

static void chain_change(const void *a, const void *b, struct text *t)
{
	const struct nft_chain *want = a, *have = b;

	if (!nft_chain_same_head(want, have))
		text_add(t, "it has another type, hook, priority or policy");
	else if (want->n_rules != have->n_rules)
		text_add(t, "it has %zu", have->n_rules);
	else
		text_add(t, "rule %zu differs", nft_chain_equal_rules(want, have) + 1);
}

static void chain_copy(void *o, struct arena *a)
{
	struct nft_chain *c = o;
	struct nft_rule *rules = arena_array(a, struct nft_rule, c->n_rules);

	for (size_t i = 0; i < c->n_rules; i++)
		rules[i] = nft_rule_copy(&c->rules[i], a);
	c->name = arena_strdup(a, c->name);
	c->rules = rules;
	c->room = c->n_rules;
}

const struct object_row object_nft_chain_row = {
	.name = "nft_chain",
	.size = sizeof(struct nft_chain),
	.key_cmp = chain_cmp,
	.key_format = chain_key,
	.value_eq = chain_eq,
	.value_format = chain_value,
	.change_format = chain_change,
	.place = table_place,
	.label = table_label,
	.copy = chain_copy,
};
