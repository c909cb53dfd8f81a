/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_HOST_PORTS_H
#define CORE_OUTCOME_HOST_PORTS_H
/* Finds the host ports of running pods that no longer work, whichever program wrote their DNAT
 * rules. Each port is in one of these states:
 *
 * no rule yet   The port has never had a rule. This is no fault: the CNI configuration may not
 *               implement host ports, or the hostIP may be wrong. So no Pod can cause an alarm by
 *               its own spec.
 *
 * working       The port has its rule (`had_rule`).
 *
 * missing       The pod runs, and the port's rule is gone (`missing_ms`). Or portmap has left a
 *               stale rule, which leads to an earlier sandbox. Nothing is reported yet.
 *
 * lost          The rule has been missing or stale for HOST_PORTS_AGAIN_MS (`is_lost`). This is a
 *               fault.
 *
 * One check calls host_ports_begin(), host_ports_add() for each pod, and host_ports_end(). The
 * caller then finds the rule for each port's host_ports_packet(), and passes these rules to
 * host_ports_judge().
 */

#include "base/map.h"
#include "model/firewall/fw_verdict.h"
#include "model/health/condition.h"
#include "model/node_pod.h"

#define HOST_PORTS_EVERY_MS 30000
/* How long a DNAT rule must be missing before that is a fault. The delay is needed because kubelet
 * reports the end of a sandbox only after the sandbox's rules are gone. */
#define HOST_PORTS_AGAIN_MS 15000

/* A host port in one IP family. */
struct host_port {
	uint64_t id; /* the key in host_ports.all */
	struct node_pod_port port;
	bool v6;
	bool is_listed;	 /* host_ports_add() has added the port in the current check */
	bool is_started; /* its pod has a sandbox */
	bool had_rule, is_lost;
	/* The pod's primary address; unset if that address is of the other IP family. */
	struct ip pod_ip;
	/* The wrong address to which a stale rule of portmap sends the port; unset = no stale
	 * rule. */
	struct ip stale_ip;
	/* The time since which the port's rule is missing or stale; 0 = it is neither. */
	uint64_t missing_ms;
	char pod[NODE_POD_NAME_SIZE];
};

/* The first rule that may translate a port's packet. */
struct host_port_rule {
	bool exists;
	/* The rule's DNAT address; unset if the reference portmap plugin did not write the rule. */
	struct ip portmap_to;
};

/* A zeroed struct is a valid initial state. */
struct host_ports {
	struct map all;
};

void host_ports_fini(struct host_ports *h);
/* Records that an earlier agent has seen the rule of the port with this id. */
void host_ports_restore(struct host_ports *h, uint64_t id);

void host_ports_begin(struct host_ports *h);
void host_ports_add(struct host_ports *h, const struct node_pod *pod);
/* Removes the ports that were not added since host_ports_begin(). */
void host_ports_end(struct host_ports *h);

static inline struct host_port *host_ports_at(const struct host_ports *h, size_t i)
{
	return map_at(&h->all, i);
}

/* Returns the first packet of a connection to the port from outside the node. */
struct fw_packet host_ports_packet(const struct host_port *p);
/* Updates the state of each port, and returns the time until the next check. rules[i] is the rule
 * for the packet of host_ports_at(h, i). */
uint64_t host_ports_judge(struct host_ports *h, const struct host_port_rule *rules,
			  uint64_t now_ms);
/* Adds a condition about the first lost port, if there is one. */
void host_ports_conditions(const struct host_ports *h, struct conditions *ret);

#endif
