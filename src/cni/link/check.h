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
	struct nl_link link; /* the pod's interface, read by check_pod_link() */
};

typedef int check_fn(struct link_check *x, struct err *err);

/* Opens the pod's namespace, calls the IPAM plugin's CHECK, decodes prevResult, and then calls
 * `compare`. With `needs_ipam`, a configuration without an IPAM plugin is an error. */
int check_run(struct call *c, const void *conf, bool needs_ipam, check_fn *compare);

/* Looks up the interface `i` of prevResult in the kernel. Fails unless prevResult puts the
 * interface where `in_pod` expects it: with a sandbox in the pod, or without one on the host. */
int check_link(struct nlsock *s, const struct cni_iface *i, bool in_pod, struct nl_link *ret,
	       struct err *err);
bool check_mac_differs(const struct cni_iface *i, const struct nl_link *link);

/* Enters the pod, reads the pod's interface into x->link, and compares x->link with prevResult. If
 * `kind` is NL_LINK_OTHER, any kind of interface is accepted. */
int check_pod_link(struct link_check *x, enum nl_link_kind kind, struct err *err);
/* Checks that the pod has the addresses and routes of prevResult. */
int check_routing(struct link_check *x, struct err *err);

#endif
