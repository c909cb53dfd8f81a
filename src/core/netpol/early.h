/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_EARLY_H
#define CORE_NETPOL_EARLY_H
/* Announces the address of a new pod to other nodes before kubelet does. kubelet writes a Pod's
 * status only after its containers have started, and until then a Job could not reach its database.
 * After a reboot, or with a new sandbox, the status may even name the address of another pod.
 *
 * All agents already watch the Nodes, and tenants cannot write them. So in the mode `on`, an
 * annotation of the Node lists each pod whose status differs from its interface, if:
 *
 *   - a rule selects the pod, or a Deny or Pass of an enforced ClusterNetworkPolicy selects any
 *     pods;
 *   - its status names another address; or
 *   - a rule selects it, and a new pod has taken the address that its status names. This entry has
 *     no addresses. It is needed because other nodes may not watch the new pod's namespace.
 *
 * Each write of the annotation reaches all agents, so a policy that selects no pod causes no write.
 *
 * An entry counts only for a Pod that is bound to that Node, and only while the Pod has the status
 * that the entry corrects. So the usual entry, for a status without addresses, needs no write to
 * remove it. Nodes and Pods have separate watches, so an entry that precedes its Pod is kept.
 */

#include "core/netpol/local_pods.h"

#define EARLY_MAX  24 /* the most entries in the annotation; the newest pods come first */
/* The most entries that are kept until their Pod arrives. A further entry replaces the oldest. */
#define EARLY_KEPT 512

/* The state of address announcements. A zeroed struct is valid and empty. */
struct early {
	struct arena arena;
	bool stale; /* the annotation may be out of date: call early_write() */
	/* The text of the Node annotation (model/netpol/netpol.h). NULL = not built yet. */
	char *text;
	struct netpol_item *kept;
	size_t n_kept; /* the number of entries ever put into `kept` */
	/* Returns whether a pod may exist that matches `subject`. The owner of this struct sets the
	 * callback. NULL = assume that such a pod exists. */
	bool (*has_subjects)(void *arg, const struct netpol_subject *subject);
	void *arg;
};

/* Builds the annotation in `text`, and returns whether it must be written to the Node. The first
 * call returns true, because an earlier agent may have left an annotation there. */
bool early_write(struct early *e, const struct local_pods *own);
/* Processes the entry `told` of another node's annotation. Returns whether the entry changes the
 * addresses of a stored Pod now. The entry's id is converted with netpol_remote_id(), so it can
 * match only a Pod of that node. */
bool early_hear(struct early *e, const struct store *s, const char *node, struct netpol_item *told);
/* Checks for an annotation entry that arrived before the Pod with this id was stored. Returns
 * whether such an entry applies now, and stores the entry in `ret`. */
bool early_take(struct early *e, const struct store *s, uint64_t id, struct netpol_item *ret);

#endif
