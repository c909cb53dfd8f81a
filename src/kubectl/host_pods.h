/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_HOST_PODS_H
#define KUBECTL_HOST_PODS_H
/* Runs temporary privileged pods, which have full access to their node.
 *
 * The pods' owner is a Job that starts nothing, and only waits for its deadline. Kubernetes then
 * deletes the Job and the pods, even if the plugin was killed or has lost its connection. */

#include "kubectl/targets.h"

struct host_pods_spec {
	struct words words; /* the arguments for loden */
	bool is_tagged;
	/* The DaemonSet whose namespace, image, ServiceAccount and pull secrets the pod uses; NULL
	 * = the agent's DaemonSet. */
	const struct listings_daemon_set *like;
	/* If `container` is set, the pod gets the ServiceAccount token, the variables and mounts of
	 * `container`, and `volumes`. */
	const json_t *container, *volumes;
};

/* Runs a pod on each target, and stores the pod's output or a failure in the target. The output is
 * read from the pod's log. So the pod keeps running if kubectl's connection breaks, as when the pod
 * changes a firewall. */
int host_pods_run(struct session *s, struct targets *t, const struct host_pods_spec *spec);

/* Starts an idle pod on each target, in which loden can be run until the session deletes the pod.
 * Each pod that starts replaces the target's agent. Returns the number of started pods.
 * *ret_refusal is the reason why creating the pods has failed, or NULL. */
size_t host_pods_start_agents(struct session *s, struct targets *t, const char **ret_refusal);

#endif
