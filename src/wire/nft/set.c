/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/set.h"

#include <linux/netfilter/nf_tables.h>
#include <linux/netlink.h>
#include <string.h>

/* Type ids, from enum datatypes of libnftables. The kernel only stores the id, and nft uses it to
 * print the elements. The id of a concatenation has 6 bits for each field. */
#define TYPE_BITS 6

static const uint8_t type_ids[NFT_TYPE__COUNT] = {
	[NFT_TYPE_IP4] = 7,    [NFT_TYPE_IP6] = 8,    [NFT_TYPE_MAC] = 9,
	[NFT_TYPE_PROTO] = 12, [NFT_TYPE_PORT] = 13,  [NFT_TYPE_NUMBER] = 19,
	[NFT_TYPE_INDEX] = 20, [NFT_TYPE_CLASS] = 23, [NFT_TYPE_NAME] = 41,
};

/* The most elements in one request, because an attribute holds at most 64 KiB. */
#define ELEMENTS_MAX 200

static uint32_t id_of(const enum nft_type types[NFT_KEY_FIELDS])
{
	uint32_t id = 0;

	for (size_t i = 0; i < NFT_KEY_FIELDS && types[i]; i++)
		id = id << TYPE_BITS | type_ids[types[i]];
	return id;
}

#define BRIEF_FLAGS (NFT_SET_TIMEOUT | NFT_SET_EVAL)

static bool is_in_host_order(const enum nft_type types[NFT_KEY_FIELDS])
{
	return !types[1] && (types[0] == NFT_TYPE_NAME || types[0] == NFT_TYPE_NUMBER ||
			     types[0] == NFT_TYPE_INDEX || types[0] == NFT_TYPE_CLASS);
}

/* Records in the set's user data that a key or value is in host byte order
 * (NFTNL_UDATA_SET_KEYBYTEORDER and _DATABYTEORDER, BYTEORDER_HOST_ENDIAN, as type, length, value).
 * Otherwise nft reverses the bytes of a single name or number. */
static void put_byte_order(struct nl_buf *b, const struct nft_set *set)
{
	const uint32_t host = 1;
	uint8_t tlv[2][2 + sizeof(host)];
	size_t n = 0;

	for (uint8_t data = 0; data < 2; data++) {
		if (!is_in_host_order(data ? set->data : set->key))
			continue;
		tlv[n][0] = data;
		tlv[n][1] = sizeof(host);
		memcpy(tlv[n++] + 2, &host, sizeof(host));
	}
	if (n)
		nl_put(b, NFTA_SET_USERDATA, tlv, n * sizeof(tlv[0]));
}

static void put_brief(struct nl_buf *b, const struct nft_set *set)
{
	const size_t nest = nl_nest(b, NFTA_SET_DESC);

	nl_put_be32(b, NFTA_SET_DESC_SIZE, set->max_elements ?: NFT_BRIEF_MAX);
	nl_nest_end(b, nest);
	nl_put_be32(b, NFTA_SET_FLAGS, BRIEF_FLAGS);
	nl_put_be64(b, NFTA_SET_TIMEOUT, set->timeout_ms ?: NFT_BRIEF_MS);
}

void nft_set_put(struct nft_batch *t, const struct nft_set *set)
{
	nft_batch_in_table(t, NFT_MSG_NEWSET, NLM_F_CREATE, &set->table);
	nl_put_str(t->b, NFTA_SET_NAME, set->name);
	/* The set id only has to be unique in the batch, so the buffer offset serves as the id. */
	nl_put_be32(t->b, NFTA_SET_ID, (uint32_t)t->b->len);
	nl_put_be32(t->b, NFTA_SET_KEY_TYPE, id_of(set->key));
	nl_put_be32(t->b, NFTA_SET_KEY_LEN, (uint32_t)nft_set_bytes(set->key));
	if (set->data[0]) {
		nl_put_be32(t->b, NFTA_SET_FLAGS, NFT_SET_MAP);
		nl_put_be32(t->b, NFTA_SET_DATA_TYPE, id_of(set->data));
		nl_put_be32(t->b, NFTA_SET_DATA_LEN, (uint32_t)nft_set_bytes(set->data));
	}
	if (set->brief)
		put_brief(t->b, set);
	put_byte_order(t->b, set);
	t->fits &= nl_end(t->b);
}

void nft_set_put_del(struct nft_batch *t, const struct nft_set *set)
{
	nft_batch_in_table(t, NFT_MSG_DELSET, 0, &set->table);
	nl_put_str(t->b, NFTA_SET_NAME, set->name);
	t->fits &= nl_end(t->b);
}

