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
	EVENT_CONFIG, /* a configuration was read, or could not be read */
	EVENT_UPLINK, /* the uplink was chosen, or there is none */
	/* A complete list of leases begins. Each lease follows as an EVENT_LEASE_PUT. */
	EVENT_LIST_BEGIN,
	EVENT_LIST_END,	  /* the list has ended: leases that were not in it are gone */
	EVENT_LEASE_PUT,  /* a lease is new or has changed */
	EVENT_LEASE_SAME, /* a listed lease cannot be read, and keeps its old values */
	EVENT_LEASE_GONE, /* a lease was deleted */
	EVENT_OWN,	  /* this node's own lease was acquired, renewed or lost */
	EVENT_SOURCE,	  /* the lease source has become reachable or unreachable */
	/* The id of the lease source's store is known. This event precedes the store's data. */
	EVENT_STORE,
	EVENT_HINTS,	  /* the source has reported this node's addresses */
	EVENT_NODE_READY, /* the readiness of a node in planner_reference_nodes() is known */
	EVENT_BRIDGE,	  /* the bridge name was read from the CNI configuration */
	/* The saved state was loaded. It is ignored if the lease source has already sent data. */
	EVENT_SAVED,
	EVENT_NOTICE,	     /* something has changed in the kernel */
	EVENT_DUMP_BEGIN,    /* the answer to UPDATE_DUMP begins */
	EVENT_OBJECT,	     /* the dump has found one object in the kernel */
	EVENT_DUMP_END,	     /* the dump is complete, or has failed */
	EVENT_APPLIED,	     /* the plan was applied */
	EVENT_MEASURED,	     /* a round of probes has ended */
	EVENT_FORWARD_PROBE, /* the probes that test the forwarding of pod traffic have ended */
	EVENT_ECHO,	     /* an echo request or reply of a backend change has arrived */
	EVENT_UNBOUND,	     /* the agent has carried out UPDATE_UNBIND */
	EVENT_COMMAND,	     /* the command of UPDATE_COMMAND has ended */
	EVENT_KEY,	     /* this node has a new private key */
	EVENT_NETPOL,	     /* an event about NetworkPolicies or the objects that they select */
	EVENT_FLOW_HISTORY,  /* the ConfigMap key for flow history was read */
	EVENT_CANARY,	     /* this node's canary has another address */
	EVENT_TIMER,	     /* the time in update.wake_ms has come */
	EVENT__COUNT,
};

enum own_state {
	OWN_HELD, /* our lease was acquired, renewed or confirmed */
	/* Another node has our subnet. Our pods keep their addresses, and this node is not
	 * ready. */
	OWN_TAKEN,
	/* Our lease was deleted, or no subnet is free. The lease source keeps trying to get a
	 * lease. */
	OWN_LOST,
};

struct event {
	uint64_t now_ms; /* monotonic time; the layer `core` has no other clock */
	enum event_type type;

	union {
		struct {
			/* The result of netconf_derive(), or NULL if `problem` is set. */
			const struct netconf *conf;
			const char *problem; /* why there is no `conf`, in one or more lines */
		} config;

		struct {
			const struct uplink *uplink; /* NULL = no uplink; `problem` says why */
			/* Why there is no uplink, or why it lacks an IP family; NULL = no
			 * problem. */
			const char *problem;
			/* Copied from struct ifaces (model/uplink.h). */
			uint32_t n_unfiltered_ports;
			/* The host's interfaces; NULL = they could not be read. */
			const struct ifaces *ifaces;
			const struct ip *name_servers; /* from the host's resolv.conf */
			size_t n_name_servers;
		} uplink;

		struct {
			size_t n_malformed; /* the number of leases that cannot be read */
		} list_end;

		struct {
			const struct lease *lease;
			const struct offer *offer;
		} put;

		struct {
			/* Only the lease's key is read. EVENT_LEASE_SAME uses this field, too. */
			const struct lease *lease;
			/* An EVENT_LEASE_PUT for the same node may follow at once. */
			bool is_replaced;
		} gone;

		struct {
			enum own_state state;
			const struct lease *lease;
			int64_t expires_s;     /* seconds until the lease expires; -1 = never */
			const char *problem;   /* the reason for OWN_TAKEN or OWN_LOST */
			int64_t etcd_lease_id; /* set only with OWN_HELD; 0 = no etcd lease */
		} own;

