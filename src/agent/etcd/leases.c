/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/etcd/leases.h"

#include <stdlib.h>

#include "wire/etcd/lease.h"

static void grow(struct etcd_leases *l)
{
	l->size = MAX(l->size * 2, (size_t)64);
	l->entries = MUST(reallocarray(l->entries, l->size, sizeof(*l->entries)));
	l->versions = MUST(reallocarray(l->versions, l->size, sizeof(*l->versions)));
}

void etcd_leases_add(struct etcd_leases *l, struct pb_bytes key, const struct etcd_kv *kv,
		     bool broken)
{
	struct subnets_entry entry = {.reservation = kv->lease == 0, .etcd_lease_id = kv->lease};

	if (l->n == LIMIT_ETCD_LEASES || etcd_lease_key_parse(key, &entry.lease, NULL) < 0)
		return;
	if (!broken)
		etcd_lease_value_decode(kv->value, &entry.lease, NULL);
	if (l->n == l->size)
		grow(l);
	l->entries[l->n] = entry;
	l->versions[l->n++] = (struct etcd_key_version){kv->mod_revision, kv->lease};
}

void etcd_leases_clear(struct etcd_leases *l)
{
	free(l->entries);
	free(l->versions);
	*l = (struct etcd_leases){0};
}
