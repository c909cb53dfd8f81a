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
	bool node_checked; /* it belongs to this node */
	uint64_t store_id;
	char when[32];
	char dropped[240]; /* why the saved state is not used; "" = it is used, or there was none */
	bool tell_dropped, other_store;
};

/* Who uses our bridge. If it has no ports, and no CNI configuration names it, another link with our
 * subnet keeps the traffic (Docker's bridge with --bip, libvirt's): ours then has no address. */
struct bridge_use {
	char next[LINK_NAME_SIZE]; /* the name in the CNI configuration; "" = none */
	bool used;		   /* some CNI configuration names our bridge */
	bool looked;		   /* its ports are known */
	struct port_summary ports;
	uint32_t mtu_bytes;	 /* its own, as last seen */
	uint32_t pods_mtu_bytes; /* an earlier MTU that its pods still have; 0 = none */
	uint32_t backend_mtu_bytes, last_backend_mtu_bytes; /* now, and before that */
	bool yields[IPV__COUNT];
};

/* What the last round of probes has shown. */
struct losses {
	uint64_t measured_ms; /* 0 = no peer is probed */
	bool all_answer;      /* and at least one peer is probed */
	bool all_silent;      /* for REACH_LOST rounds, and at least one is probed */
	size_t n;	      /* paths that lose packets */
	size_t n_answering;   /* paths on which some arrive */
	size_t n_unanswering; /* paths whose last probe got no answer */
	bool only_ipv6;	      /* see struct status */
	char how_many[200];   /* the problem, up to its cause; "" = there is none */
	struct reach_peer first;
	struct routed_packet misrouted; /* for the first unanswering peer that has one, or zero */
	/* Nodes that are down (core/reach/cut_off.h) count only here, and for `all_silent`. */
	struct ip down;		     /* one of them */
	size_t n_down, n_lossy_down; /* paths */
	struct mac duplicate;	     /* of another host with this node's address; unset = none */
};

/* The last move to another interface. */
struct uplink_move {
	struct uplink from;	     /* until peers answer on the new one; ifindex 0 = none */
	uint64_t judged_ms;	     /* probes before that time say nothing about the new one */
	char failed[LINK_NAME_SIZE]; /* the routes prefer it, but no peer has answered there */
};

struct learnt {
	bool have_config;
	struct netconf net;
	struct cidr disabled[IPV__COUNT]; /* the Network of a family that was turned off */
	bool ipv6_waits; /* it is configured, but still off in `net` (core/change/derived.h) */
	struct default_backend default_backend;
	struct change change;
	bool any_held;		  /* some lease.held may be set */
	char config_problem[400]; /* why the newest configuration is not used; "" = it is */
	uint8_t next_backend;	  /* after a restart; BACKEND_NONE = the same */
	uint64_t store_id;	  /* 0 = not known yet */

	struct ip canary;	   /* unset = this node has none */
	uint32_t flow_retention_s; /* 0 = flow history is off */
	char flow_problem[200];

	bool have_uplink;
	struct uplink uplink; /* a family without an address keeps the last one */
	char uplink_problem[240];
	bool lacks[FAMILY__COUNT]; /* families without an address now */
	char uplink_lacks[240];	   /* why */
	struct uplink next;	   /* another uplink, to be used if it is still the choice … */
	uint64_t next_ms;	   /* … at that time; RESYNC_NEVER = none */
	struct uplink_move move;
	uint32_t n_unfiltered_ports; /* model/uplink.h */
	uint32_t n_blocked_ports;    /* the same */
	struct host host;
	/* When to ask for UPDATE_UPLINK: after changes of the uplink, and of other links;
	 * RESYNC_NEVER = no need. */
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
	struct lease next_own;	/* of a recreated Node, while pods use `own`; node 0 = none */
	char own_problem[400];	/* why we do not hold it; "" = we do */
	char own_problem6[240]; /* the same for its IPv6 half, with dual-stack */
	int64_t own_expires_ms; /* -1 = never */

	bool source_up;
	uint64_t source_seen_ms; /* while it does not answer: when it last did; 0 = never */
	char source[128], source_problem[400];
	struct ip unreached; /* as in EVENT_SOURCE */
	uint16_t unreached_port;
	struct ip source_ip;   /* the last `unreached` in Network; unset = none */
	bool source_is_routed; /* it is no ClusterIP, which DNAT replaces */
	struct bridge_use bridge;
	struct proxies proxies;
	struct hostports_memory hostports;
	struct netpol netpol;
	struct self self;
	struct reach_needs needs;
	struct losses losses;
	struct shortage shortage; /* a table that is full, or was so a moment ago; zero = none */
	uint64_t shortage_ms;	  /* when it last was */
	struct reach_pods pods;
	struct cut_off cut_off;
	struct culprit flanneld; /* one that runs on this node; pid 0 = none */
	uint64_t version;	 /* counts changes of what planner_snapshot() returns */
	struct saved_use saved;
};

#endif
