/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_INPUT_H
#define CORE_WANT_INPUT_H
/* All input of the wanted state. The pointers are borrowed. */

#include "backend/backend.h"
#include "core/planner/step.h"
#include "core/want/carry.h"
#include "core/want/flows.h"
#include "core/want/hostports.h"
#include "core/want/leak_guard.h"
#include "core/want/proxies.h"

struct want_input {
	const struct planner_conf *conf;
	/* The configuration, in which only families with an uplink and a subnet are enabled. */
	const struct netconf *net;
	const struct netconf *second; /* the same for the second transport; NULL = none */
	const struct uplink *uplink;
	const struct lease *own;     /* NULL = none yet: only the overlay's links are wanted */
	struct ip published;	     /* the IPv4 address that other nodes send to */
	struct ip canary;	     /* the address of this node's canary; unset = none */
	const struct offers *offers; /* of the peers */
	const struct peer *peers;    /* all leases, after leases_judge() */
	size_t n_peers;
	const struct hostports_memory *hostports; /* NULL = none */
	const struct proxies *proxies;		  /* NULL = none */
	struct netpol *netpol;			  /* NULL = none */
	struct flows_conf flows;
	enum netpol_mode plugin; /* netpol_for_plugin() */
	const struct leak_guard_layout
		*leak_guard;		/* after leak_guard_update_layout() for these peers */
	struct mac mac[IPV__COUNT];	/* of the overlay's links */
	struct mac bridge_mac;		/* of an existing bridge; unset = derive it */
	bool bridge_yields[IPV__COUNT]; /* another link has our subnet: see struct bridge_use */
	bool ports_isolated;		/* the bridge has isolated ports */
	uint32_t pods_mtu_bytes;	/* see struct bridge_use */
	enum carry_state carry;
	struct reach_needs needs;	  /* what probes have shown */
	bool spread;			  /* there are many peers: give their routes scopes */
	bool key_is_taken;		  /* another node has published our key first */
	bool unknown_senders[IPV__COUNT]; /* some node sends from an address that is not known */
};

#endif
