/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/counted.h"

#include "base/hash.h"

/* Returns the hash of a connection. The source port of a ping is ignored, because conntrack reports
 * the ping's id as that port, but the kernel's log does not. */
static uint64_t hash_of(const struct netpol_packet *p)
{
	uint64_t h = hash_bytes(HASH_SEED, &p->flow.protocol, sizeof(p->flow.protocol));

	h = hash_bytes(h, &p->flow.port, sizeof(p->flow.port));
	if (p->flow.port)
		h = hash_bytes(h, &p->from_port, sizeof(p->from_port));
	h = hash_bytes(h, &p->flow.from, sizeof(p->flow.from));
	return hash_bytes(h, &p->flow.to, sizeof(p->flow.to));
}

static bool has(const struct index *ix, uint64_t hash)
{
	struct index_walk w = index_walk(ix, hash);

	return index_next(&w, &(size_t){0});
}

void counted_rotate(struct counted *c)
{
	index_fini(&c->before);
	*c = (struct counted){.before = c->now, .n_excess_before = c->n_excess};
}

bool counted_add(struct counted *c, const struct netpol_packet *p)
{
	if (c->now.n < LIMIT_NETPOL_COUNTED && !has(&c->now, hash_of(p)))
		index_add(&c->now, hash_of(p), 0);
	return has(&c->now, hash_of(p));
}

bool counted_is_new(struct counted *c, const struct netpol_packet *p)
{
	const bool known = has(&c->before, hash_of(p)) || has(&c->now, hash_of(p));

	c->n_excess += !counted_add(c, p);
	if (known || !c->n_excess_before)
		return !known;
	c->n_excess_before--;
	return false;
}

void counted_fini(struct counted *c)
{
	index_fini(&c->now);
	index_fini(&c->before);
	*c = (struct counted){0};
}
