/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_EVENT_H
#define CORE_PLANNER_EVENT_H
/* The events, which are the planner's only input. step() (core/planner/step.h) takes one at a
 * time. */

#include "model/firewall/fw_exempt.h"
#include "model/health/status.h"
#include "model/hostport.h"
#include "model/netconf.h"
#include "model/netpol/netpol_news.h"
#include "model/plan.h"
#include "model/reach.h"
#include "model/shortage.h"

enum event_type {
	EVENT_CONFIG,	     /* a configuration was read, or could not be read */
	EVENT_UPLINK,	     /* the uplink was chosen, or there is none */
	EVENT_LIST_BEGIN,    /* a complete list of leases begins; each follows as LEASE_PUT */
	EVENT_LIST_END,	     /* leases that were not in the list are gone */
	EVENT_LEASE_PUT,     /* a lease is new or has changed */
	EVENT_LEASE_SAME,    /* a lease in the list cannot be read: it stays as it was */
	EVENT_LEASE_GONE,    /* a lease was deleted */
	EVENT_OWN,	     /* this node's own lease */
	EVENT_SOURCE,	     /* the lease source has become reachable or unreachable */
	EVENT_STORE,	     /* the id of the source's store; it precedes the store's data */
	EVENT_HINTS,	     /* the source has reported this node's addresses */
	EVENT_NODE_READY,    /* the readiness of one of planner_reference_nodes() */
	EVENT_BRIDGE,	     /* the bridge name in the CNI configuration */
	EVENT_SAVED,	     /* the saved state; ignored once the source has sent data */
	EVENT_NOTICE,	     /* something has changed in the kernel */
	EVENT_DUMP_BEGIN,    /* the answer to UPDATE_DUMP begins */
	EVENT_OBJECT,	     /* one object of ours as it is in the kernel */
	EVENT_DUMP_END,	     /* the dump is complete, or has failed */
	EVENT_APPLIED,	     /* the plan was applied */
	EVENT_MEASURED,	     /* a round of probes has ended */
	EVENT_FORWARD_PROBE, /* the probes along a pod's path have ended */
	EVENT_ECHO,	     /* an echo request or reply of a backend change has arrived */
	EVENT_UNBOUND,	     /* the answer to UPDATE_UNBIND */
	EVENT_COMMAND,	     /* the command of UPDATE_COMMAND has ended */
	EVENT_KEY,	     /* this node has a new private key */
	EVENT_NETPOL,	     /* an event about NetworkPolicies or the objects that they select */
	EVENT_FLOW_HISTORY,  /* the ConfigMap key for flow history was read */
	EVENT_CANARY,	     /* this node's canary has another address */
	EVENT_TIMER,	     /* wake_ms has come */
	EVENT__COUNT,
};

enum own_state {
	OWN_HELD,  /* acquired, renewed or confirmed */
	OWN_TAKEN, /* another node has our subnet: pods keep it, and the node is not ready */
	OWN_LOST,  /* the lease was deleted, or no subnet is free; the source tries to get one */
};

struct event {
	uint64_t now_ms; /* monotonic; core has no other clock */
	enum event_type type;

	union {
		struct {
			const struct netconf *conf; /* after netconf_derive(); NULL: see problem */
			const char *problem;	    /* one or more lines */
		} config;

		struct {
			const struct uplink *uplink; /* NULL: see problem */
			/* Why there is no uplink, or why it lacks an IP family; NULL = no
			 * problem. */
			const char *problem;
			uint32_t n_unfiltered_ports; /* model/uplink.h */
			const struct ifaces *ifaces; /* NULL = as before */
		} uplink;

		struct {
			size_t n_malformed; /* leases that cannot be read */
		} list_end;

		struct {
			const struct lease *lease;
			const struct offer *offer;
		} put;

		struct {
			const struct lease *lease; /* only its key is read; also for LEASE_SAME */
			bool is_replaced; /* a LEASE_PUT of the same node may follow at once */
		} gone;

		struct {
			enum own_state state;
			const struct lease *lease;
			int64_t expires_s;     /* from now; -1 = never */
			const char *problem;   /* for OWN_TAKEN and OWN_LOST */
			int64_t etcd_lease_id; /* for OWN_HELD; 0 = none */
		} own;

		struct {
			bool up;
			const char *name;	 /* for the status, without secrets */
			const char *problem;	 /* if it does not answer */
			struct ip unreached;	 /* a server to which connecting failed */
			uint16_t unreached_port; /* 0 = there is none */
		} source;

		struct {
			uint64_t id;  /* 0 = not known */
			bool of_node; /* `id` is that of our Node, and changes if it is recreated */
		} store;

		struct {
			const char *name; /* NULL or "" = none: the name stays */
			bool used;	  /* some CNI configuration puts pods on this bridge */
		} bridge;

		/* See core/planner/saved.c. */
		struct {
			const struct netconf *conf;
			const struct lease *leases; /* of all nodes */
			size_t n;
			const struct lease *own;
			const struct ip *given; /* see struct uplink_hints; NULL = none */
			int64_t expires_s;	/* from now; 0 = it has expired; -1 = never */
			uint64_t store_id;	/* the store that it came from */
			const char *when;	/* the time of saving, for the status */
			const struct offer *const *offers; /* of `leases`; NULL = none */
			const struct netconf *second;	   /* core/change/change.h; NULL = none */
			uint32_t pods_mtu_bytes;
		} saved;

		struct {
			unsigned kinds; /* kinds that may have changed; 0 = only `who` is new */
			bool uplink;	/* links, addresses or routes of the host changed, too */
			bool host;	/* addresses of the host's other links changed */
			const struct culprit *who;	       /* NULL = not known */
			const struct hostport_news *hostports; /* NULL = none */
		} notice;

		struct ip canary; /* unset = there is none */

		struct {
			unsigned kinds;
		} dump_begin;

		struct {
			struct object object; /* borrowed for the call */
		} object;

		struct {
			int code; /* 0, or why the dump is not complete and cannot be used */
			const char *problem;
			const struct devmap *devs;	/* the links at the time of this dump */
			const struct culprit *flanneld; /* a flanneld on this node; NULL = none */
			const struct fw_exemptions *exemptions; /* NULL = not searched for */
			unsigned enforcers; /* a set of fw_enforcers, with OBJECT_FW_CHAIN */
			enum nft_doubt policy_doubt;
			/* The dump may show host port changes before their notices. */
			bool hostports_ahead;
		} dump_end;

		struct {
			const struct reach_peer *peers;
			size_t n;
			const struct reach_needs *needs;
			struct mac duplicate;	  /* core/reach/duplicate.h */
			struct shortage shortage; /* a table that is nearly full; zero = none */
		} measured;

		const struct reach_pods *forward_probe;
		const struct change_echo *echo;

		struct {
			size_t n_outside; /* connections to peers with a source outside Network */
			const char *problem; /* NULL = none */
		} unbound;

		struct {
			const char *problem; /* "ended with code 1"; NULL = it has succeeded */
			const char *data;    /* the output to publish; NULL = none */
		} command;

		struct {
			uint32_t retention_s; /* 0 = off */
			const char *problem;  /* why the new value is invalid; "" = it is valid */
		} flow_history;

		const struct netpol_news *netpol;
		const struct uplink_hints *hints;

		struct {
			uint64_t node; /* its lease.node */
			enum reach_readiness readiness;
		} ready;

		struct {
			const struct op_failure *failures;
			size_t n_failures;
		} applied;
	};
};

#endif
