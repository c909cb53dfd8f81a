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
	PHASE_WAIT_CONFIG, /* for the configuration; maintains nothing */
	PHASE_WAIT_UPLINK, /* for an interface to other nodes; maintains only policies */
	PHASE_WAIT_LEASES, /* for a complete list of leases; maintains only policies */
	PHASE_WAIT_LEASE,  /* for our lease; also maintains links, whose MAC addresses it needs */
	PHASE_RUN,	   /* maintains all objects */
	PHASE__COUNT,
};

enum phase planner_phase(const struct planner *pl);
void planner_status(const struct planner *pl, uint64_t now_ms, struct status *ret);
/* Returns the subnet from which pods have their addresses, or unset. Without a lease, the Node's
 * podCIDRs decide. */
struct cidr planner_pod_subnet(const struct planner *pl, bool v6);
/* Returns a subnet on the bridge that other nodes do not route here; unset = none. */
struct cidr planner_foreign_subnet(const struct planner *pl);
/* Returns the Network while a pod may still have an address of an earlier subnet; else unset. */
struct cidr planner_unchecked_network(const struct planner *pl);
/* Writes the facts for `loden doctor`. A fact is "none" if there is nothing to report. */
void planner_facts(const struct planner *pl, uint64_t now_ms, struct text *facts);
/* Writes facts about the node with this address (backend/node_of.h). If `ip` is NULL, it writes
 * facts about the peers. */
void planner_node_of(struct planner *pl, const struct ip *ip, struct text *facts);
/* Returns the wanted state. */
const struct netstate *planner_want(const struct planner *pl);
/* Returns the VXLAN settings of this link as last seen; all zero if it is no VXLAN link. */
const struct link_vxlan *planner_vxlan(const struct planner *pl, enum dev dev);
/* Returns the rule that decides which unwanted objects may be deleted now. NULL = none may be
 * deleted, because the list of leases may be incomplete. */
const struct adopt *planner_sweep(const struct planner *pl);
/* Writes the name of the link for each role, as soon as it is known; "" = none. */
void planner_names(const struct planner *pl, char ret_names[DEV__COUNT][LINK_NAME_SIZE]);
/* Returns the configuration in use, or the last one; NULL = there was none. */
const struct netconf *planner_config(const struct planner *pl);
/* Returns the configuration of the main or second transport with links of this kind, or NULL. */
const struct netconf *planner_config_of(const struct planner *pl, enum link_kind kind);
/* Copies the configuration of the transport that leads to most peers. */
void planner_busiest(const struct planner *pl, struct netconf *ret);
bool planner_source_is_up(const struct planner *pl);
/* Returns whether a backend change is waiting for EVENT_ECHO. */
bool planner_is_asking(const struct planner *pl);
/* Returns whether the source has sent the configuration, and the backend is chosen. After that, a
 * change to a backend with a thread or commands needs a restart. */
bool planner_backend_stays(const struct planner *pl);
/* Calls uplink_choose() with the planner's information about this node's addresses. In `flags`, set
 * only `pods` and the command-line flags. `net` is NULL if no configuration is known yet. */
int planner_choose_uplink(const struct planner *pl, const struct netconf *net,
			  const struct uplink_flags *flags, const struct ifaces *ifaces,
			  struct uplink *ret, struct err *err);
/* Returns the bridge's name if Loden routes this family for pods on it; else NULL. It is also NULL
 * if there are ptp pods: what passes the bridge says nothing about their interfaces. */
const char *planner_pods_bridge(const struct planner *pl, bool v6);
/* Returns a hash of the notes on foreign chains that may drop what this node forwards. */
uint64_t planner_firewall_notes(const struct planner *pl);
/* Returns whether nothing is being set up or repaired, except for new peers. */
bool planner_is_verified(const struct planner *pl);
/* Lists the nodes whose readiness decides whether this one is cut off (core/reach/cut_off.h). */
size_t planner_reference_nodes(const struct planner *pl, uint64_t ret[REACH_PEERS]);
/* Returns why the last configuration was refused; "" = it was accepted. */
const char *planner_config_problem(const struct planner *pl);
/* Returns the uplink in use, or the last one; NULL = there was none. */
const struct uplink *planner_uplink(const struct planner *pl);
/* Returns this node's lease; NULL = it has none. */
const struct lease *planner_own(const struct planner *pl);
/* Returns whether the last dump showed ports on our bridge, or ptp pods. */
bool planner_has_pods(const struct planner *pl);
/* Returns whether a single pod keeps the node from its next subnet, MTU or bridge. */
bool planner_waits_for_last_pod(const struct planner *pl);
/* Returns the MTU that the interface of a new pod gets. */
uint32_t planner_pod_mtu(const struct planner *pl);
const struct port_summary *planner_pod_interfaces(const struct planner *pl);
/* Calls dns_denial_find() for a query to a local pod, if policies are enforced. */
void planner_find_dns_denial(const struct planner *pl, const struct netpol_flow *query,
			     struct text *ret);
uint32_t planner_ptp_pods(const struct planner *pl);
/* Returns whether the second transport or a held peer (core/change/change.h) needs host routes. */
bool planner_second_by_routes(const struct planner *pl);
/* Returns whether a dump must search for links that an earlier configuration left. */
bool planner_seeks_leftovers(const struct planner *pl);
/* Returns whether a dump must search for routes of this family, because it was turned off. */
bool planner_sweeps_family(const struct planner *pl, bool v6);
/* Copies the cluster's networks, IPv4 and IPv6; unset = none, or not known yet. */
void planner_networks(const struct planner *pl, struct cidr ret_networks[2]);
/* Describes how packets from peers arrive at this node; port 0 = not known yet. */
void planner_arrival(const struct planner *pl, struct fw_arrival *ret);

/* Returns whether Loden or another enforcer may deny this probe of the canary or the node
 * (core/outcome/probe_denial.h). */
bool planner_may_deny_probe(const struct planner *pl, const struct netpol_flow *flow,
			    bool is_to_dns_pod);
bool planner_has_flow_history(const struct planner *pl);
struct flows_conf planner_flows(const struct planner *pl);
/* Returns the state for the queries of core/netpol/netpol.h. It lives as long as the planner. */
struct netpol *planner_netpol(struct planner *pl);

/* Returns what this node publishes. */
const struct claim *planner_claim(const struct planner *pl);

/* The contents of the saved state. */
struct planner_snapshot {
	const struct netconf *conf;
	const struct netconf *second; /* core/change/change.h; NULL = none */
	uint32_t pods_mtu_bytes;      /* see struct bridge_use */
	const struct peer *peers;     /* core/planner/leases.h */
	size_t n;
	const struct offers *offers;
	const struct lease *own;
	const struct ip *given; /* see struct uplink_hints */
	int64_t own_expires_ms; /* -1 = never */
};

/* Returns a number that changes with the snapshot; 0 = nothing complete can be saved now. O(1). */
uint64_t planner_snapshot_version(const struct planner *pl);
/* Returns a number that changes when the snapshot changes, or a peer's state may have changed. It
 * is 0 if planner_snapshot_version() is 0. O(1). */
uint64_t planner_peers_version(const struct planner *pl);
/* Takes the snapshot. Call it only if the version is not 0. */
void planner_snapshot(struct planner *pl, struct planner_snapshot *ret);

#endif
