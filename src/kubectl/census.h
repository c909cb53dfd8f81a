/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_CENSUS_H
#define KUBECTL_CENSUS_H
/* Collects the records of all nodes (view/node_records.h). */

#include "kubectl/session.h"
#include "view/overview.h"
#include "wire/kube/read.h"

/* A JSON list of Kubernetes objects. It is decoded while it arrives, because a list of 5,000 Nodes
 * takes 60 MB. */
struct census_list {
	struct kubectl_call *call; /* the call that fetches the list; NULL = not requested */
	struct kube_read *reader;
	struct arena item;
	const char *failure; /* why the list could not be read; NULL = the list is complete */
};

/* What is known about all nodes. A zeroed struct is a valid, empty census. */
struct census {
	struct census_list nodes, events, reports;
	struct node_records records;
	int64_t server_time_s; /* the API server's time when the agents' reports were requested */
	bool has_reports;
	/* The name of a Lease whose report is wanted in report_json; may be NULL. */
	const char *lease_name;
	/* The report in the Lease `lease_name`; NULL = that Lease does not exist. */
	const char *report_json;
	bool has_failure; /* an agent has not answered, so the reports in the Leases are needed */
	const struct kubectl_call *forbidden; /* the call that was denied pods/exec; NULL = none */
};

void census_fini(struct census *census);

/* Starts to list the Nodes with kubectl, unless the cluster is too large for that
 * (agents_are_many()). */
void census_start_nodes(struct session *s, struct census *census);
/* Adds the Nodes to the records. If kubectl has not listed the Nodes, an agent lists them, and also
 * looks up `services` ("NAMESPACE/NAME"). Returns that agent's output, or "" if no agent listed the
 * Nodes. s->agents must be set. */
const char *census_finish_nodes(struct session *s, struct census *census, struct words services);
/* Calls census_start_nodes() and census_finish_nodes(), without Services. */
void census_read_nodes(struct session *s, struct census *census);

/* Records that the node's agent has not answered. census_read() then uses the report in the agent's
 * Lease. */
void census_add_failure(struct census *census, const char *node, const char *reason);

enum census_depth {
	CENSUS_REPORTS, /* read only the reports that agents have written to Kubernetes */
	/* Query the agents for their current status. In a large cluster, query only a few agents,
	 * and read the reports of the others. */
	CENSUS_STATUS,
	CENSUS_ALL, /* query every agent for its current status, in a cluster of any size */
};

/* Finds the agents, and reads all records. */
int census_read(struct session *s, enum census_depth depth, struct census *census);
/* Evaluates the state of all nodes, or of the node `only`. The result is valid until the census
 * changes. The node names in the result stay valid until the end of the round. */
struct overview census_judge(struct session *s, const struct census *census, const char *only);
/* Rewrites the loden commands in the nodes' problem texts as commands of the plugin. */
void census_adapt_advice(struct session *s, struct overview *all);

/* Returns one sentence for each taint that keeps the DaemonSet's pods off the node. */
struct words census_taints(struct session *s, const char *node);
/* Returns whether cluster DNS exists, and has no ready pod yet. Returns false if the user may not
 * list its EndpointSlices, and true if that request fails for another reason. */
bool census_awaits_dns(struct session *s, const struct overview *nodes);

#endif