		struct {
			bool up;
			const char *name;    /* names the source in the status; has no secrets */
			const char *problem; /* why the lease source does not answer */
			struct ip connected; /* the server that answers; unset = unknown */
			struct ip unreached; /* a server that could not be connected to */
			uint16_t unreached_port; /* the port of `unreached`; 0 = no such server */
		} source;

		struct {
			uint64_t id; /* 0 = not known */
			/* `id` identifies our Node object, and changes if the Node is recreated. */
			bool of_node;
		} store;

		struct {
			const char *name; /* NULL or "" = keep the current bridge name */
			bool used;	  /* some CNI configuration puts pods on this bridge */
		} bridge;

		/* The saved state, for EVENT_SAVED (core/planner/saved.c). */
		struct {
			const struct netconf *conf;
			const struct lease *leases; /* the leases of all nodes */
			size_t n;
			const struct lease *own;
			/* Public addresses that the operator has set; NULL = none. */
			const struct ip *given;
			/* Seconds until `own` expires. 0 = it has expired, -1 = it never
			 * expires. */
			int64_t expires_s;
			uint64_t store_id; /* the store from which the state was read */
			const char *when;  /* the time of saving, for the status */
			/* One offer for each of `leases`; NULL = no offers. */
			const struct offer *const *offers;
			/* The previous configuration during a backend change
			 * (core/change/change.h); else NULL. */
			const struct netconf *second;
			uint32_t pods_mtu_bytes;
		} saved;

		struct {
			/* The kinds of objects that may have changed. 0 = this notice only adds
			 * `who` to earlier notices. */
			unsigned kinds;
			/* Links, addresses or routes of the host have changed, so the uplink must
			 * be checked. */
			bool uplink;
			bool host;		   /* addresses of the host's other links changed */
			const struct culprit *who; /* the changing process; NULL = not known */
			/* Changes of host ports; NULL = there are none. */
			const struct hostport_news *hostports;
		} notice;

		struct ip canary; /* the canary's address; unset = there is no canary */

		struct {
			unsigned kinds;
		} dump_begin;

		struct {
			struct object object; /* valid only during the call of step() */
		} object;

		struct {
			/* 0 = the dump is complete. Otherwise an error code, and the dump cannot be
			 * used. */
			int code;
			const char *problem;
			const struct devmap *devs;	/* the links at the time of this dump */
			const struct culprit *flanneld; /* a flanneld on this node; NULL = none */
			/* Rules that exempt pods from masquerading; NULL = the dump did not search
			 * for them. */
			const struct fw_exemptions *exemptions;
			/* Other programs that enforce policies, as bits for fw_enforcers. Valid
			 * only if the dump included OBJECT_FW_CHAIN. */
			unsigned enforcers;
			enum nft_doubt policy_doubt;
			/* The dump may show changes of host ports for which no EVENT_NOTICE has
			 * been sent yet. */
			bool hostports_ahead;
		} dump_end;

		struct {
			const struct reach_peer *peers;
			size_t n;
			const struct reach_needs *needs;
			/* The MAC address of another host with this node's IP address
			 * (core/reach/duplicate.h). */
			struct mac duplicate;
			/* A kernel table that is nearly full; all zero = none. */
			struct shortage shortage;
		} measured;

		const struct reach_pods *forward_probe;
		const struct change_echo *echo;

		struct {
			/* The number of connections to peers whose source address is outside
			 * Network. */
			size_t n_outside;
			const char *problem; /* why unbinding failed; NULL = it succeeded */
		} unbound;

		struct {
			const char *problem; /* such as "ended with code 1"; NULL = success */
			const char *data;    /* the output to publish; NULL = none */
		} command;

		struct {
			uint32_t retention_s; /* 0 = flow history is off */
			const char *problem;  /* why the new value is invalid; "" = it is valid */
		} flow_history;

		const struct netpol_news *netpol;
		const struct uplink_hints *hints;

		struct {
			uint64_t node; /* identifies the node, like lease.node */
			enum reach_readiness readiness;
		} ready;

		struct {
			const struct op_failure *failures;
			size_t n_failures;
		} applied;
	};
};

#endif
