/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_TRACKS_H
#define CORE_FLOWS_TRACKS_H
/* Collects recent connections before they enter the ledger. A track holds the connections with the
 * same addresses, protocol and port, until their workloads, verdict and reply are known. A round
 * takes these steps:
 *
 *	tracks_begin()
 *	tracks_count()		for each element of the kernel's sets (core/want/flows.h)
 *	tracks_end_count()	if it returns true:
 *	tracks_see()		for each answered connection in conntrack
 *	tracks_commit()
 *
 * Times are seconds of the monotonic clock, and above 0. */

#include "core/flows/ledger.h"
#include "model/netpol/netpol.h"

#define LIMIT_TRACKS 20000

struct tracks_round {
	struct cidr subnet[IPV__COUNT], network[IPV__COUNT];
	uint32_t now_s, wall_s;
	/* The wall-clock time at which the kernel began to count connections, or 0. Only the first
	 * round uses it. */
	uint32_t turned_on_wall_s;
	uint32_t retention_s;
	bool has_names;	 /* the agent knows the Pods, so it can map addresses to workloads */
	bool is_bridged; /* pods of this node can talk without passing netfilter */
};

/* All zero = before the first round. */
struct tracks {
	struct map all;
	size_t most_tracks; /* 0 = LIMIT_TRACKS */
	struct tracks_round round;
	uint32_t last_round_s; /* when the last round ran; 0 = no round has ended yet */
	uint32_t swept_s;      /* when open connections were last refreshed */
	uint64_t n_missed;     /* the kernel's count of connections that did not fit its sets */
	bool has_missed;       /* some connections could not be recorded in this round */
	/* The kernel's sets may be incomplete, so this round also takes new connections from
	 * conntrack. */
	bool takes_all;
};

void tracks_fini(struct tracks *t);

/* Limits flow history to half of `spare_bytes`, the memory that policies leave, but to no less than
 * 1 MiB. The other half is for the kernel's sets, and for the child process that exports the
 * history. Records that do not fit are dropped, and noted as a gap. Returns whether any were
 * dropped. If none were, the call takes O(1). */
bool tracks_limit(struct tracks *t, struct ledger *l, size_t spare_bytes);

void tracks_begin(struct tracks *t, struct ledger *l, const struct tracks_round *round);
/* Counts the new connections of one element of the kernel's set. `idle_s` is the time since the
 * element's last connection. */
void tracks_count(struct tracks *t, const struct ledger *l, const struct netpol_flow *flow,
		  uint64_t counter, uint32_t idle_s);
/* Ends the counting, and returns whether conntrack must be read. `n_missed` is the kernel's counter
 * of connections for which the sets had no room. */
bool tracks_end_count(struct tracks *t, struct ledger *l, uint64_t n_missed);
void tracks_see(struct tracks *t, const struct netpol_flow *flow, bool is_open);
void tracks_commit(struct tracks *t, struct ledger *l);

/* Records a packet that policies have dropped, or would have. It may be called at any time. */
void tracks_deny(struct tracks *t, const struct netpol_packet *packet, bool enforced,
		 uint32_t now_s);

/* Commits the tracks that still wait for names. Call it before the agent exits. */
void tracks_flush(struct tracks *t, struct ledger *l);
/* Forgets what is older than the retention. Before the first round it does nothing. */
void tracks_sweep(const struct tracks *t, struct ledger *l);

#endif
