/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_IPAM_H
#define CORE_CNI_IPAM_H
/* The decisions of the plugin host-local: which ranges are valid, and which address is next.
 *
 * The caller passes the addresses that are taken (os/reserve.h). The next one is the first free
 * address after the last one that was given out, so an address is unused for as long as possible
 * before it is used again. Error texts are those of the reference plugin, because runtimes and
 * people search for them.
 */

#include "base/arena.h"
#include "base/err.h"
#include "model/cni.h"

/* Checks all ranges, and fills in unset fields. The gateway and the start default to the subnet's
 * first host address, and the end to its last. Returns 0 or -EINVAL. */
int ipam_check(struct ipam_conf *c, enum cni_version version, struct err *err);

bool ipam_set_contains(const struct ipam_set *s, const struct ip *ip);
/* Formats the set's ranges as "10.0.0.1-10.0.0.9,10.1.0.1-10.1.0.9". */
const char *ipam_set_format(const struct ipam_set *s, struct arena *a);

/* Returns the first requested address that `s` contains, or NULL. The caller must remove this
 * address from the list of requested ones. */
const struct ip *ipam_requested(const struct ipam_conf *c, const struct ipam_set *s);

/* The allocation state of one set of address ranges. */
struct ipam_facts {
	struct ip last;		/* the address that was allocated last; unset = unknown */
	const struct ip *taken; /* the allocated addresses, sorted by ip_cmp() */
	size_t n_taken;
	const struct ip *wanted; /* a requested address; NULL = any */
};

/* Returns whether the pod has certainly ended: the node has rebooted, or the pod's network
 * namespace is gone. `now` is the id of this boot. `living` has the inodes of all namespaces; n = 0
 * means that they are unknown. */
bool ipam_has_ended(const struct ipam_origin *o, const char *now, const uint64_t *living, size_t n);

#define IPAM_NONE 1 /* no address is free, or the requested one is taken */

/* Chooses the next free address of the set, with the prefix length of its subnet. It never chooses
 * a gateway. Returns 0, IPAM_NONE or -EINVAL. The worst cost is O(addresses in the set + taken
 * addresses). */
int ipam_choose(const struct ipam_set *s, const struct ipam_facts *f, struct arena *a,
		struct cni_ip *ret, struct err *err);

#endif
