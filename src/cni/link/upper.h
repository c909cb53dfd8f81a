/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_LINK_UPPER_H
#define CNI_LINK_UPPER_H
/* What the plugins macvlan, ipvlan and vlan have in common. The pod's interface sends through a
 * lower interface, called its master. The master is usually an interface of the host. */

#include "cni/link/attach.h"
#include "wire/cni/links.h"

struct upper {
	enum nl_link_kind kind;
	struct cni_upper_conf conf;
};

/* Runs ADD. `u` must be allocated in the call's arena. */
int upper_add(struct attach *x, const struct upper *u, struct cni_result *ret);
int upper_del(struct call *c);
/* Runs CHECK. With `needs_ipam`, a configuration without an IPAM plugin is an error. */
int upper_check(struct call *c, const struct upper *u, bool needs_ipam);

#endif
