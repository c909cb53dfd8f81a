/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_CONF_H
#define CORE_PLANNER_CONF_H
/* The planner's settings, which come from the agent's flags. */

#include "model/firewall/fw.h"
#include "model/health/round.h"
#include "model/link.h"

/* These settings do not change while the agent runs, except for the names of the bridges. */
struct planner_conf {
	uint64_t seed;	   /* for random waits and MAC addresses */
	char instance[24]; /* "" = the default one; part of marks and names (core/want/names.h) */
	bool masq[IPV__COUNT], masq_fully_random;
	struct cidr no_masq[FW_NO_MASQ_MAX]; /* pods reach these with their own addresses */
	size_t n_no_masq;
	bool forward_rules, blackhole_route, bridge, vxlan_guard;
	struct link_ports source_ports; /* of a new VXLAN link */
	bool no_nf_tables;		/* the kernel has no nf_tables */
	bool has_realms;		/* the kernel has routing realms */
	bool probes;			/* the agent can send echo requests */
	bool kubernetes;		/* leases come from the Kubernetes API */
	struct round_outside outside;	/* the outside targets of the outcome probes */
	bool allow_commands;
	/* The names of our bridge and of our previous bridge. */
	char bridge_name[LINK_NAME_SIZE], spare_name[LINK_NAME_SIZE];
	char socket[108];	     /* the path of the agent's socket, for the plugin */
	uint32_t previous_mtu_bytes; /* FLANNEL_MTU when the agent started; 0 = none */
	uint32_t spread_threshold;   /* with more peers, routes have different scopes */
	uint64_t audit_ms;	     /* the resync interval, ± 20 % */
	bool audit_scales;	     /* with many peers, resync their objects less often */
};

static inline bool planner_conf_masquerades(const struct planner_conf *c)
{
	return c->masq[IPV4] || c->masq[IPV6];
}

#endif
