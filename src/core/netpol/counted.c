/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/counted.h"

#include "base/hash.h"

/* Conntrack has the id of a ping as its port, but the log has none. */
static uint64_t hash_of(const struct netpol_packet *p)
{
	const struct ip ips[] = {p->flow.from, p->flow.to};
	const uint16_t rest[] = {p->flow.protocol, p->flow.port, p->flow.port ? p->from_port : 0};

	return hash_bytes(hash_bytes(HASH_SEED, rest, sizeof(rest)), ips, sizeof(ips));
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
