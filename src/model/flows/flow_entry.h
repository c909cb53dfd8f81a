/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FLOWS_FLOW_ENTRY_H
#define MODEL_FLOWS_FLOW_ENTRY_H
/* Flow history as one node collects, stores and exports it. Commands merge it into the structs of
 * model/flows/flow_history.h. */

#include "model/flows/flow_history.h"

#define FLOW_HISTORY_KEY      "flow-history" /* the ConfigMap key for flow history */
#define FLOW_RETENTION_MIN_S  600u
#define FLOW_RETENTION_MAX_S  (90u * 86400)
#define LIMIT_WORKLOAD_LABELS 1024 /* the most bytes of a workload's labels that are kept */

/* Which end of a connection a node has recorded. Both nodes record a connection between their
 * pods. */
enum _packed_ flow_side {
	FLOW_SIDE_ONLY,
	FLOW_SIDE_CLIENT,
	FLOW_SIDE_SERVER,
	FLOW_SIDE__COUNT,
};

/* Identifies one end of a flow. Unused bytes are zero. */
union flow_id {
	struct ip ip;
	uint64_t workload; /* flow_id_of_workload() */
};

/* The key of a history entry. The struct has no padding, so it is compared and hashed as bytes. */
struct flow_key {
	union flow_id from, to;
	enum flow_end_kind from_kind, to_kind;
	uint16_t port;
	uint8_t protocol;
	bool many_ports;
	enum flow_verdict verdict;
	enum flow_side side;
};

struct flow_entry {
	struct flow_key key;
	uint64_t count;
	uint32_t first_s, last_s;
	bool answered;
};

/* Adds the connections of `more` to `sum`, which may be empty. */
void flow_entry_add(struct flow_entry *sum, const struct flow_entry *more);

/* Returns the workload's id, which is the same on all nodes. Nobody can choose names that give the
 * id of another workload. */
uint64_t flow_id_of_workload(const struct workload *w);

/* The fields of a Pod that identify its workload. */
struct flow_pod {
	uint64_t id; /* netpol_id() */
	const char *namespace, *name, *generate_name, *labels;
	const char *owner_kind, *owner_name; /* the pod's controller; "" = the pod has none */
	struct ip ip[IPV__COUNT];
	uint32_t created_s;
	bool has_ended; /* the pod has succeeded or failed, or was deleted */
};

/* A line of the saved or exported history (wire/flow_lines.h). */
struct flow_line {
	enum flow_line_type {
		FLOW_LINE_PERIOD, /* the first line, which includes the format's version */
		FLOW_LINE_WORKLOAD,
		FLOW_LINE_ENTRY,
		FLOW_LINE_GAP,
		FLOW_LINE_END,
	} type;

	/* The start and end of the period or gap. In a workload's line, to_s is the last time that
	 * the workload had a pod. */
	uint32_t from_s, to_s;
	struct workload workload; /* a workload's line precedes the lines of its entries */
	struct flow_entry entry;
	enum flow_gap_reason reason;
	uint32_t recorded_s; /* for FLOW_LINE_GAP; see struct flow_gap */
};

typedef void flow_line_fn(void *arg, const struct flow_line *line);

#endif
