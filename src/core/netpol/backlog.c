/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/backlog.h"

#include <string.h>

void backlog_fini(struct backlog *b)
{
	map_fini(&b->keys);
	map_fini(&b->namespaces);
	b->exists = false;
}

static bool is_remote_peer(const struct elements *e, const struct nft_element *element,
			   const struct local_pods *own)
{
	struct cidr peer;

	return tables_prefix(&e->tables, element, &peer) &&
	       (peer.len != cidr_max_len(&peer) ||
		!cidr_contains(&own->subnet[!ip_is_v4(&peer.ip)], &peer.ip));
}

/* Adds the first field of each record to the backlog's keys. That field is an address, an interface
 * name or the number of a port set. Records with the same field are usually adjacent, and are then
 * skipped without a lookup. */
static void add_keys(struct backlog *b, const struct elements *e, const struct nft_set *set,
		     const struct map *records, const struct local_pods *own)
{
	const size_t n = nft_type_bytes(set->key[0]);
	const uint8_t *last = NULL;

	for (size_t i = 0; i < records->n; i++) {
		const uint8_t *record = map_at(records, i);
		struct nft_value key = {{0}};

		if ((last && memcmp(last, record, n) == 0) ||
		    is_remote_peer(e, &(struct nft_element){set, record}, own))
			continue;
		last = record;
		memcpy(key.b, record, n);
		MAP_GET(&b->keys, struct nft_value, &key);
	}
}

static bool has_key(const struct backlog *b, struct nft_value key)
{
	return map_find(&b->keys, &key);
}

bool backlog_has_portset(const struct backlog *b, uint32_t number)
{
	return has_key(b, nft_value_number(number));
}

bool backlog_has_pod(const struct backlog *b, const struct local_pod *p)
{
	bool has = p->ifindex && has_key(b, nft_value_name(p->port_name));

	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		has |= ip_is_set(&p->ip[v6]) && has_key(b, nft_value_ip(&p->ip[v6]));
	return has;
}

void backlog_take(struct backlog *b, const struct elements *e, const struct local_pods *own)
{
	const struct elements_set *s;

	/* Keep b->namespaces, because the changes of these namespaces are still deferred. */
	map_fini(&b->keys);
	b->exists = true;
	for (size_t at = MAP_END; (s = map_previous(&e->sets, &at));) {
		add_keys(b, e, s->set, &s->missing, own);
		add_keys(b, e, s->set, &s->stale, own);
	}
	for (const struct local_pod *p = own->v; p < own->v + own->n; p++) {
		struct store_key key;

		if (!p->pod.item || p->unchanged || !backlog_has_pod(b, p))
			continue;
		key = store_key(p->pod.item->profile->namespace);
		MAP_GET(&b->namespaces, struct store_key, &key);
	}
}

bool backlog_has_namespace(const struct backlog *b, const struct local_pod *p)
{
	return b->exists && p->pod.item &&
	       map_find(&b->namespaces, store_key(p->pod.item->profile->namespace).name);
}
