/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_QUESTIONS_H
#define CORE_PLANNER_QUESTIONS_H
/* Queries of the planner's state. Returned pointers are valid until the next step(). */

#include "core/choose/uplink.h"
#include "core/planner/event.h"
#include "core/want/flows.h"

struct adopt;
struct planner;
struct netpol;
struct peer;

/* The phases of the agent's start. With a saved state, the agent enters PHASE_RUN as soon as it has
 * an uplink. Objects that a phase does not maintain stay as an earlier run or flannel left them, so
 * pods keep their network. */
enum phase {
	PHASE_WAIT_CONFIG, /* waits for the configuration, and maintains nothing */
	PHASE_WAIT_UPLINK, /* waits for an uplink, and maintains only policies */
	PHASE_WAIT_LEASES, /* waits for the list of leases, and maintains only policies */
	/* Waits for this node's lease. Maintains policies, and also links, because the lease must
	 * contain their MAC addresses. */
	PHASE_WAIT_LEASE,
	PHASE_RUN, /* maintains all objects */
	PHASE__COUNT,
};

enum phase planner_phase(const struct planner *pl);
void planner_status(const struct planner *pl, uint64_t now_ms, struct status *ret);
/* Returns the subnet in which this node's pods have their addresses, or an unset one. Without a
 * lease, the subnet comes from the Node's podCIDRs. */
struct cidr planner_pod_subnet(const struct planner *pl, bool v6);
/* Returns a subnet on our bridge that other nodes do not route to this node; unset = none. */
struct cidr planner_foreign_subnet(const struct planner *pl);
/* Returns the pod network while a local pod may still have an address from an earlier subnet of
 * this node. Otherwise the result is unset. */
struct cidr planner_unchecked_network(const struct planner *pl);
/* Writes the facts for `loden doctor`. A fact is "none" if there is nothing to report. */
void planner_facts(const struct planner *pl, uint64_t now_ms, struct text *facts);
/* Writes facts about the node with this address (backend/node_of.h). If `ip` is NULL, it writes
 * facts about the peers. */
void planner_node_of(struct planner *pl, const struct ip *ip, struct text *facts);
/* Returns the wanted state. */
const struct netstate *planner_want(const struct planner *pl);
/* Returns the VXLAN settings of this link in its last dump, or all zero if it is not a VXLAN
 * link. */
const struct link_vxlan *planner_vxlan(const struct planner *pl, enum dev dev);
/* Returns the rule that decides which unwanted objects may be deleted now. NULL = none may be
 * deleted, because the list of leases may be incomplete. */
const struct adopt *planner_sweep(const struct planner *pl);
/* Writes the name of the link for each value of enum dev. A name is "" if there is no such link, or
 * its name is not known yet. */
void planner_names(const struct planner *pl, char ret_names[DEV__COUNT][LINK_NAME_SIZE]);
/* Returns the current or last used configuration, or NULL if there never was one. */
const struct netconf *planner_config(const struct planner *pl);
/* Returns the configuration of the transport, main or second, that uses links of this kind. Returns
 * NULL if neither does. */
const struct netconf *planner_config_of(const struct planner *pl, enum link_kind kind);
/* Copies the configuration of the transport that leads to most peers. */
void planner_busiest(const struct planner *pl, struct netconf *ret);
bool planner_source_is_up(const struct planner *pl);
/* Returns whether a backend change is waiting for EVENT_ECHO. */
bool planner_is_asking(const struct planner *pl);
/* Returns whether the lease source has sent the configuration, and the backend is chosen. From then
 * on, changing to a backend that runs a thread or commands needs a restart. */
bool planner_backend_stays(const struct planner *pl);
/* Calls uplink_choose() with the planner's information about this node's addresses. In `flags`, set
 * only `pods` and the command-line flags. `net` is NULL if no configuration is known yet. */
int planner_choose_uplink(const struct planner *pl, const struct netconf *net,
			  const struct uplink_flags *flags, const struct ifaces *ifaces,
			  struct uplink *ret, struct err *err);
/* Returns the name of our bridge if it has pods and Loden routes this IP family for them. Otherwise
 * returns NULL. It also returns NULL if there are ptp pods, because a probe through the bridge does
 * not test their interfaces. */