static void put_element(struct nl_buf *b, bool del, const struct nft_element *e)
{
	const size_t nest = nl_nest(b, NFTA_LIST_ELEM), n_key = nft_set_bytes(e->set->key);
	const char *comment = nft_element_comment(e);

	nft_batch_value(b, NFTA_SET_ELEM_KEY, e->bytes, n_key);
	if (!del && e->set->data[0])
		nft_batch_value(b, NFTA_SET_ELEM_DATA, e->bytes + n_key,
				nft_set_bytes(e->set->data));
	if (!del && comment[0])
		nft_batch_comment(b, NFTA_SET_ELEM_USERDATA, comment);
	nl_nest_end(b, nest);
}

void nft_set_put_elements(struct nft_batch *t, bool del, const struct nft_element *e, size_t n)
{
	for (size_t i = 0; i < n;) {
		const struct nft_set *set = e[i].set;
		const size_t end = MIN(n, i + ELEMENTS_MAX);
		size_t nest;

		nft_batch_in_table(t, del ? NFT_MSG_DELSETELEM : NFT_MSG_NEWSETELEM,
				   del ? 0 : NLM_F_CREATE, &set->table);
		nl_put_str(t->b, NFTA_SET_ELEM_LIST_SET, set->name);
		nest = nl_nest(t->b, NFTA_SET_ELEM_LIST_ELEMENTS);
		for (; i < end && nft_set_cmp(e[i].set, set) == 0; i++)
			put_element(t->b, del, &e[i]);
		nl_nest_end(t->b, nest);
		t->fits &= nl_end(t->b);
	}
}

/* ---- reading ---- */

/* Decodes a type id. Returns false if a type is unknown, or if the total length of the types is not
 * `bytes`. */
static bool get_types(uint32_t id, uint32_t bytes, enum nft_type ret[NFT_KEY_FIELDS])
{
	memset(ret, 0, NFT_KEY_FIELDS * sizeof(*ret));
	for (size_t n = 0; id && n < NFT_KEY_FIELDS; n++, id >>= TYPE_BITS) {
		const uint8_t *found =
			memchr(type_ids, (int)(id % (1 << TYPE_BITS)), sizeof(type_ids));

		if (!found || !*found)
			return false;
		memmove(ret + 1, ret, n * sizeof(*ret));
		ret[0] = (enum nft_type)(found - type_ids);
	}
	return !id && nft_set_bytes(ret) == bytes;
}

void nft_set_get(const struct nft_msg_set *msg, struct nft_set *ret)
{
	const bool known = get_types(msg->key_type, msg->key_bytes, ret->key);

	ret->brief = msg->flags == BRIEF_FLAGS;
	ret->opaque = !get_types(msg->data_type, msg->data_bytes, ret->data) || !known ||
		      !ret->key[0] || (!ret->brief && (msg->flags & ~(uint32_t)NFT_SET_MAP));
}

/* Copies an element's key or data. Returns false if its length is not `n`. */
static bool get_value(struct nl_bytes element, uint16_t type, size_t n, uint8_t *ret)
{
	struct nl_attr outer, value;

	memset(ret, 0, n);
	if (!nl_attr_find(element, type, &outer))
		return type == NFTA_SET_ELEM_DATA;
	if (!nl_attr_find(outer.value, NFTA_DATA_VALUE, &value) || value.value.n != n)
		return false;
	memcpy(ret, value.value.p, n);
	return true;
}

bool nft_set_next(struct nl_bytes *rest, const struct nft_set *set,
		  uint8_t ret_bytes[NFT_ELEMENT_MAX])
{
	const size_t n_key = nft_set_bytes(set->key), n_data = nft_set_bytes(set->data);
	struct nl_attr element;

	while (nl_attr_next(rest, &element)) {
		struct nl_attr userdata = {0};

		if (!get_value(element.value, NFTA_SET_ELEM_KEY, n_key, ret_bytes) ||
		    !get_value(element.value, NFTA_SET_ELEM_DATA, n_data, ret_bytes + n_key))
			continue;
		nl_attr_find(element.value, NFTA_SET_ELEM_USERDATA, &userdata);
		nft_batch_read_comment(userdata.value, (char *)ret_bytes + n_key + n_data);
		return true;
	}
	return false;
}

bool nft_set_next_counted(struct nl_bytes *rest, const struct nft_set *set, struct nft_counted *ret)
{
	struct nl_attr element;

	while (nl_attr_next(rest, &element)) {
		struct nl_attr expr, data, packets, expires;

		if (!get_value(element.value, NFTA_SET_ELEM_KEY, nft_set_bytes(set->key),
			       ret->bytes) ||
		    !nl_attr_find(element.value, NFTA_SET_ELEM_EXPIRATION, &expires) ||
		    !nl_attr_find(element.value, NFTA_SET_ELEM_EXPR, &expr) ||
		    !nl_attr_find(expr.value, NFTA_EXPR_DATA, &data) ||
		    !nl_attr_find(data.value, NFTA_COUNTER_PACKETS, &packets))
			continue;
		ret->n_packets = nl_get_be64(&packets);
		ret->expires_ms = nl_get_be64(&expires);
		return true;
	}
	return false;
}
