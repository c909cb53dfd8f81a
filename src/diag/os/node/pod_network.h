/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_POD_NETWORK_H
#define DIAG_OS_NODE_POD_NETWORK_H
/* Describes how this node's pods are connected, as the facts of backend/node_of.h, for doctor and
 * why. No other collector depends on the backend.
 *
 * The facts come from the agent. If the agent does not answer, they are derived from its saved
 * state, and the fact "saved" holds the time of that state. Without either, the backend is unknown.
 */

#include "backend/node_of.h"
#include "model/health/facts.h"

/* Adds facts about the pod networks, and about the node that has the address `ip`. */
void pod_network_ask(const struct ip *ip, struct text *facts);

struct pod_network {
	const char *facts;	  /* the facts whose names begin with "network/" */
	const char *unknown;	  /* why the backend is unknown; NULL = the backend is known */
	bool joined;		  /* this node has a subnet */
	bool encrypted, unrouted; /* as the members of the same names in struct transport */
	bool direct;		  /* the backend has an overlay, and direct routes to some peers */
	char module[32];	  /* the kernel module that the overlay needs; "" = none */

	struct pod_network_family {
		/* The cluster's pod network, and this node's subnet; unset = none. */
		struct cidr network, subnet;
		struct ip ip; /* this node's address, to which other nodes send */
		/* The IP protocol of the overlay's packets; 0 = this family has no overlay. */
		uint8_t protocol;
		uint16_t port; /* the overlay's UDP port; 0 unless the protocol is UDP */
		char uplink[LINK_NAME_SIZE], overlay[LINK_NAME_SIZE], bridge[LINK_NAME_SIZE];

		struct pod_network_peer {
			struct ip ip;
			struct cidr subnet;
		} peers[NODE_OF_PEERS];

		size_t n_peers;
	} of[IPV__COUNT];
};

/* Returns this node's pod network, which is read once in each process. Without an agent and saved
 * state, the subnets come from subnet.env. A machine that is not in a cluster yet (agent_place.pre)
 * gets the defaults of BACKEND_USUAL. */
const struct pod_network *pod_network(void);
/* Makes pod_network() behave as if this node had the configuration `net`, with the same subnets and
 * peers. Returns whether the result of pod_network() has changed. */
bool pod_network_suppose(const struct netconf *net);
/* Returns whether packets for the pods of peer `i` take a direct route instead of the overlay. */
bool pod_network_is_direct(const struct pod_network_family *f, size_t i);

#endif
