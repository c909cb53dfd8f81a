/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_CENSUS_H
#define KUBECTL_CENSUS_H
/* Collects the records of all nodes (view/node_records.h). */

#include "kubectl/session.h"
#include "view/overview.h"
#include "wire/kube/read.h"

/* A list in JSON that is decoded while it arrives, because 5,000 Nodes take 60 MB. */
struct census_list {
	struct kubectl_call *call; /* NULL = it is not requested */
	struct kube_read *reader;
	struct arena item;
	const char *failure; /* NULL = the list is complete */
};

/* All zero = empty. */
struct census {
	struct census_list nodes, events, reports;
	struct node_records records;
	int64_t server_time_s; /* when the reports were requested */
	bool has_reports;
	const char *lease_name;	 /* the Lease whose report the caller wants as JSON; may be NULL */
	const char *report_json; /* that report; NULL = there is no such Lease */
	bool has_failure;	 /* an agent has not answered, so its report is needed */
	const struct kubectl_call *forbidden; /* the call that was denied pods/exec; NULL = none */
};

void census_fini(struct census *census);

/* Starts to list the Nodes with kubectl, unless the cluster is too large for that
 * (agents_are_many()). */
void census_start_nodes(struct session *s, struct census *census);
/* Adds the Nodes to the records. If kubectl has not listed them, an agent lists them, and also
 * looks up `services` ("NAMESPACE/NAME"). Returns that agent's output; "" = none was asked. It
 * needs s->agents. */
const char *census_finish_nodes(struct session *s, struct census *census, struct words services);
/* Calls census_start_nodes() and census_finish_nodes(), without Services. */
void census_read_nodes(struct session *s, struct census *census);

/* Notes that the node's agent has not answered. census_read() then uses its report. */
void census_add_failure(struct census *census, const char *node, const char *reason);

enum census_depth {
	CENSUS_REPORTS, /* what agents have written to Kubernetes */
	CENSUS_STATUS,	/* also each agent's current status; in a large cluster only of a few */
	CENSUS_ALL,	/* each agent's current status, in a cluster of any size */
};

/* Finds the agents, and reads all records. */
int census_read(struct session *s, enum census_depth depth, struct census *census);
/* Evaluates the state of all nodes, or of the node `only`. The result is valid until the census
 * changes. The node names in it stay valid until the end of the round. */
struct overview census_judge(struct session *s, const struct census *census, const char *only);
/* Rewrites the loden commands in the nodes' problem texts as commands of the plugin. */
void census_adapt_advice(struct session *s, struct overview *all);

/* Returns one sentence for each taint that keeps the DaemonSet's pods off the node. */
struct words census_taints(struct session *s, const char *node);
/* Returns whether cluster DNS exists, and has no ready pod yet. Returns false if the user may not
 * list its EndpointSlices. */
bool census_awaits_dns(struct session *s, const struct overview *nodes);

#endif
