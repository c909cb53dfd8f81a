/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_ADD_ON_LOGS_H
#define KUBECTL_ADD_ON_LOGS_H
/* Finds the errors that CoreDNS or kube-proxy reports. The results are in the arena `s->a`. */

#include "kubectl/session.h"
#include "view/cause.h"

enum add_on_logs_suspicion {
	ADD_ON_LOGS_IF_UNREADY, /* examine CoreDNS only if none of its pods is ready */
	ADD_ON_LOGS_SERVER,	/* queries reach the DNS pods, or no DNS pod is ready */
	ADD_ON_LOGS_UPSTREAM,	/* only names outside the cluster fail to resolve */
};

/* Searches the cluster DNS pods for errors, starting with the pods on `node`. */
struct cause_log add_on_logs_dns(struct session *s, const char *node,
				 enum add_on_logs_suspicion suspicion);
/* Searches the kube-proxy pod on `node` for errors. */
struct cause_log add_on_logs_proxy(struct session *s, const char *node);

#endif
