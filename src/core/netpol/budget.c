/* SPDX-License-Identifier: Apache-2.0 */
/* Divides the agent's memory limit among the store, the engine and flow history. */
#include "core/netpol/netpol.h"

/* The memory that the agent's cgroup uses with 5,000 nodes and no policies. */
#define AGENT_BYTES	(14 << 20)
#define UNLIMITED_BYTES (256 << 20) /* the limit to assume if the agent has none */
/* The store may exceed the memory budget by this many bytes, until the engine has freed memory. */
#define OVERDRAFT_BYTES (2 << 20)

static size_t minus(size_t bytes, size_t less_bytes)
{
	return bytes - MIN(bytes, less_bytes);
}

size_t netpol_budget_bytes(const struct netpol *np)
{
	const size_t limit_bytes = (size_t)MIN(np->limit_bytes ?: UNLIMITED_BYTES, SIZE_MAX);

	return MAX(minus(limit_bytes, AGENT_BYTES), limit_bytes / 4);
}

bool netpol_has_no_room(const struct netpol *np)
{
	return np->limit_bytes && np->limit_bytes <= AGENT_BYTES;
}

size_t netpol_used_bytes(const struct netpol *np)
{
	const struct engine *e = np->engine;

	return store_bytes(&np->store) +
	       (e ? engine_bytes(e) + elements_size(&e->elements).wanted_bytes : 0);
}

/* Returns the most memory that the set elements may take before an update can remove them. All
 * wanted elements may still be added to the kernel, and moving them between maps takes an extra
 * eighth of their size. */
static size_t elements_peak_bytes(const struct elements *e)
{
	const struct elements_size size = elements_size(e);

	return MAX(size.used_bytes, MAX(size.wanted_bytes, size.applied_bytes) / 8 * 7);
}

/* Returns the memory that only an update of the engine can free. Evicting items from the store does
 * not free it. */
static size_t engine_holds_bytes(const struct netpol *np)
{
	const struct engine *e = np->engine;

	return np->store.held_bytes + (e ? engine_bytes(e) + elements_peak_bytes(&e->elements) : 0);
}

struct quota_budget netpol_store_budget(const struct netpol *np)
{
	const size_t bytes = netpol_budget_bytes(np);
	const size_t free_bytes = minus(bytes + OVERDRAFT_BYTES, engine_holds_bytes(np));

	return (struct quota_budget){
		bytes / 2, MIN(bytes / 2, MAX(free_bytes, np->store.cluster_bytes + bytes / 8))};
}

size_t netpol_engine_budget_bytes(const struct netpol *np)
{
	const size_t bytes = netpol_budget_bytes(np);

	return bytes - MIN(store_bytes(&np->store), bytes / 2) -
	       MIN(minus(np->store.held_bytes, OVERDRAFT_BYTES), bytes / 4);
}

size_t netpol_spare_bytes(const struct netpol *np)
{
	return minus(netpol_budget_bytes(np),
		     MAX(netpol_used_bytes(np), store_bytes(&np->store) + engine_holds_bytes(np)));
}
