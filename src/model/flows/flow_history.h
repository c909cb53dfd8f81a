/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FLOWS_FLOW_HISTORY_H
#define MODEL_FLOWS_FLOW_HISTORY_H
/* Which workloads have talked to each other (docs/design/flow-history.md). Times are seconds of the
 * wall clock. All texts are borrowed. */

#include "model/ip.h"

/* The long-lived owner of a pod: a Deployment, StatefulSet, DaemonSet or CronJob. If the pod has no
 * such owner, the workload is the pod's controller. If the pod has no controller, the workload is
 * the Pod itself. */
struct workload {
	const char *namespace, *kind, *name; /* "shop", "Deployment", "web" */
	/* The labels of the workload's pods, in the format of model/netpol/netpol.h. Labels that
	 * controllers set for one revision or one pod are left out, such as pod-template-hash. */
	const char *labels;
};

/* The value of a label that has differed between a workload's pods. Kubernetes allows no such
 * value. */
#define WORKLOAD_LABEL_VARIES "..."

enum _packed_ flow_end_kind {
	FLOW_END_WORKLOAD,
	FLOW_END_NODE,	  /* a node, a hostNetwork pod, or a masqueraded client */
	FLOW_END_POD,	  /* an address in the pod network whose Pod was not found */
	FLOW_END_OUTSIDE, /* any other address */
	FLOW_END_MANY,	  /* stands for all further addresses, after too many different ones */
};

struct flow_end {
	enum flow_end_kind kind;
	const struct workload *workload; /* set only for FLOW_END_WORKLOAD, else NULL */
	/* The end's address; unset for FLOW_END_WORKLOAD and FLOW_END_MANY. For a node, this is the
	 * address that policies see. That may be a node address, or the pod network address of the
	 * node's overlay interface or bridge. */
	struct ip ip;
	const char *node; /* the node's name, for FLOW_END_NODE; NULL = unknown */
};

enum _packed_ flow_verdict {
	FLOW_ALLOWED,
	FLOW_WOULD_DROP, /* policies would drop the flow, but are in audit mode */
	FLOW_DROPPED,
	FLOW_VERDICT__COUNT,
};

/* Connections as policies see them: after DNAT, so `to` and `port` are those of the endpoint. */
struct flow_record {
	struct flow_end from, to;
	uint8_t protocol;
	uint16_t port; /* 0 if the protocol has no ports, or if `many_ports` is set */
	enum flow_verdict verdict;
	bool answered; /* a reply was seen in at least one of the connections */
	/* The record sums up a port scan: all further ports, after too many ports did not
	 * answer. */
	bool many_ports;
	/* The client is the pod's own node, as with kubelet's probes. Such traffic is always
	 * allowed. */
	bool from_own_node;
	uint64_t count;
	uint32_t first_s, last_s;
	/* The following fields are not stored. replay_name_deniers() sets them. */
	const char *deniers; /* the policies that deny the connections; NULL = unknown */
	bool is_allowed_now;
};

enum _packed_ flow_gap_reason {
	FLOW_GAP_NOT_RUNNING, /* the agent was down, or flow history was off */
	FLOW_GAP_OVERFLOW,    /* the nftables set that records connections was full */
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
	/* The workloads, including those without connections. Each is listed once, so workloads can
	 * be compared by pointer. */
	const struct workload **workloads;
	size_t n_workloads;
	struct flow_gap *gaps;
	size_t n_gaps;
	uint32_t from_s, to_s; /* the period that the history covers; 0 = no node records flows */
	size_t n_nodes, n_recording; /* how many nodes were queried, and how many have a history */
};

extern const char *const flow_verdict_names[FLOW_VERDICT__COUNT]; /* such as "would-drop" */
extern const char *const flow_gap_names[FLOW_GAP_REASON__COUNT];  /* such as "not-running" */
/* A description of each reason for users, such as "the agent was…". */
extern const char *const flow_gap_messages[FLOW_GAP_REASON__COUNT];

#endif
