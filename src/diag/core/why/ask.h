/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_ASK_H
#define DIAG_CORE_WHY_ASK_H
/* Decides from the facts collected so far which probes and lookups come next. */

#include "base/arena.h"
#include "model/firewall/fw_verdict.h"
#include "model/probe.h"

/* Returns whether `address` belongs to this node or to one of its pods. */
bool why_ask_is_here(const char *facts, const char *address);

/* Returns false if `address` is known to belong neither to a node nor to the pod network. */
bool why_ask_is_inside(const char *facts, const char *address);

/* Returns whether the sender is outside the cluster, and its packets can enter at this node. */
bool why_ask_is_outside(const char *facts, const struct ip *from, const struct ip *to);

struct why_ask_peer {
	struct ip node;		   /* the node that has the destination; unset = unknown, or none */
	char link[LINK_NAME_SIZE]; /* the overlay interface; "" = none */
	uint16_t sealed_port;	   /* the overlay's port if the overlay is encrypted, or else 0 */
	bool by_mac;		   /* the overlay finds the node by a MAC address */
};

/* Finds the node and the overlay that lead to the destination, which is the fact "way/to". */
void why_ask_peer(const char *facts, struct why_ask_peer *ret);

void why_ask_path(const char *facts, struct probe_path *ret);

/* Lists the probes to send, and returns their number. No probe is listed if the kernel's tables
 * already show a fault, because the packets could then go anywhere. The exception is a missing
 * route that DNAT may avoid. With `compares`, the list may include probes from this node's own
 * address, for comparison. */
size_t why_ask_probes(const char *facts, bool compares, struct probe ret[PROBES_MAX]);

/* ---- after the probes ---- */

struct why_ask_next {
	struct ip target; /* the local pod to which DNAT has sent lost probes; else unset */
	uint32_t mark;	  /* the mark that the firewall set on the probes before routing */
	/* Test connect() as a program does, because a socket's packets use checksum offload. */
	bool connects;
	bool resolves;	     /* the Service answers DNS queries, so query an external name next */
	bool unanswered;     /* this node saw requests, but no reply */
	bool lost_outside;   /* the probes left for an external address, and some were lost */
	bool closed_on_node; /* the probes were delivered to this node, but nothing listens */
	/* The node whose kubelet should be probed; unset = none. The other node is chosen only if
	 * it is the destination or has not answered so far. A node may ignore pings, but the API
	 * server must be able to reach its kubelet. */
	struct ip kubelet;
};

struct why_ask_next why_ask_next(const char *facts);

/* why_ask_firewall() lists the packets that could not be traced, so that the firewall rules can be
 * evaluated for them. Returns the number of packets, which is usually 0. */
#define WHY_ASK_PASSES 4
size_t why_ask_firewall(const char *facts, struct fw_question ret[WHY_ASK_PASSES]);

/* Like why_ask_firewall(), but lists the outer packets of an encrypted overlay on the server's
 * node. */
size_t why_ask_sealed(const char *facts, struct fw_question ret[WHY_ASK_PASSES]);

#endif
