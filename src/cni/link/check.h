/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_LINK_CHECK_H
#define CNI_LINK_CHECK_H
/* CHECK of the plugins that give a pod a link: compares links, addresses and routes with
 * prevResult. Error texts are those of the reference's bridge plugin. */

#include "cni/call.h"
#include "cni/pod.h"

struct link_check {
	struct call *c;
	const void *conf; /* the plugin's configuration */
	const struct cni_result *prev;
	struct pod *pod;
	struct nl_link link; /* the pod's */
};

typedef int check_fn(struct link_check *x, struct err *err);

/* Opens the pod's namespace, asks the IPAM plugin, and reads prevResult; then calls `compare`.
 * `needs_ipam`: without an IPAM plugin it is an error. */
int check_run(struct call *c, const void *conf, bool needs_ipam, check_fn *compare);

/* The link of an interface in prevResult, which must have it in the right place. */
int check_link(struct nlsock *s, const struct cni_iface *i, bool in_pod, struct nl_link *ret,
	       struct err *err);
bool check_mac_differs(const struct cni_iface *i, const struct nl_link *link);

/* Enters the pod, reads its link into x->link, and compares it. NL_LINK_OTHER: any kind is
 * right. */
int check_pod_link(struct link_check *x, enum nl_link_kind kind, struct err *err);
/* Compares addresses and routes of the pod. */
int check_routing(struct link_check *x, struct err *err);

#endif
