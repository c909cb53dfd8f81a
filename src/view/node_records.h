/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_NODE_RECORDS_H
#define VIEW_NODE_RECORDS_H
/* What is known about each node of a cluster. The sources arrive in any order, and view/overview.h
 * judges them. Texts may have any bytes. */

#include "base/map.h"
#include "model/flows/flow_history.h"
#include "model/kube.h"
#include "wire/status/status_summary.h"

#define NODE_ADDRESSES_MAX (4 * IPV__COUNT)

/* The data of a Node object. A missing text is "". */
struct node_object {
	bool is_listed; /* the Node was listed; if false, all other members are zero */
	bool ready, leased, is_windows;
	struct ip ip[IPV__COUNT]; /* the addresses by which other nodes know this node */
	const char *version;	  /* the version of Loden on the node */
	/* `backend`, `also`, `drained` and `changes` have the same meaning as in struct lease. */
	const char *backend, *also;
	bool drained, changes;
	bool is_unavailable; /* the Node's condition NetworkUnavailable is True */
	/* The message of the condition NetworkUnavailable; NULL = no agent has written the
	 * condition. */
	const char *problem;
};

struct node_event {
	int64_t at_s;
	enum fault problem_id;
	const char *problem; /* NULL = there is no Event */
	bool is_over;
};

enum node_source {
	NODE_SOURCE_NONE, /* there is no current status; node_record.status has at most settings */
	NODE_SOURCE_REPORT, /* the agent's stored report (model/health/status_report.h) */
	NODE_SOURCE_ANSWER, /* the agent has just been queried */
};

struct node_record {
	char name[KUBE_NAME_SIZE];
	struct node_object object;
	const char *pod_state; /* the agent pod's state as kubectl lists it; NULL = no agent pod */
	bool is_pod_ready;
	struct node_event event; /* the latest Event about the node */

	enum node_source source;
	struct status_summary *status; /* the agent's status; NULL = no status is known */
	const char *failure;	       /* why querying the agent failed; NULL = no query failed */
	int64_t report_age_s;
	const char *expired_version; /* the Loden version in an expired report; NULL = none */
	const char *peers; /* the node's output of `loden nodes --json`; NULL = not queried */
};

/* The records of all nodes. A zeroed struct is a valid empty set. */
struct node_records {
	struct map by_name;    /* maps a node's name to its struct node_record */
	struct map by_address; /* maps an address to a node's name, for node_records_name() */
	struct arena a;
};

void node_records_fini(struct node_records *all);
/* Finds or adds a record. The pointer is valid until another record is added. */
struct node_record *node_records_get(struct node_records *all, const char *name);

/* Extracts the data of a Node. Its texts are allocated from `a`. */
struct node_object node_records_object(const struct kube_node *n, struct arena *a);
/* Writes the Node's own addresses, and the addresses of its interfaces in the pod network. Unused
 * elements of `ret` are unset. */
void node_records_addresses(const struct kube_node *n, struct ip ret[NODE_ADDRESSES_MAX]);
/* Stores the Node's data and its addresses. */
void node_records_add_node(struct node_records *all, const struct kube_node *n);
/* Stores the Event, unless the node already has a later Event. */
void node_records_add_event(struct node_records *all, const char *name, struct node_event e);
/* Keeps the answer of `loden status --json`, which has exited with `code`. Returns false if `json`
 * is not a status. */
bool node_records_add_answer(struct node_records *all, const char *name, const char *json,
			     int code);
void node_records_add_failure(struct node_records *all, const char *name, const char *why);

/* These two functions record which node an address belongs to, for node_records_name(). */
void node_records_add_address(struct node_records *all, const char *name, const struct ip *ip);
void node_records_add_addresses(struct node_records *all, const struct kube_node *n);
/* Returns the name of the Node that has this address, or NULL. */
const char *node_records_name(const struct node_records *all, const struct ip *ip);
/* Replaces each source or destination in the flow history by a Node, if the address belongs to that
 * Node. */
void node_records_name_ends(const struct node_records *all, struct flow_history *h,
			    struct arena *a);

#endif
