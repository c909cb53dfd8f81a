/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_LISTINGS_H
#define KUBECTL_LISTINGS_H
/* Decodes kubectl's output. The API server has validated the object names, but tenants and nodes
 * control many other values. Results are allocated in `a`. */

#include <jansson.h>

#include "base/buffer.h"
#include "kubectl/words.h"
#include "view/node_records.h"

/* A container of a DaemonSet that runs Loden or flannel. */
struct listings_daemon_set {
	const char *namespace, *name, *container, *image, *account;
	struct words secrets; /* the names of the image pull secrets */
	const char *selector;
	uint64_t n_pods;
	bool is_loden;
};

/* The value for kubectl's -o that prints the lines for listings_read_daemon_set(). */
extern const char listings_daemon_set_format[];
/* Parses a line in listings_daemon_set_format, and modifies `line`, as listings_read_pod() does.
 * Returns false if the container runs neither Loden nor flannel. */
bool listings_read_daemon_set(char *line, struct arena *a, struct listings_daemon_set *ret);

struct listings_pod {
	const char *name, *node;
	const char *ready, *state; /* the columns READY and STATUS, such as "1/1" and "Running" */
	bool has_label; /* the pod has the label loden-part=agent, as agents do since 0.3.0 */
};

/* Reads a line of `get pods -o wide --show-labels`. Returns false unless the line describes a pod
 * that is assigned to a node. */
bool listings_read_pod(char *line, struct arena *a, struct listings_pod *ret);

/* Reads a Node. Detects the prefix of flannel's annotations, because an agent's flag can change the
 * prefix. */
void listings_read_node(const json_t *o, struct kube_node *ret);
void listings_read_event(const json_t *o, struct node_records *all);
/* Reads a Lease with a report (model/health/status_report.h), and returns false for other Leases.
 * A report does not replace an agent's answer. */
bool listings_read_report(const json_t *o, int64_t now_s, struct node_records *all);
/* Returns the selector of a Service, as in model/netpol/netpol.h; NULL = no selector. */
const char *listings_read_selector(const json_t *o, struct arena *a);
/* Returns the taints of a Node that keep a DaemonSet's pods away, as "key:effect". */
struct words listings_read_taints(const json_t *node, const json_t *daemon_set, struct arena *a);

struct listings_progress {
	enum listings_phase {
		LISTINGS_ABSENT,
		LISTINGS_WAITING,  /* kubelet has not accepted the pod yet */
		LISTINGS_STARTING, /* kubelet has accepted the pod */
		LISTINGS_RUNNING,
		LISTINGS_ENDED,
		LISTINGS_FAILED, /* the pod cannot start */
	} phase;

	int exit_code;
	/* Why the pod cannot start, or the last output of a pod that has ended. */
	const char *message;
};

/* Reads the progress of a temporary pod, which has one container. */
struct listings_progress listings_read_progress(const json_t *pod, struct arena *a);

/* A pod of CoreDNS or kube-proxy. `container` names the first container that is not ready, or the
 * first container if all are ready. */
struct listings_add_on {
	const char *name, *container;
	const char *node;    /* the pod's node; "" = the pod is not scheduled */
	const char *state;   /* completes the sentence "the pod …", such as "is not ready" */
	const char *message; /* why the pod does not start; "" = unknown */
	bool is_ready, is_running, is_waiting;
	bool is_restarting; /* the container runs again after a failure, and is not ready yet */
	bool has_log;
	int exit_code; /* the exit code of the container's last run; 0 = none */
};

/* Reads an add-on's pod. Returns false if the pod is invalid, is being deleted, or has the phase
 * Failed or Succeeded. */
bool listings_read_add_on(const json_t *pod, struct arena *a, struct listings_add_on *ret);
/* Returns the reason and the message of the latest Event in the list; NULL = the list is empty. */
const char *listings_read_last_event(const json_t *list, struct arena *a);
/* Returns the address of a listed pod that does not use hostNetwork. Prefers IPv6 if `v6` is set,
 * and IPv4 otherwise. The result is unset if no such pod exists. */
struct ip listings_read_pod_ip(const json_t *list, bool v6);

/* Returns the value at a path such as "spec.template.spec"; NULL = there is none. */
json_t *listings_at(const json_t *o, const char *path);
/* Returns the string at a path such as "metadata.name"; "" = there is none. */
const char *listings_text_at(const json_t *o, const char *path);

#endif
