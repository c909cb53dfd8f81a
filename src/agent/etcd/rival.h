/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_RIVAL_H
#define AGENT_ETCD_RIVAL_H
/* Detects another machine with the same address, and therefore with the same lease.
 *
 * flannel and Loden find a node's lease by its public address. VirtualBox gives each machine
 * 10.0.2.15, and a cloned machine has the address of the original. Each agent writes the lease
 * under an etcd lease of its own, and so notices the other agent. Both agents keep rewriting the
 * lease, until the agent that came later gives up. flanneld does not write back, so against
 * flanneld, Loden keeps the lease. */

#include "model/health/condition.h"
#include "model/lease.h"

/* A zeroed struct means that no other machine is known. */
struct etcd_rival {
	/* The number of consecutive writes to our lease by the other machine. */
	unsigned n_rounds;
	uint64_t round_ms;   /* when `n_rounds` was last raised */
	uint64_t written_ms; /* when the other machine wrote last; 0 = never */
	/* When this node took over an existing lease that it had no record of; 0 = the lease was
	 * known, or new. */
	uint64_t found_ms;
};

/* Records that etcd already had a lease for our address. The lease may be this node's own, because
 * a reinstalled node does not know its old lease. */
void etcd_rival_found(struct etcd_rival *r, bool known, uint64_t now_ms);
/* Records that another machine wrote to our lease. Returns true if this node should give the lease
 * up. */
bool etcd_rival_wrote(struct etcd_rival *r, uint64_t now_ms);
/* Returns whether flanneld runs on this machine. A local flanneld writes the same lease for the
 * same network, so its writes are no conflict. */
bool etcd_rival_is_here(uint64_t now_ms);

/* etcd_rival_problem() explains why the lease `l` was given up. etcd_rival_conditions() adds
 * conditions for `loden status` while this node still holds the lease. */
void etcd_rival_problem(const struct lease *l, struct text *t);
void etcd_rival_conditions(const struct etcd_rival *r, const struct lease *l, uint64_t now_ms,
			   struct conditions *ret);

#endif
