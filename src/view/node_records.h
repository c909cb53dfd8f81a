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
	bool is_listed; /* false = the other members are zero */
	bool ready, leased, is_windows;
	struct ip ip[IPV__COUNT];   /* as other nodes know it */
	const char *version;	    /* of Loden */
	const char *backend, *also; /* these four as in struct lease */
	bool drained, changes;
	bool is_unavailable; /* its condition NetworkUnavailable */
	const char *problem; /* that condition's message; NULL = no agent has written one */
};

struct node_event {
	int64_t at_s;
	enum fault problem_id;
	const char *problem; /* NULL = there is no Event */
	bool is_over;
};

enum node_source {
	NODE_SOURCE_NONE,   /* no current status; `status` has at most the settings */
	NODE_SOURCE_REPORT, /* model/health/status_report.h */
	NODE_SOURCE_ANSWER, /* the agent has just been queried */
};

struct node_record {
	char name[KUBE_NAME_SIZE];
	struct node_object object;
	const char *pod_state; /* of its agent, as kubectl lists it; NULL = it has no agent pod */
	bool is_pod_ready;
	struct node_event event; /* the latest */

	enum node_source source;
	struct status_summary *status; /* NULL = there is none */
	const char *failure;	       /* why the agent has not answered; NULL = no such failure */
	int64_t report_age_s;
	const char *expired_version; /* of a report that is too old to count; NULL = none */
	const char *peers;	     /* its `loden nodes --json`; NULL = it was not asked */
};

/* All zero = empty. */
struct node_records {
	struct map by_name;    /* of struct node_record */
	struct map by_address; /* for node_records_name() */
	struct arena a;
};

void node_records_fini(struct node_records *all);
/* Finds or adds a record. The pointer is valid until the next one is added. */
struct node_record *node_records_get(struct node_records *all, const char *name);

/* Extracts the data of a Node. Its texts are allocated from `a`. */
struct node_object node_records_object(const struct kube_node *n, struct arena *a);
/* Writes the Node's own addresses, and those of its interfaces in the pod network. Some are
 * unset. */
void node_records_addresses(const struct kube_node *n, struct ip ret[NODE_ADDRESSES_MAX]);
/* Stores the Node's data and its addresses. */
void node_records_add_node(struct node_records *all, const struct kube_node *n);
/* Keeps the Event if it is the node's latest one. */
void node_records_add_event(struct node_records *all, const char *name, struct node_event e);
/* Keeps the answer of `loden status --json`, which has exited with `code`. Returns false if it is
 * no status. */
bool node_records_add_answer(struct node_records *all, const char *name, const char *json,
			     int code);
void node_records_add_failure(struct node_records *all, const char *name, const char *why);

/* These two record which node an address belongs to, for node_records_name(). */
void node_records_add_address(struct node_records *all, const char *name, const struct ip *ip);
void node_records_add_addresses(struct node_records *all, const struct kube_node *n);
/* Returns the name of the Node that has this address, or NULL. */
const char *node_records_name(const struct node_records *all, const struct ip *ip);
/* Turns each source or destination in the flow history that has a Node's address into that Node. */
void node_records_name_ends(const struct node_records *all, struct flow_history *h,
			    struct arena *a);

#endif
