/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_LISTINGS_H
#define KUBECTL_LISTINGS_H
/* Decodes what kubectl prints. The API server has validated the names in it, but tenants and nodes
 * choose much of the rest. Results are in `a`. */

#include <jansson.h>

#include "base/buffer.h"
#include "kubectl/words.h"
#include "view/node_records.h"

/* A container of a DaemonSet that runs Loden or flannel. */
struct listings_daemon_set {
	const char *namespace, *name, *container, *image, *account;
	struct words secrets; /* for pulling the image */
	const char *selector;
	uint64_t n_pods;
	bool is_loden;
};

/* The option -o that makes kubectl print a line for listings_read_daemon_set(). */
extern const char listings_daemon_set_format[];
/* Parses a line of that format. Returns false if the container runs neither Loden nor flannel. It
 * modifies `line`, as listings_read_pod() does. */
bool listings_read_daemon_set(char *line, struct arena *a, struct listings_daemon_set *ret);

struct listings_pod {
	const char *name, *node;
	const char *ready, *state; /* "1/1", "Running" */
	bool has_label;		   /* loden-part=agent, which agents have since 0.3.0 */
};

/* Reads a line of `get pods -o wide --show-labels`. Returns false unless it is a pod on a node. */
bool listings_read_pod(char *line, struct arena *a, struct listings_pod *ret);

/* Reads a Node. It detects the prefix of flannel's annotations, which an agent's flag can
 * change. */
void listings_read_node(const json_t *o, struct kube_node *ret);
void listings_read_event(const json_t *o, struct node_records *all);
/* Reads a Lease with a report (model/health/status_report.h), and returns false for other Leases.
 * A report does not replace an agent's answer. */
bool listings_read_report(const json_t *o, int64_t now_s, struct node_records *all);
/* Returns the selector of a Service, as in model/netpol/netpol.h; NULL = it has none. */
const char *listings_read_selector(const json_t *o, struct arena *a);
/* Returns the taints of a Node that keep a DaemonSet's pods away, as "key:effect". */
struct words listings_read_taints(const json_t *node, const json_t *daemon_set, struct arena *a);

struct listings_progress {
	enum listings_phase {
		LISTINGS_ABSENT,
		LISTINGS_WAITING,  /* for its kubelet */
		LISTINGS_STARTING, /* kubelet has accepted the pod */
		LISTINGS_RUNNING,
		LISTINGS_ENDED,
		LISTINGS_FAILED, /* it does not start */
	} phase;

	int exit_code;
	const char *message; /* why the pod has failed, or the end of its output if it has ended */
};

/* Reads a temporary pod, which has one container. */
struct listings_progress listings_read_progress(const json_t *pod, struct arena *a);

/* A pod of CoreDNS or kube-proxy. `container` is its first container that is not ready, or else its
 * first one. */
struct listings_add_on {
	const char *name, *container;
	const char *node;    /* "" = it is not scheduled */
	const char *state;   /* continues "the pod …", such as "is not ready" */
	const char *message; /* why it does not start; "" = not known */
	bool is_ready, is_running, is_waiting;
	bool is_restarting; /* it runs again after it has failed */
	bool has_log;
	int exit_code; /* of its last run; 0 = none */
};

/* Reads an add-on's pod. Returns false if it is invalid, is being deleted, or has the phase Failed
 * or Succeeded. */
bool listings_read_add_on(const json_t *pod, struct arena *a, struct listings_add_on *ret);
/* Returns the reason and the message of the latest in a list of Events; NULL = it is empty. */
const char *listings_read_last_event(const json_t *list, struct arena *a);
/* Returns the address of a pod in the list that is not hostNetwork, preferably of this IP family;
 * unset = there is none. */
struct ip listings_read_pod_ip(const json_t *list, bool v6);

/* Returns the value at a path such as "spec.template.spec"; NULL = there is none. */
json_t *listings_at(const json_t *o, const char *path);
/* The same for a string; "" = there is none. */
const char *listings_text_at(const json_t *o, const char *path);

#endif
