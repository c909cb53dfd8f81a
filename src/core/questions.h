/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_QUESTIONS_H
#define CORE_QUESTIONS_H
/* What others may ask the brain. What is borrowed is valid until the next step(). */

#include "core/choose/uplink.h"
#include "core/event.h"

struct adopt;
struct brain;
struct netpol;
struct peer;

/* A start goes through these phases; with a saved state the first one is PHASE_RUN, once there is
 * an uplink. Objects that a phase does not keep yet stay as an earlier run or flannel left them, so
 * pods keep their network. */
enum phase {
	PHASE_WAIT_CONFIG, /* for the configuration; keeps nothing */
	PHASE_WAIT_UPLINK, /* for an interface to other nodes; keeps nothing */
	PHASE_WAIT_LEASES, /* for a complete list of leases; keeps nothing */
	PHASE_WAIT_LEASE,  /* for our own; keeps the links whose MAC addresses are part of it */
	PHASE_RUN,	   /* keeps everything */
	PHASE__COUNT,
};

enum phase brain_phase(const struct brain *b);
void brain_status(const struct brain *b, uint64_t now_ms, struct status *ret);
/* A subnet on the bridge that other nodes do not route here; unset = none. */
struct cidr brain_foreign_subnet(const struct brain *b);
/* For doctor. A fact is "none" if there is nothing to say. */
void brain_facts(const struct brain *b, uint64_t now_ms, struct text *facts);
/* Which node has this address, as facts (backend/node_of.h). NULL: the peers. */
void brain_node_of(struct brain *b, const struct ip *ip, struct text *facts);
/* The wanted state. */
const struct netstate *brain_want(const struct brain *b);
/* Which of the objects that are not wanted may be deleted now; NULL = none, because the list of
 * leases may be incomplete. */
const struct adopt *brain_sweep(const struct brain *b);
/* The name of the link for each role, as soon as it is known; "" = none. */
void brain_names(const struct brain *b, char ret_names[DEV__COUNT][LINK_NAME_SIZE]);
/* The configuration in use, or the last one; NULL = there was none. */
const struct netconf *brain_config(const struct brain *b);
/* That of the transport with links of this kind, also during a change; NULL = none has any. */
const struct netconf *brain_config_of(const struct brain *b, enum link_kind kind);
/* That of the transport which leads to most peers. */
void brain_busiest(const struct brain *b, struct netconf *ret);
/* Does a change wait for EVENT_ECHO? */
bool brain_is_asking(const struct brain *b);
/* Is it from the source? Then only a restart brings a backend with a thread or commands. */
bool brain_backend_stays(const struct brain *b);
/* As uplink_choose(), with what the brain knows about this node's addresses. `flags` has only what
 * the flags say, and `pods`. `net` NULL = no configuration is known yet. */
int brain_choose_uplink(const struct brain *b, const struct netconf *net,
			const struct uplink_flags *flags, const struct ifaces *ifaces,
			struct uplink *ret, struct err *err);
/* The bridge, if it has pods whose packets of this family Loden routes; else NULL. */
const char *brain_pods_bridge(const struct brain *b, bool v6);
/* A hash of the notes on foreign chains that may drop what this node forwards. */
uint64_t brain_firewall_notes(const struct brain *b);
/* Is nothing being set up or repaired, but for new peers? */
bool brain_is_verified(const struct brain *b);
/* The nodes whose readiness decides whether this one is cut off (core/reach/cut_off.h). */
size_t brain_witnesses(const struct brain *b, uint64_t ret[REACH_PEERS]);
/* Why the last configuration was refused; "" = it was not. */
const char *brain_config_problem(const struct brain *b);
/* The uplink in use, or the last one; NULL = there was none. */
const struct uplink *brain_uplink(const struct brain *b);
/* This node's lease; NULL = it has none. */
const struct lease *brain_own(const struct brain *b);
/* Did our bridge have ports in the last dump? */
bool brain_has_pods(const struct brain *b);
/* Does the second transport or a held peer (core/change.h) depend on the host's routes? */
bool brain_second_by_routes(const struct brain *b);
/* Must a dump look for links that an earlier configuration left? */
bool brain_seeks_leftovers(const struct brain *b);
/* And for the routes of this family, which was turned off? */
bool brain_sweeps_family(const struct brain *b, bool v6);
/* The cluster's networks, IPv4 and IPv6; unset = none, or not known yet. */
void brain_networks(const struct brain *b, struct cidr ret_networks[2]);
/* How packets of peers come to this node; port 0 = not known yet. */
void brain_arrival(const struct brain *b, struct fw_arrival *ret);

/* For the questions of core/netpol/netpol.h. It lives as long as the brain. */
struct netpol *brain_netpol(struct brain *b);

/* What this node publishes. */
const struct claim *brain_claim(const struct brain *b);

/* What the saved state holds. */
struct brain_keep {
	const struct netconf *conf;
	const struct netconf *second; /* core/change.h; NULL = none */
	uint32_t pods_mtu_bytes;      /* see struct bridge_use */
	const struct peer *peers;     /* core/leases.h */
	size_t n;
	const struct offers *offers;
	const struct lease *own;
	const struct ip *given; /* see struct uplink_hints */
	int64_t own_expires_ms; /* -1 = never */
};

/* Changes with it; 0 = there is nothing complete to save now. O(1). */
uint64_t brain_keep_version(const struct brain *b);
/* Only if the version is not 0. */
void brain_keep(struct brain *b, struct brain_keep *ret);

#endif
