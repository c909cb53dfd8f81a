/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_LEARNED_H
#define CORE_PLANNER_LEARNED_H
/* What the planner has learned from events (core/planner/planner.h). */

#include "core/change/change.h"
#include "core/choose/self.h"
#include "core/netpol/netpol.h"
#include "core/planner/default_backend.h"
#include "core/planner/event.h"
#include "core/planner/host.h"
#include "core/planner/leases.h"
#include "core/planner/mass_delete.h"
#include "core/reach/cut_off.h"
#include "core/want/hostports.h"
#include "core/want/proxies.h"
#include "model/routing.h"

/* Which part of `struct learnt` is from the saved state, because the source has not sent it yet. */
struct saved_use {
	bool conf, leases, own;
	bool node_checked; /* the saved state was checked against this node's address */
	uint64_t store_id;
	char when[32];
	char dropped[240]; /* why the saved state is not used; "" = it is used, or there was none */
	bool tell_dropped, other_store;
};

/* How our bridge is used. The bridge yields to another link with our subnet, such as libvirt's
 * bridge or Docker's with --bip, if it has no ports and no CNI configuration names it. Our bridge
 * then has no address, so the other link keeps the traffic. */
struct bridge_use {
	char next[LINK_NAME_SIZE]; /* the name in the CNI configuration; "" = none */
	bool used;		   /* some CNI configuration names our bridge */
	bool looked;		   /* its ports are known */
	struct port_summary ports;
	uint32_t mtu_bytes;	 /* the bridge's own MTU, as last seen */
	uint32_t pods_mtu_bytes; /* an earlier MTU that its pods still have; 0 = none */
	uint32_t backend_mtu_bytes, last_backend_mtu_bytes; /* the current and the previous one */
	bool yields[IPV__COUNT];
};

/* What the last round of probes has shown. */
struct losses {
	uint64_t measured_ms; /* 0 = no peer is probed */
	bool all_answer;      /* at least one peer is probed, and all of them answer */
	bool all_silent;      /* at least one is probed, and all have lost REACH_LOST rounds */
	size_t n;	      /* paths that lose packets */
	size_t n_answering;   /* paths on which some packets arrive */
	size_t n_unanswering; /* paths whose last probe got no answer */
	bool only_ipv6;	      /* see struct status */
	char how_many[200];   /* the problem's message, without the cause; "" = no problem */
	struct reach_peer first;
	/* The first packet for a peer that a local route or rule diverts; zero = none. */
	struct routed_packet misrouted;
	/* Nodes that are down (core/reach/cut_off.h) count only below, and for `all_silent`. */
	struct ip down;		     /* one of them */
	size_t n_down, n_lossy_down; /* paths to such nodes: all, and the lossy ones */
	struct mac duplicate;	     /* of another host with this node's address; unset = none */
};

/* The last move to another interface. */
struct uplink_move {
	struct uplink from;	     /* the old uplink, until peers answer; ifindex 0 = none */
	uint64_t judged_ms;	     /* probes before this time do not test the new uplink */
	char failed[LINK_NAME_SIZE]; /* an interface that routes prefer, but no peer answered on */
};

struct learnt {
	bool have_config;
	struct netconf net;
	struct cidr disabled[IPV__COUNT]; /* the Network of a family that was turned off */
	bool ipv6_waits; /* IPv6 is configured, but still off in `net` (core/change/derived.h) */
	struct default_backend default_backend;
	struct change change;
	bool any_held;		  /* some lease.held may be set */
	char config_problem[400]; /* why the newest configuration is not used; "" = it is used */
	uint8_t next_backend;	  /* the backend to use after a restart; BACKEND_NONE = the same */
	uint64_t store_id;	  /* 0 = not known yet */

	struct ip canary;	   /* unset = this node has none */
	uint32_t flow_retention_s; /* 0 = flow history is off */
	char flow_problem[200];

	bool have_uplink;
	struct uplink uplink; /* a family without an address keeps the last one */
	char uplink_problem[240];
	bool lacks[FAMILY__COUNT]; /* families without an address now */
	char uplink_lacks[240];	   /* why these families have no address */
	struct uplink next;	   /* another uplink, used at `next_ms` if it is still the choice */
	uint64_t next_ms;	   /* RESYNC_NEVER = there is no next uplink */
	struct uplink_move move;
	uint32_t n_unfiltered_ports; /* model/uplink.h */
	uint32_t n_blocked_ports;    /* model/uplink.h */
	struct host host;
	/* When to request UPDATE_UPLINK: `facts_ms` after a change of the uplink, and `host_ms`
	 * after a change of other links. RESYNC_NEVER = no request is pending. */
	uint64_t facts_ms, host_ms;

	bool listing; /* a list has begun; its changes count at its end */
	bool listed;  /* there was a complete list */
	struct leases leases;
	size_t n_malformed;
	struct mass_delete mass_delete;
	/* The last configuration is that of another network: its leases are ignored. */
	bool foreign_config;

	bool have_own;
	struct lease own;
	struct lease next_own;	/* a recreated Node's lease, while pods use `own`; node 0 = none */
	char own_problem[400];	/* why this node does not hold `own`; "" = it does */
	char own_problem6[240]; /* the same for its IPv6 half, with dual-stack */
	int64_t own_expires_ms; /* -1 = never */

	bool source_up;
	uint64_t source_seen_ms; /* when the source last answered, if it is down; 0 = never */
	char source[128], source_problem[400];
	struct ip unreached; /* as in EVENT_SOURCE */
	uint16_t unreached_port;
	struct ip source_ip;   /* the last `unreached` in Network; unset = none */
	bool source_is_routed; /* `source_ip` is not a ClusterIP, which DNAT would replace */
	struct bridge_use bridge;
	struct proxies proxies;
	struct hostports_memory hostports;
	struct netpol netpol;
	struct self self;
	struct reach_needs needs;
	struct losses losses;
	struct shortage shortage; /* a table that is full, or was so a moment ago; zero = none */
	uint64_t shortage_ms;	  /* when that table was last full */
	struct reach_pods pods;
	struct cut_off cut_off;
	struct culprit flanneld; /* a flanneld that runs on this node; pid 0 = none */
	uint64_t version;	 /* counts changes of what planner_snapshot() returns */
	struct saved_use saved;
};

#endif