const char *planner_pods_bridge(const struct planner *pl, bool v6);
/* Returns a hash of the conditions about other programs' chains that may drop forwarded packets. */
uint64_t planner_firewall_notes(const struct planner *pl);
/* Returns whether nothing is being set up or repaired, except for new peers. */
bool planner_is_verified(const struct planner *pl);
/* Lists the nodes whose readiness decides whether this node is cut off (core/reach/cut_off.h), and
 * returns their number. */
size_t planner_reference_nodes(const struct planner *pl, uint64_t ret[REACH_PEERS]);
/* Returns why the last configuration was refused; "" = it was accepted. */
const char *planner_config_problem(const struct planner *pl);
/* Returns the current or last used uplink, or NULL if there never was one. */
const struct uplink *planner_uplink(const struct planner *pl);
/* Returns this node's lease; NULL = it has none. */
const struct lease *planner_own(const struct planner *pl);
/* Returns whether the last dump showed ports on our bridge, or ptp pods. */
bool planner_has_pods(const struct planner *pl);
/* Returns whether exactly one pod is left, and prevents the node from changing to its next subnet,
 * MTU or bridge. */
bool planner_waits_for_last_pod(const struct planner *pl);
/* Returns the MTU that the interface of a new pod gets. */
uint32_t planner_pod_mtu(const struct planner *pl);
const struct port_summary *planner_pod_interfaces(const struct planner *pl);
/* Writes which policy denies this DNS query to a local pod, with dns_denial_find(). Writes nothing
 * unless policies are enforced. */
void planner_find_dns_denial(const struct planner *pl, const struct netpol_flow *query,
			     struct text *ret);
uint32_t planner_ptp_pods(const struct planner *pl);
/* Returns whether direct routes to peers are still needed for an earlier configuration: by the
 * second transport, or by a peer that keeps its old path (core/change/change.h). */
bool planner_second_by_routes(const struct planner *pl);
/* Returns whether a dump must search for links that an earlier configuration left. */
bool planner_seeks_leftovers(const struct planner *pl);
/* Returns whether a dump must search for leftover routes of this IP family, because the family was
 * turned off. */
bool planner_sweeps_family(const struct planner *pl, bool v6);
/* Copies the cluster's networks, IPv4 and IPv6; unset = none, or not known yet. */
void planner_networks(const struct planner *pl, struct cidr ret_networks[2]);
/* Describes how packets from peers arrive at this node. A port in `ret` is 0 if it is not known
 * yet. */
void planner_arrival(const struct planner *pl, struct fw_arrival *ret);

/* Returns whether a policy may deny this probe, which the canary or the node sends
 * (core/outcome/probe_denial.h). The policy may be enforced by Loden or by another program. */
bool planner_may_deny_probe(const struct planner *pl, const struct netpol_flow *flow,
			    bool is_to_dns_pod);
bool planner_has_flow_history(const struct planner *pl);
struct flows_conf planner_flows(const struct planner *pl);
/* Returns the policy state, for the functions of core/netpol/netpol.h. The pointer is valid as long
 * as the planner exists. */
struct netpol *planner_netpol(struct planner *pl);

/* Returns what this node publishes. */
const struct claim *planner_claim(const struct planner *pl);

/* The contents of the saved state. */
struct planner_snapshot {
	const struct netconf *conf;
	/* The previous configuration during a backend change (core/change/change.h); else NULL. */
	const struct netconf *second;
	uint32_t pods_mtu_bytes;  /* an earlier MTU that running pods still have; 0 = none */
	const struct peer *peers; /* all leases, as in struct leases */
	size_t n;
	const struct offers *offers;
	const struct lease *own;
	const struct ip *given; /* the public addresses that the operator has set */
	int64_t own_expires_ms; /* when `own` expires; -1 = never */
};

/* Returns a number that changes with the state to save, in O(1). Returns 0 while there is no
 * complete state to save. */
uint64_t planner_snapshot_version(const struct planner *pl);
/* Returns a number that changes when the snapshot changes, or a peer's state may have changed. It
 * is 0 if planner_snapshot_version() is 0. O(1). */
uint64_t planner_peers_version(const struct planner *pl);
/* Returns the state to save. Call it only if planner_snapshot_version() is not 0. */
void planner_snapshot(struct planner *pl, struct planner_snapshot *ret);

#endif
