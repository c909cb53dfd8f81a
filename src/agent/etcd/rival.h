/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_RIVAL_H
#define AGENT_ETCD_RIVAL_H
/* Another machine with the same address, and therefore with the same lease.
 *
 * flannel and Loden find a node's lease by its public address. VirtualBox gives each machine
 * 10.0.2.15, and a cloned machine has the address of the original. Each agent writes the lease
 * under an etcd lease of its own, and so notices the other one. Both write it back, until the agent
 * that came later leaves it. flanneld does not write back: beside flanneld, Loden keeps the lease.
 */

#include "model/health/condition.h"
#include "model/lease.h"

/* Zero is ready to use: no other machine is known. */
struct etcd_rival {
	unsigned n_rounds;   /* in a row, in which the other machine wrote to our lease */
	uint64_t round_ms;   /* time of the last of them */
	uint64_t written_ms; /* when the other machine wrote last; 0 = never */
	/* When this node took over a lease that it had not known; 0 = the lease was known, or
	 * new. */
	uint64_t found_ms;
};

/* etcd already had a lease for our address. It may be the node's own: after a new installation the
 * node does not know its old lease. */
void etcd_rival_found(struct etcd_rival *r, bool known, uint64_t now_ms);
/* Another machine wrote to the lease that we hold. True: leave the lease to it. */
bool etcd_rival_wrote(struct etcd_rival *r, uint64_t now_ms);
/* True: flanneld runs on this machine. It writes the same lease for the same network, and is no
 * rival. */
bool etcd_rival_is_here(uint64_t now_ms);

/* Why the lease `l` was left; and, for `loden status`, what is wrong while we hold it. */
void etcd_rival_problem(const struct lease *l, struct text *t);
void etcd_rival_conditions(const struct etcd_rival *r, const struct lease *l, uint64_t now_ms,
			   struct conditions *ret);

#endif
