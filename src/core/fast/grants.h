/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FAST_GRANTS_H
#define CORE_FAST_GRANTS_H
/* Which flows get a grant, when they lose it, and what conntrack is told about them.
 *
 * Conntrack misses the fast packets of a connection. So one of TCP is *mended*: conntrack no longer
 * checks its sequence numbers, and forgets what it has concluded from them. It is *tended* until it
 * ends, because a later packet can give it the short timeout of unacknowledged data.
 *
 * If an outside host may be one of its ends, it is *strict* instead: conntrack goes on checking it
 * (bpf/window.h). It is tended only until shortly after its grant. Meanwhile its entry has a label,
 * by which a new agent finds it.
 *
 *	a program reports a busy flow	grants_offer()	→ mend, put
 *	each second or sooner, each flow	grants_visit()	→ remove, look
 *	conntrack's answer to a look	grants_check()	→ remove, mend
 */

#include "model/fast.h"

#define LIMIT_GRANTS_TENDED 16384
#define GRANTS_NO_SLOT	    UINT16_MAX

/* Of TCP: net.netfilter.nf_conntrack_tcp_timeout_… */
struct grants_timeouts {
	uint32_t established_s, unacknowledged_s, max_retrans_s, close_s;
};

struct grants_flow {
	struct fast_tuple tuple; /* of its first packet; protocol 0 = this place is free */
	uint64_t granted_ms, look_ms;
	uint64_t expires_ms; /* its entry, if no packet comes; UINT64_MAX = it was fast lately */
	uint64_t first_packets, mended_bytes; /* counters of its slot */
	bool external, strict;
	bool reset; /* its last packet before the grant ended was an RST */
	uint16_t slot;
	uint16_t next; /* with the same hash, or free; 1 + its number */
};

/* Large, and all zero at first. Memory that no flow needs is not touched. */
struct grants {
	struct fast_node node;
	bool external_on; /* node.external, and no rule is in the way */
	struct grants_timeouts timeouts;
	size_t n_places, n_flows, n_granted; /* places: of flows[], that were ever used */
	size_t n_slots;			     /* none beyond was ever used */
	uint16_t first_free, by_hash[FAST_FLOWS];
	uint64_t slot_free_ms[FAST_FLOWS]; /* from when */
	struct grants_flow flows[LIMIT_GRANTS_TENDED];
};

/* What to do, in this order. */
struct grants_order {
	bool remove; /* the slot from the table */
	bool look;   /* ask conntrack, and call grants_check() */
	bool mend;
	bool put; /* the entry into the slot; if that or mending fails, call grants_undo() */
	struct fast_mend how;
	size_t flow, slot;
	enum fast_answer answer; /* of grants_offer() */
};

/* `e` NULL = conntrack has no entry. */
struct grants_order grants_offer(struct grants *g, const struct fast_entry *e,
				 const struct fast_table *table, uint64_t now_ms);
void grants_undo(struct grants *g, size_t flow, uint64_t now_ms);
/* For each entry at the start: an earlier agent may have mended it. */
void grants_adopt(struct grants *g, const struct fast_entry *e, uint64_t now_ms);

/* `flow` is below n_places. `off`: no flow may keep its grant. */
struct grants_order grants_visit(struct grants *g, size_t flow, const struct fast_table *table,
				 bool off, uint64_t now_ms);
struct grants_order grants_check(struct grants *g, size_t flow, const struct fast_entry *e,
				 uint64_t now_ms);
/* When all flows must be visited next; UINT64_MAX = there are none. */
uint64_t grants_next_ms(const struct grants *g, uint64_t now_ms);

/* Has it a permit? Then *ret_packets is how many of its packets were fast. */
bool grants_is_fast(const struct grants *g, size_t flow, const struct fast_table *table,
		    uint64_t now_ms, uint64_t *ret_packets);
/* Fills in the numbers of flows, packets and bytes. */
void grants_status(const struct grants *g, const struct fast_table *table, uint64_t now_ms,
		   struct fast_status *ret);

#endif
