/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "base/hash.h"
#include "model/object/row.h"

static const struct object_row *const rows[OBJECT__COUNT] = {
	[OBJECT_LINK] = &object_link_row,
	[OBJECT_SYSCTL] = &object_sysctl_row,
	[OBJECT_ADDR] = &object_addr_row,
	[OBJECT_PORT] = &object_port_row,
	[OBJECT_NEIGH] = &object_neigh_row,
	[OBJECT_FDB] = &object_fdb_row,
	[OBJECT_ROUTE] = &object_route_row,
	[OBJECT_NFT_TABLE] = &object_nft_table_row,
	[OBJECT_NFT_SET] = &object_nft_set_row,
	[OBJECT_NFT_ELEMENT] = &object_nft_element_row,
	[OBJECT_NFT_CHAIN] = &object_nft_chain_row,
	[OBJECT_WG_PEER] = &object_wg_peer_row,
	[OBJECT_FW_CHAIN] = &object_fw_chain_row,
	[OBJECT_ENVFILE] = &object_envfile_row,
	[OBJECT_LIVENESS_ROUTE] = &object_liveness_route_row,
};

/* No object has the label "nexthop". The label remains because release 0.1.0 has these metric
 * series. */
const char *const object_labels[OBJECT_LABELS] = {
	"link",	    "sysctl",	"addr",	 "port",    "guard_peer", "neigh",   "fdb",	"route",
	"fw_table", "fw_chain", "guard", "envfile", "hostport",	  "nexthop", "wg_peer", "policy",
};

const char *object_kind_name(enum object_kind kind)
{
	return rows[kind]->name;
}

size_t object_label(const struct object *o)
{
	const struct object_row *row = rows[o->kind];
	const char *label = row->label ? row->label(o->any) : row->name;
	size_t i = 0;

	while (strcmp(object_labels[i], label) != 0) {
		i++;
		assert(i < OBJECT_LABELS);
	}
	return i;
}

size_t object_size(enum object_kind kind)
{
	return rows[kind]->size;
}

bool object_can_be_several(enum object_kind kind)
{
	return rows[kind]->several;
}

bool object_may_be_absent(enum object_kind kind)
{
	return rows[kind]->may_be_absent;
}

enum ip_family object_family(const struct object *o)
{
	return rows[o->kind]->place ? rows[o->kind]->place(o->any).family : FAMILY_BOTH;
}

enum dev object_dev(const struct object *o)
{
	return rows[o->kind]->place ? rows[o->kind]->place(o->any).dev : DEV_NONE;
}

const struct nft_table *object_nft_table(const struct object *o)
{
	if (o->kind == OBJECT_NFT_ELEMENT)
		return &o->nft_element->set->table;
	/* A table is the first member of the structs for sets and chains. */
	return OBJECT_BIT(o->kind) & OBJECT_NFT_KINDS ? o->nft_table : NULL;
}

bool object_is_for_peer(const struct object *o)
{
	const struct nft_table *table = object_nft_table(o);

	if (o->kind == OBJECT_NFT_ELEMENT)
		return table->role == NFT_ROLE_GUARD &&
		       strcmp(o->nft_element->set->name, "peers") == 0;
	return OBJECT_BIT(o->kind) & OBJECT_PEER_KINDS;
}

void *object_copy(const struct object *o, struct arena *a)
{
	const struct object_row *row = rows[o->kind];
	void *copy = memcpy(arena_calloc(a, 1, row->size), o->any, row->size);

	if (row->copy)
		row->copy(copy, a);
	return copy;
}

int object_cmp(const struct object *a, const struct object *b)
{
	assert(a->kind == b->kind);
	return rows[a->kind]->key_cmp(a->any, b->any);
}

static bool value_eq(const struct object *a, const struct object *b)
{
	return !rows[a->kind]->value_eq || rows[a->kind]->value_eq(a->any, b->any);
}

bool object_eq(const struct object *a, const struct object *b)
{
	return object_cmp(a, b) == 0 && value_eq(a, b);
}

bool object_is_satisfied(const struct object *want, const struct object *have)
{
	const struct object_row *row = rows[want->kind];

	return row->satisfied ? row->satisfied(want->any, have->any) : value_eq(want, have);
}

uint64_t object_key_hash(const struct object *o)
{
	const struct object_row *row = rows[o->kind];
	char key[400] = "";
	struct text t = TEXT(key);

	if (row->key_number)
		text_add(&t, "%u", row->key_number(o->any));
	else
		row->key_format(o->any, NULL, &t); /* links then have the names of their roles */
	return hash_text(hash_text(HASH_SEED, row->name), key);
}

void object_format_key(const struct object *o, const struct devmap *m, struct text *t)
{
	rows[o->kind]->key_format(o->any, m, t);
}

void object_format_value(const struct object *o, const struct devmap *m, struct text *t)
{
	if (rows[o->kind]->value_format)
		rows[o->kind]->value_format(o->any, m, t);
}

void object_format_change(const struct object *want, const struct object *have,
			  const struct devmap *m, struct text *t)
{
	if (rows[want->kind]->change_format) {
		rows[want->kind]->change_format(want->any, have->any, t);
		return;
	}
	text_add(t, "was ");
	object_format_value(have, m, t);
}

void object_format(const struct object *o, const struct devmap *m, struct text *t)
{
	size_t key_end;

	text_add(t, "%s ", rows[o->kind]->name);
	object_format_key(o, m, t);
	key_end = t->len;
	text_add(t, " ");
	object_format_value(o, m, t);
	if (t->len == key_end + 1 && !t->cut) /* no blank before an empty value */
		t->buf[t->len = key_end] = '\0';
}
