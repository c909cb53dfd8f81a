/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FLOWS_FLOW_HISTORY_H
#define MODEL_FLOWS_FLOW_HISTORY_H
/* Which workloads have talked to each other (docs/design/flow-history.md). Times are seconds of the
 * wall clock. All texts are borrowed. */

#include "model/ip.h"

/* The owner of a pod that outlives it: a Deployment, StatefulSet, DaemonSet or CronJob. For other
 * pods it is the controller that owns them. For a pod without a controller it is the Pod itself. */
struct workload {
	const char *namespace, *kind, *name; /* "shop", "Deployment", "web" */
	/* The labels of its pods, as in model/netpol/netpol.h. Those that controllers set for one
	 * revision or one pod are left out, such as pod-template-hash. */
	const char *labels;
};

/* The value of a label that has differed between a workload's pods. Kubernetes allows no such
 * value. */
#define WORKLOAD_LABEL_VARIES "..."

enum _packed_ flow_end_kind {
	FLOW_END_WORKLOAD,
	FLOW_END_NODE,	  /* also a pod in the host's network, and a masqueraded client */
	FLOW_END_POD,	  /* an address in the pod network whose Pod was not found */
	FLOW_END_OUTSIDE, /* any other address */
	FLOW_END_MANY,	  /* further addresses, after too many different ones */
};

struct flow_end {
	enum flow_end_kind kind;
	const struct workload *workload; /* of FLOW_END_WORKLOAD; else NULL */
	/* Unset for FLOW_END_WORKLOAD and FLOW_END_MANY. For a node it is the address that policies
	 * see: one of its own, or that of its overlay interface or bridge in the pod network. */
	struct ip ip;
	const char *node; /* of FLOW_END_NODE; NULL = its name is not known */
};

enum _packed_ flow_verdict {
	FLOW_ALLOWED,
	FLOW_WOULD_DROP, /* in the mode audit */
	FLOW_DROPPED,
	FLOW_VERDICT__COUNT,
};

/* Connections as policies see them: after DNAT, so `to` and `port` are those of the endpoint. */
struct flow_record {
	struct flow_end from, to;
	uint8_t protocol;
	uint16_t port; /* 0: the protocol has none, or `many_ports` */
	enum flow_verdict verdict;
	bool answered;	    /* a reply was seen in at least one of the connections */
	bool many_ports;    /* a port scan: all further ports after too many unanswered ones */
	bool from_own_node; /* from the pod's own node, like kubelet's probes; always allowed */
	uint64_t count;
	uint32_t first_s, last_s;
	/* Not stored; see replay_name_deniers(): */
	const char *deniers; /* NULL = none is known */
	bool is_allowed_now;
};

enum _packed_ flow_gap_reason {
	FLOW_GAP_NOT_RUNNING, /* the agent was down, or flow history was off */
	FLOW_GAP_OVERFLOW,    /* the kernel's set was full */
	FLOW_GAP_EVICTED,     /* records were deleted early or refused, for lack of room */
	FLOW_GAP_BRIDGED,     /* traffic between the node's pods bypassed netfilter */
	FLOW_GAP_NO_NAMES,    /* the agent could not list or store all Pods */
	FLOW_GAP_UNREACHABLE, /* the node's history could not be read */
	FLOW_GAP_REASON__COUNT,
};

/* A time in which a node may have missed connections. */
struct flow_gap {
	const char *node;
	enum flow_gap_reason reason;
	uint32_t from_s, to_s;
	uint32_t recorded_s; /* for merged gaps: the total recorded time between them */
};

/* The history of one node, or of several. A connection is in one record, and counts once. */
struct flow_history {
	struct flow_record *records;
	size_t n_records;
	/* Each is listed once, so equal pointers mean the same workload. Those without connections
	 * are included. */
	const struct workload **workloads;
	size_t n_workloads;
	struct flow_gap *gaps;
	size_t n_gaps;
	uint32_t from_s, to_s;	     /* the period that it covers; 0 = no node records */
	size_t n_nodes, n_recording; /* the nodes that were queried; those with a history */
};

extern const char *const flow_verdict_names[FLOW_VERDICT__COUNT];   /* "would-drop" */
extern const char *const flow_gap_names[FLOW_GAP_REASON__COUNT];    /* "not-running" */
extern const char *const flow_gap_messages[FLOW_GAP_REASON__COUNT]; /* "the agent was…" */

#endif
