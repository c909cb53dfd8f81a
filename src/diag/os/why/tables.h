/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_WHY_TABLES_H
#define DIAG_OS_WHY_TABLES_H
/* What the kernel of this node would do with a packet, as facts for diag/core/why: it is asked for
 * the route, and the other tables are read along the path.
 *
 *	route/from unicast 10.244.1.0/24 dev cni0 table 254
 *	route/to unicast 10.244.2.0/24 via 10.244.2.0 dev flannel.1 table 254
 *	neighbour/to 02:00:00:00:00:02 permanent
 *	fdb/to 192.168.0.2
 *	route/node unicast 192.168.0.0/24 dev eth0 table 254
 *	link/eth0 up running mtu 1500
 *	link/wg0 up running mtu 1420 tunnel
 *	port/from veth1234abcd */

#include "model/facts.h"
#include "model/ip.h"

struct tables_ends {
	struct ip from, to;
	struct ip node; /* that has `to`; unset = this one, or it is not known */
	char link[16];	/* of the overlay; "" = there is none */
	bool by_mac;	/* the overlay finds that node by a MAC address */
	/* The links that lead to the two pods, if they are on this node; 0 = not known. */
	uint32_t from_port, to_port;
	uint32_t mark;	/* of the packets, by which rules can choose their route */
	uint32_t inlet; /* by which the packets of a sender outside come in; else 0 */
};

/* Is it an address of this node? "local/10.244.1.5 no", or "yes dev eth0" */
void tables_read_local(const struct ip *ip, struct text *facts);
/* The address from which this node would send packets to `to`; unset = there is no route. */
struct ip tables_source(const struct ip *to);
/* Of a neighbour on a link; unset = it is not known. */
struct mac tables_mac(const struct ip *ip, uint32_t ifindex);
/* Asks for the MAC address of a neighbour, and returns the address of a node that has it, too;
 * unset = none. */
struct ip tables_twin(const struct ip *ip);
/* The lowest address in `subnet` that is a known neighbour on the link; unset = none. */
struct ip tables_any_pod(const struct cidr *subnet, uint32_t ifindex);
/* Then a new port does not forward for half a minute. */
bool tables_has_stp(uint32_t bridge);
/* The pod behind such a bridge port reaches other pods through its gateway. False for 0. */
bool tables_is_isolated(uint32_t port);
void tables_read(const struct tables_ends *ends, struct text *facts);

/* In the namespace of a pod: "route/PLACE/out", for its own packets or for its answers. */
void tables_read_pod(const char *place, const struct ip *own, const struct ip *other, bool answers,
		     struct text *facts);

#endif
