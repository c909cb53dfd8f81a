/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_ADD_ON_LOGS_H
#define KUBECTL_ADD_ON_LOGS_H
/* Finds the errors that CoreDNS or kube-proxy reports. The results are in the arena `s->a`. */

#include "kubectl/session.h"
#include "view/cause.h"

enum add_on_logs_suspicion {
	ADD_ON_LOGS_IF_UNREADY, /* examine CoreDNS only if none of its pods is ready */
	ADD_ON_LOGS_SERVER,	/* the queries reach the DNS pods, or these are not ready */
	ADD_ON_LOGS_UPSTREAM,	/* only outside names fail */
};

/* Examines the pods of cluster DNS, first those on this node. */
struct cause_log add_on_logs_dns(struct session *s, const char *node,
				 enum add_on_logs_suspicion suspicion);
/* Examines the kube-proxy of this node. */
struct cause_log add_on_logs_proxy(struct session *s, const char *node);

#endif
