/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_WHY_TABLES_H
#define DIAG_OS_WHY_TABLES_H
/* Collects what this node's kernel would do with a packet, as facts for diag/core/why. It looks up
 * the route, and reads the other tables along the path:
 *
 *	route/from unicast 10.244.1.0/24 dev cni0 table 254
 *	route/to unicast 10.244.2.0/24 via 10.244.2.0 dev flannel.1 table 254
 *	neighbour/to 10.244.2.0 02:00:00:00:00:02 permanent
 *	fdb/to 192.168.0.2
 *	route/node unicast 192.168.0.0/24 dev eth0 table 254
 *	link/eth0 up running mtu 1500
 *	link/wg0 up running mtu 1420 tunnel
 *	port/from veth1234abcd */

#include "model/health/facts.h"
#include "model/ip.h"

struct tables_ends {
	struct ip from, to;
	struct ip node; /* the node that has `to`; unset = this node, or unknown */
	char link[16];	/* the overlay interface; "" = there is none */
	bool by_mac;	/* the overlay finds that node by a MAC address */
	/* The interfaces that lead to the two pods, if they are on this node; 0 = not known. */
	uint32_t from_port, to_port;
	uint32_t mark;	/* the packet mark, which routing rules can match */
	uint32_t inlet; /* the ingress interface of a sender that is outside; else 0 */
};

/* Adds whether this node has the address, as the fact "local/10.244.1.5 no" or "yes dev eth0". */
void tables_read_local(const struct ip *ip, struct text *facts);
/* Returns the source address of this node's packets to `to`; unset = there is no route. */
struct ip tables_source(const struct ip *to);
/* Returns the MAC address of a neighbour on an interface; unset = unknown. */
struct mac tables_mac(const struct ip *ip, uint32_t ifindex);
/* Resolves a neighbour's MAC address, and returns the IP address of a node with the same MAC
 * address; unset = none. */
struct ip tables_twin(const struct ip *ip);
/* Returns the lowest address in `subnet` that is a neighbour on the interface; unset = none. */
struct ip tables_any_pod(const struct cidr *subnet, uint32_t ifindex);
/* Returns whether the bridge runs STP. A new port then does not forward for half a minute. */
bool tables_has_stp(uint32_t bridge);
/* Returns whether the bridge port is isolated, so that its pod reaches other pods through its
 * gateway. Returns false for 0. */
bool tables_is_isolated(uint32_t port);
void tables_read(const struct tables_ends *ends, struct text *facts);

/* Adds the route and next hop of a pod's own packets, or of its answers: "route/PLACE/out". Call it
 * in the pod's network namespace. */
void tables_read_pod(const char *place, const struct ip *own, const struct ip *other, bool answers,
		     struct text *facts);

#endif
