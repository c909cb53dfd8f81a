/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_STORE_H
#define CORE_NETPOL_STORE_H
/* Policies, namespaces and pods, found by id and by address. A pod takes about 130 bytes, and each
 * different profile its texts. Pointers to items are valid until the next change. */

#include "core/netpol/index.h"
#include "model/netpol.h"

/* All zero = empty. */
struct store {
	struct arena arena, items_arena;
	struct netpol_item *items; /* also those that are `gone` */
	size_t n, room;
	/* store_next() searches these small copies of each item's NETPOL_BIT(). 0 = gone. */
	uint8_t *kinds;
	size_t room_kinds;
	size_t n_of[NETPOL_KIND__COUNT];
	const struct netpol_profile **profiles;
	size_t n_profiles, room_profiles;
	struct index by_id, by_address, by_profile;
	size_t waste_bytes;
};

void store_fini(struct store *s);

size_t store_bytes(const struct store *s);

/* These return whether something has changed. A pod keeps its addresses if `item` has none, or if
 * they were `told` and its status has not changed since. It never gets older. */
bool store_put(struct store *s, const struct netpol_item *item);
bool store_delete(struct store *s, uint64_t id);

/* Between the two, store_put() confirms items. The second deletes all others of the kind. */
void store_list_begin(struct store *s, enum netpol_kind kind);
bool store_list_end(struct store *s, enum netpol_kind kind);

/* NULL = there is none. */
const struct netpol_item *store_find(const struct store *s, uint64_t id);
/* Of several pods that name the address, the one that was made last. */
const struct netpol_item *store_pod_at(const struct store *s, const struct ip *ip);
/* The labels of a namespace; NULL = it is not known. */
const char *store_namespace(const struct store *s, const char *name);

/* The next item of the kinds, from *at on, which begins with 0. */
const struct netpol_item *store_next(const struct store *s, unsigned kinds, size_t *at);

/* The key of an address in an index. */
uint64_t store_hash_ip(const struct ip *ip);

#endif
