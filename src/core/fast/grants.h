/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FAST_GRANTS_H
#define CORE_FAST_GRANTS_H
/* Decides which flows get a grant, when they lose it, and how their conntrack entries are adjusted.
 * bpf/overview.h defines the terms.
 *
 * Conntrack misses the fast packets, which would break a TCP connection between pods in four ways.
 * tests/root/assume shows the first three.
 *
 * 1. Conntrack marks the next packet as invalid, and kube-proxy drops it. So the entry is made
 *    liberal before the grant: conntrack stops checking its sequence numbers.
 * 2. Conntrack has seen data but not its ACK, so an idle connection loses its NAT after 300 s. So
 *    the agent clears the flag for unacknowledged data, and raises the timeout. It does so every
 *    two seconds during the grant, in case the agent is killed, and then every minute until the
 *    connection ends. Such a flow is called `tended`. A timeout that runs down by itself is not
 *    raised, so dead connections expire.
 * 3. After 2 GiB, conntrack mistakes a valid RST for an old one. So the agent makes it forget the
 *    last ACK every 256 MiB.
 * 4. An RST does not match the last ACK that conntrack has seen, so the entry stays established.
 *    The program wakes the agent, which closes the entry if no other packet has followed. An RST on
 *    an interface without the program is missed, and the entry expires like an idle one.
 *
 * A new agent adopts the entries that an earlier one has made liberal. Unlike those that conntrack
 * has picked up in mid-stream, they have a known window scale.
 *
 * If an outside host may be at one end, the flow is `strict` instead: conntrack keeps checking it
 * (bpf/window.h). A lookahead ACK counts as unacknowledged data, and cuts the timeout to 300 s. The
 * agent restores the timeout when the grant ends, and forgets the flow a second later. Until then
 * the entry has a label, an otherwise unused TCP flag, by which a new agent finds it.
 *
 *     when                               call             the order may say
 *     a program reports a busy flow      grants_offer()   adjust, put
 *     regularly, for each flow           grants_visit()   remove, look
 *     conntrack has answered a `look`    grants_check()   remove, adjust
 */

#include "model/fast/fast.h"

#define LIMIT_GRANTS_TENDED 16384
#define GRANTS_NO_SLOT	    UINT16_MAX

/* The sysctls net.netfilter.nf_conntrack_tcp_timeout_*. */
struct grants_timeouts {
	uint32_t established_s, unacknowledged_s, max_retrans_s, close_s;
};

struct grants_flow {
	struct fast_tuple tuple; /* of its first packet; protocol 0 = this place is free */
	uint64_t granted_ms, look_ms;
	uint64_t expires_ms; /* of its entry, if no packet comes; UINT64_MAX = recently fast */
	uint64_t first_packets, adjusted_bytes; /* counters of its slot */
	bool external, strict;
	bool was_fast; /* a packet has used its grant */
	bool reset;    /* its last packet before the grant ended was an RST */
	uint16_t slot;
	uint16_t next; /* 1 + the next flow with the same hash, or the next free one */
};

/* It is large, and begins as all zero. Memory that no flow needs is not touched. */
struct grants {
	struct fast_node node;
	bool external_on; /* node.external is set, and no firewall rule prevents it */
	struct grants_timeouts timeouts;
	size_t n_places, n_flows, n_granted; /* n_places: entries of flows[] ever used */
	size_t n_slots;			     /* no slot from this number on was ever used */
	uint16_t first_free, by_hash[FAST_FLOWS];
	uint64_t slot_free_ms[FAST_FLOWS]; /* when each slot may be used again */
	struct grants_flow flows[LIMIT_GRANTS_TENDED];
};

/* What the caller must do, in this order. */
struct grants_order {
	bool remove; /* the slot from the table */
	bool look;   /* query conntrack, and call grants_check() */
	bool adjust;
	bool put; /* the entry into the slot; if that or adjusting fails, call grants_undo() */
	struct fast_adjustment how;
	size_t flow, slot;
	enum fast_answer answer; /* of grants_offer() */
};

/* Decides whether a busy flow gets a grant. `e` is its conntrack entry, or NULL if it has none. */
struct grants_order grants_offer(struct grants *g, const struct fast_entry *e,
				 const struct fast_table *table, uint64_t now_ms);
void grants_undo(struct grants *g, size_t flow, uint64_t now_ms);
/* Takes over an entry that an earlier agent has adjusted. Call it for each entry at the start. */
void grants_adopt(struct grants *g, const struct fast_entry *e, uint64_t now_ms);

/* Withdraws the flow's grant if the flow is idle or closed, or if `off` is set. It also decides
 * whether to read the flow's conntrack entry. `flow` must be less than n_places. */
struct grants_order grants_visit(struct grants *g, size_t flow, const struct fast_table *table,
				 bool off, uint64_t now_ms);
/* Decides what follows from the flow's conntrack entry `e`, which is NULL if it is gone. */
struct grants_order grants_check(struct grants *g, size_t flow, const struct fast_entry *e,
				 uint64_t now_ms);
/* Returns when all flows must be visited next, or UINT64_MAX if there are none. */
uint64_t grants_next_ms(const struct grants *g, uint64_t now_ms);

/* Returns whether the flow has had a permit recently. *ret_packets counts its fast packets. */
bool grants_is_fast(const struct grants *g, size_t flow, const struct fast_table *table,
		    uint64_t now_ms, uint64_t *ret_packets);
/* Fills in the numbers of flows, packets and bytes. */
void grants_status(const struct grants *g, const struct fast_table *table, uint64_t now_ms,
		   struct fast_status *ret);

#endif
