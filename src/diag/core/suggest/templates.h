/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_TEMPLATES_H
#define DIAG_CORE_SUGGEST_TEMPLATES_H
/* Collects the labels, ports and age of workloads from the Pod list. The newest pod of a workload
 * stands for its pod template, and so for its future pods. Call templates_begin(), templates_put()
 * for each Pod, and templates_end(). */

#include "core/flows/workloads.h"
#include "diag/model/pod_ports.h"

struct templates_entry {
	uint64_t id; /* the result of flow_id_of_workload() */
	/* templates_end() sets its labels to those that selectors may use. */
	struct workload workload;
	/* The labels of the workload's running pods, or NULL if no pod runs. Labels that differ
	 * between the pods are marked as varying. */
	const char *running_labels;
	/* The following fields describe the workload's newest pod, which may have terminated. */
	const char *pod_labels; /* all labels, sorted; NULL = the workload has no Pod */
	struct pod_ports ports;
	uint32_t created_s;
};

/* A workload with hostNetwork. */
struct templates_host_workload {
	uint64_t id;	  /* the result of flow_id_of_workload() */
	const char *name; /* with the namespace, such as "ops/ingress" */
	struct ip ip;	  /* the address of one of the pods, which is a node's address */
	bool is_daemon_set, is_spread; /* is_spread: its pods run on several nodes */
};

/* The collected workloads: all in `namespaces`, all in the flow history, and all CronJobs. The
 * canary does not count as a workload. The caller sets the first three members. */
struct templates {
	struct arena *a;
	const char *namespaces;	      /* the namespaces to collect, one on each line */
	const char *agents_namespace; /* the namespace of Loden's agents; NULL = not known */
	bool has_canary;
	struct map by_id, host_workloads;
};

void templates_fini(struct templates *t);

void templates_begin(struct templates *t, const struct flow_history *h);
void templates_put(struct templates *t, const struct flow_pod *pod, const struct pod_ports *ports);
/* Adds a Pod with hostNetwork. Static pods never move, so they are left out. */
void templates_put_host_pod(struct templates *t, const struct flow_pod *pod);
/* Gives the workloads of `h` the labels of their current pods. Then `h` borrows from `t`. */
void templates_end(struct templates *t, struct flow_history *h);

/* Returns the workload's entry, or NULL if the workload has no Pod. */
const struct templates_entry *templates_find(const struct templates *t, const struct workload *w);
/* Returns the namespace's entries that have a Pod, sorted by name. The list ends with NULL. */
const struct templates_entry **templates_of(const struct templates *t, const char *namespace);

/* Returns `kept`, with each label that differs in `other` marked as varying. The result is `kept`
 * itself, or a copy in `a`. */
const char *templates_merge_labels(const char *kept, const char *other, struct arena *a);
/* Returns whether `ports` has this port. `ports` is `declared` or `probed` of a struct
 * pod_ports. */
bool templates_has_port(const char *ports, uint8_t protocol, uint16_t number);

#endif
