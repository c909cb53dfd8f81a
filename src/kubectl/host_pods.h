/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_HOST_PODS_H
#define KUBECTL_HOST_PODS_H
/* Runs temporary privileged pods, which have full access to their node.
 *
 * Their owner is a Job that starts nothing, and only waits for its deadline. Then Kubernetes
 * deletes both, so no pod stays even if the plugin is killed or loses its connection. */

#include "kubectl/targets.h"

struct host_pods_spec {
	struct words words; /* for loden */
	bool is_tagged;
	/* The DaemonSet whose namespace, image, ServiceAccount and pull secrets the pod uses; NULL
	 * = that of the agent. */
	const struct listings_daemon_set *like;
	/* If `container` is set, the pod also gets the ServiceAccount token, this container's
	 * variables and mounts, and these volumes. */
	const json_t *container, *volumes;
};

/* Runs a pod on each target, and stores its output or a failure in the target. The output comes
 * from the pod's log, so the pod keeps running if the connection breaks, as when the pod changes a
 * firewall. */
int host_pods_run(struct session *s, struct targets *t, const struct host_pods_spec *spec);

/* Starts an idle pod on each target, in which loden can be run until the session deletes it. Each
 * pod that starts replaces the target's agent. Returns their number. *ret_refusal is the reason why
 * creating the pods has failed, or NULL. */
size_t host_pods_start_agents(struct session *s, struct targets *t, const char **ret_refusal);

#endif
