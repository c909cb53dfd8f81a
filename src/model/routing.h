/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_ROUTING_H
#define MODEL_ROUTING_H
/* Decides whether a routing rule or a route of another program diverts or rejects cluster traffic,
 * and how to fix that. Status, doctor and why all use it. */

#include "model/faults/fault.h"
#include "model/faults/template.h"
#include "model/route_lookup.h"

/* A packet for a pod, or for another node's own address, such as the overlay's outer packet. */
struct routed_packet {
	struct ip to;
	struct ip peer; /* the other node; unset = `to` is on this node */
	struct cidr network,
		/* The cluster's pod network, and the subnet of the pod's node; unset = `to` is not
		 * a pod. */
		subnet;
	struct route_lookup route;
	/* The route uses the expected interface: an interface of Loden if the destination is a pod,
	 * or the uplink if it is a node. */
	bool is_link_expected;
	bool is_lost; /* such packets were seen to get lost */
};

/* Returns the fault that the route proves, or FAULT_NONE. A missing route alone is no fault. */
enum fault routing_fault(const struct routed_packet *p);
/* Returns the fault of the rule or route that decides about the packet. This function is for
 * callers that have other proof that the route is wrong, such as a trace. */
enum fault routing_blame(const struct routed_packet *p);
/* Sets the placeholder values for the texts of the routing faults. */
void routing_fill(const struct routed_packet *p, struct template_values *ret);

#endif
