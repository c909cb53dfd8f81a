/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_OVERVIEW_H
#define VIEW_OVERVIEW_H
/* The state of each node of a cluster, and one entry for each fault: its cause, the node, and its
 * symptoms. `kubectl loden status` and the report show this overview. All its strings are
 * escaped. */

#include "view/node_records.h"

#define OVERVIEW_FAULTS 8 /* the most distinct faults that the text output shows */
#define OVERVIEW_NAMES	4 /* the most node names that are shown for one fault */

/* The state of a node. The values are ordered from worst to best. */
enum overview_state {
	OVERVIEW_CUT_OFF,
	OVERVIEW_NO_AGENT,
	OVERVIEW_AGENT_DOWN,
	OVERVIEW_NOT_READY,
	OVERVIEW_NOT_KNOWN,
	OVERVIEW_PROBLEM,
	OVERVIEW_EARLIER, /* this state and the following ones are not faults */
	OVERVIEW_FLANNEL,
	OVERVIEW_OK,
	OVERVIEW_NOT_LINUX,
	OVERVIEW__COUNT,
};

extern const char *const overview_state_ids[OVERVIEW__COUNT]; /* stable names for JSON output */

extern const struct overview_setting {
	const char *name;   /* the stable name that --for uses */
	const char *values; /* the setting's values that --for accepts */
} overview_settings[SETTING__COUNT];

struct overview_node {
	const char *name;
	const struct node_record *record;
	struct node_object object; /* a copy of record->object, with escaped strings */
	/* An escaped copy of record->status; unknown values are empty. */
	struct status_summary status;

	enum overview_state state;
	const char *why;
	enum fault problem; /* the fault that `why` describes */
	bool old;	    /* `why` is from an earlier report, not from a current answer */
	int64_t age_s;	    /* the age of the report or Event that was used; -1 = not known */

	/* The root cause of the node's problem. If the agent has no condition for this cause, only
	 * cause->fault is set. */
	const struct status_note *cause;
	/* The peer that this node cannot reach, if a fault on the peer explains the loss. Otherwise
	 * NULL. */
	const struct overview_node *lost_peer;
};

struct overview {
	struct overview_node *v; /* the nodes, worst first; nodes with equal faults are adjacent */
	size_t n, n_faults;
	/* The flags that a suggested command needs to reach this cluster, such as " --context=a".
	 * Both may be NULL. */
	const char *kubectl_flags, *plugin_flags;
};

/* Evaluates each record that has a Node object. The result is in `a`, and is valid while `all` is
 * unchanged. */
struct overview overview(const struct node_records *all, int64_t now_s, struct arena *a);
/* Evaluates one record. The record needs no Node object if its agent has answered. */
struct overview_node overview_judge(const struct node_record *r, int64_t now_s, struct arena *a);
bool overview_needs_attention(const struct overview_node *n);
/* Returns whether the nodes have the same state and cause, and so share an entry. */
bool overview_is_alike(const struct overview_node *a, const struct overview_node *b);

/* Returns whether the node is the first of the nodes that share an entry in the overview. A node
 * with a `lost_peer` is never the first, because the node is listed in that peer's entry. */
bool overview_begins_entry(const struct overview *o, const struct overview_node *n);
/* Writes the overview entry that begins with the node `first`: one line with the cause, and then
 * lines with details. Each detail line begins with `indent`. */
void overview_add_entry(const struct overview *o, const struct overview_node *first,
			const char *indent, struct text *t);
/* Writes the command that shows details of the worst node. */
void overview_add_next(const struct overview *o, struct text *t);
/* Writes the overview as text. With `all`, it lists every fault and name, without a limit. */
void overview_report(const struct overview *o, bool all, struct text *t);
/* Returns whether any node is still changing its backend, or lacks one of the `wanted` settings,
 * such as "backend=vxlan,policies=on". If `wanted` is empty, each node with pods must also have
 * probed DNS. Appends a line for each reason. */
bool overview_pending(const struct overview *o, const char *wanted, struct text *t);

#endif
