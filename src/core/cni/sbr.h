/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_SBR_H
#define CORE_CNI_SBR_H
/* Source-based routing: in a pod with several interfaces, packets leave by the one that has their
 * source address.
 *
 * Each address of the new interface gets a routing table of its own, with the interface's routes,
 * and a rule that selects that table for packets from that address. The interface's routes in the
 * main table are deleted, because they would conflict with those of other interfaces. With `hints`
 * the routes to its subnets stay, and name a source address, for packets whose sender has not
 * chosen one.
 */

#include "base/arena.h"
#include "model/cni.h"

/* A route of the interface in table main. */
struct sbr_route {
	struct ip src, gw; /* unset = none */
	bool on_link;	   /* the route's scope is "link" */
};

struct sbr_input {
	const struct cni_ip *ips;
	const struct sbr_route *routes;
	const uint32_t *tables; /* the routing tables that are already in use, in any order */
	size_t n_ips, n_routes, n_tables;
	/* These override the gateways in `ips`; unset = no override. */
	struct ip gateways[IPV__COUNT];
	bool hints;
};

enum sbr_op_type {
	SBR_RULE,    /* adds a rule that selects `table` for packets from ips[i] */
	SBR_GATEWAY, /* adds a default route via `gateway` to `table` */
	SBR_COPY,    /* copies routes[i] to `table` */
	SBR_DELETE,  /* deletes routes[i] from the main table */
	SBR_HINT,    /* sets the main table's route to the subnet of ips[i], with that source */
};

struct sbr_op {
	enum sbr_op_type type;
	bool optional; /* a failure of this op is ignored */
	uint32_t table;
	size_t i;
	struct ip gateway;
};

struct sbr_plan {
	struct sbr_op *ops;
	size_t n;
};

struct sbr_plan sbr_plan(const struct sbr_input *in, struct arena *a);

#endif
