/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FAST_PROOFS_H
#define CORE_FAST_PROOFS_H
/* Decides which peers the shortcut may serve. bpf/overview.h defines the terms.
 *
 * A busy peer gets two full-size probes. The peer's kernel answers both, so it may run flannel.
 *
 *   - An echo request to its VXLAN interface shows that such packets leave, and the equally large
 *     reply that they come in.
 *   - A UDP datagram whose TTL ends at the peer shows that the NIC fills in the inner checksum, as
 *     it must for a pod's packets: the outer checksum is computed from the correct inner one. The
 *     peer answers before its firewall sees the datagram.
 *
 * The probes first take the normal path. That earns the permits, and distinguishes a fault of the
 * shortcut from any other fault. If both are answered, they are sent again on the shortcut. The
 * peer is proven for 40 s if the repeated probes are answered, too, and the programs have recorded
 * that they took the shortcut.
 */

#include "model/fast/fast.h"
#include "model/lease.h"

#define PROOFS_ANSWER_MS  500
#define PROOFS_RETRY_MS	  2000 /* a try costs two ICMP errors, and Linux sends one a second */
#define PROOFS_RENEW_MS	  20000
#define PROOFS_VALID_MS	  40000
#define PROOFS_GIVE_UP_MS 120000 /* after PROOFS_TRIES with the same bad result */
/* Replaces PROOFS_GIVE_UP_MS if the normal path fails, too, as in an outage. */
#define PROOFS_SILENT_MS  5000
#define PROOFS_TRIES	  3
#define LIMIT_PROOFS_OPEN 16 /* attempts at once; their answers must fit into a socket */

/* This node's end, for one IP family. All zero = the shortcut serves no peer. */
struct proofs_path {
	struct ip address; /* of the uplink */
	uint32_t uplink, overlay, mtu_bytes;
	struct mac mac; /* of the overlay */
};

/* The state of one peer. It has the same index as its struct shortcut_peer. */
struct proof {
	struct lease_half peer; /* no subnet = the entry is free */
	uint64_t deadline_ms;	/* for the answers; 0 = no probe is under way */
	uint16_t number;	/* of these probes */
	bool echoed, expired;	/* the echo reply and the ICMP "time exceeded" have arrived */
	enum shortcut_result result;
	unsigned n_results; /* how often in a row `result` was the same */
};

/* All zero at first. */
struct proofs {
	struct proofs_path paths[IPV__COUNT];
	struct proof v[SHORTCUT_PEERS];
	size_t n_open;
};

/* Sets this node's end for an IP family. If that has changed, it forgets the family's proofs. */
void proofs_set_path(struct proofs *p, struct shortcut_table *t, bool v6,
		     const struct proofs_path *path);

/* Begins to prove a busy peer. Returns the proof whose probes must be sent now, or NULL. */
const struct proof *proofs_begin(struct proofs *p, struct shortcut_table *t,
				 const struct lease_half *peer, uint64_t now_ms);
/* Records the answer to a probe. Returns the proof whose probes must be sent now, or NULL. `to` is
 * the probe's destination, which also identifies its kind. */
const struct proof *proofs_answered(struct proofs *p, struct shortcut_table *t, const struct ip *to,
				    uint16_t number, uint64_t now_ms);
/* Ends one attempt that has timed out, and returns its proof, or NULL if there is none. */
const struct proof *proofs_expire(struct proofs *p, struct shortcut_table *t, uint64_t now_ms);
/* Returns when the next attempt times out, or UINT64_MAX if none is under way. */
uint64_t proofs_next_ms(const struct proofs *p);

/* These return the destinations of the two probes. */
struct ip proofs_echo_target(const struct proof *proof);
struct ip proofs_datagram_target(const struct proof *proof);

/* Fills in the peers of a status. */
void proofs_status(const struct proofs *p, const struct shortcut_table *t, uint64_t now_ms,
		   struct shortcut_status *ret);

#endif
