/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/hostport.h"

#include <linux/netfilter/nf_tables.h>
#include <linux/netlink.h>
#include <string.h>

#include "wire/nft/batch.h"
#include "wire/nft/hostport_table.h"

struct bytes {
	uint8_t b[48];
	size_t n;
};

static void add(struct bytes *to, const void *value, size_t n)
{
	memcpy(to->b + to->n, value, n);
	to->n += (n + FIELD_BYTES - 1) / FIELD_BYTES * FIELD_BYTES;
}

static void add_ip(struct bytes *to, const struct ip *ip)
{
	size_t n;
	const uint8_t *b = ip_bytes(ip, &n);

	add(to, b, n);
}

static void add_port(struct bytes *to, uint16_t port)
{
	const uint8_t be[2] = {(uint8_t)(port >> 8), (uint8_t)port};

	add(to, be, sizeof(be));
}

static void put_data(struct nl_buf *b, uint16_t type, const struct bytes *value)
{
	size_t nest = nl_nest(b, type);

	nl_put(b, NFTA_DATA_VALUE, value->b, value->n);
	nl_nest_end(b, nest);
}

static void put_element(struct nl_buf *b, const struct hostport *p, bool del)
{
	const unsigned fields = nft_hostport_table_sets[p->set].key;
	struct bytes key = {.n = 0}, data = {.n = 0};
	size_t nest = nl_nest(b, NFTA_LIST_ELEM);

	if (fields & FIELD_AT)
		add_ip(&key, &p->at);
	if (fields & FIELD_POD)
		add_ip(&key, &p->pod);
	if (fields & FIELD_PORT) {
		add(&key, &p->proto, sizeof(p->proto));
		add_port(&key, p->port);
	}
	put_data(b, NFTA_SET_ELEM_KEY, &key);
	if (nft_hostport_table_sets[p->set].map && !del) {
		add_ip(&data, &p->pod);
		add_port(&data, p->pod_port);
		put_data(b, NFTA_SET_ELEM_DATA, &data);
	}
	if (p->owner[0] && !del)
		nft_batch_comment(b, NFTA_SET_ELEM_USERDATA, p->owner);
	nl_nest_end(b, nest);
}

/* Of one set. An attribute has at most 64 KiB. */
#define ELEMENTS_MAX 256

static void put_elements(struct nft_batch *t, const struct nft_hostport_change *c, bool del,
			 const struct hostport *p, size_t n)
{
	size_t nest;

	nft_batch_request(t, del ? NFT_MSG_DELSETELEM : NFT_MSG_NEWSETELEM, del ? 0 : NLM_F_CREATE,
			  c->v6 ? FW_IP6 : FW_IP);
	nl_put_str(t->b, NFTA_SET_ELEM_LIST_TABLE, c->table);
	nl_put_str(t->b, NFTA_SET_ELEM_LIST_SET, hostport_set_names[p->set]);
	nest = nl_nest(t->b, NFTA_SET_ELEM_LIST_ELEMENTS);
	for (size_t i = 0; i < n; i++)
		put_element(t->b, &p[i], del);
	nl_nest_end(t->b, nest);
	t->fits &= nl_end(t->b);
}

static void put_all(struct nft_batch *t, const struct nft_hostport_change *c, bool del)
{
	const struct hostport *p = del ? c->gone : c->new;
	size_t n = del ? c->n_gone : c->n_new;

	for (size_t i = 0, j; i < n; i = j) {
		for (j = i; j < n && j - i < ELEMENTS_MAX && p[j].set == p[i].set; j++)
			;
		put_elements(t, c, del, &p[i], j - i);
	}
}

/* Takes a field off a key or value. */
static bool take(struct nl_bytes *from, void *ret, size_t n)
{
	size_t padded = (n + FIELD_BYTES - 1) / FIELD_BYTES * FIELD_BYTES;

	if (from->n < padded)
		return false;
	memcpy(ret, from->p, n);
	from->p += padded;
	from->n -= padded;
	return true;
}

static bool take_ip(struct nl_bytes *from, bool v6, struct ip *ret)
{
	uint8_t b[16];
	size_t n = v6 ? 16 : 4;

	if (!take(from, b, n))
		return false;
	*ret = ip_from_bytes(b, n);
	return true;
}

static bool take_port(struct nl_bytes *from, uint16_t *ret)
{
	uint8_t b[2];

	if (!take(from, b, sizeof(b)))
		return false;
	*ret = (uint16_t)(b[0] << 8 | b[1]);
	return true;
}

static struct nl_bytes value_of(struct nl_bytes element, uint16_t type)
{
	struct nl_attr outer, value = {.value = {.n = 0}};

	if (nl_attr_find(element, type, &outer))
		nl_attr_find(outer.value, NFTA_DATA_VALUE, &value);
	return value.value;
}

static bool get_element(struct nl_bytes element, bool v6, struct hostport *p)
{
	const unsigned fields = nft_hostport_table_sets[p->set].key;
	struct nl_bytes key = value_of(element, NFTA_SET_ELEM_KEY);
	struct nl_bytes data = value_of(element, NFTA_SET_ELEM_DATA);

	return (!(fields & FIELD_AT) || take_ip(&key, v6, &p->at)) &&
	       (!(fields & FIELD_POD) || take_ip(&key, v6, &p->pod)) &&
	       (!(fields & FIELD_PORT) ||
		(take(&key, &p->proto, sizeof(p->proto)) && take_port(&key, &p->port))) &&
	       (!nft_hostport_table_sets[p->set].map ||
		(take_ip(&data, v6, &p->pod) && take_port(&data, &p->pod_port)));
}

bool nft_hostport_next(struct nl_bytes *rest, enum hostport_set set, bool v6, struct hostport *ret,
		       char owner[HOSTPORT_OWNER_SIZE])
{
	struct nl_attr element, userdata;

	while (nl_attr_next(rest, &element)) {
		*ret = (struct hostport){.set = set, .owner = owner};
		owner[0] = '\0';
		if (nl_attr_find(element.value, NFTA_SET_ELEM_USERDATA, &userdata))
			nft_batch_read_comment(userdata.value, owner);
		if (get_element(element.value, v6, ret))
			return true;
	}
	return false;
}

bool nft_hostport_get(struct nl_buf *b, uint32_t seq, const char *table, bool v6,
		      enum hostport_set set)
{
	nft_batch_message(b, seq, NFT_MSG_GETSETELEM, NLM_F_DUMP,
			  nft_batch_proto(v6 ? FW_IP6 : FW_IP));
	nl_put_str(b, NFTA_SET_ELEM_LIST_TABLE, table);
	nl_put_str(b, NFTA_SET_ELEM_LIST_SET, hostport_set_names[set]);
	return nl_end(b);
}

/* ---- the batch ---- */

size_t nft_hostport_bytes(const struct nft_hostport_change *c)
{
	const size_t n_conditions = c->with_table && !c->entry.n ? c->conditions->n : 0;

	/* Each condition is in two chains, with 200 bytes at most. */
	return 8192 + n_conditions * 512 + c->entry.n * 2 + (c->n_gone + c->n_new) * 256;
}

bool nft_hostport_put(struct nl_buf *b, uint32_t seq, const struct nft_hostport_change *c)
{
	struct nft_batch t = nft_batch_begin(b, seq, c->generation);

	if (c->with_table)
		nft_hostport_table_put(&t, c);
	put_all(&t, c, true);
	put_all(&t, c, false);
	return nft_batch_end(&t);
}
