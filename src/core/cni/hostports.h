/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_HOSTPORTS_H
#define CORE_CNI_HOSTPORTS_H
/* Decides which elements the host ports of a pod need, and how to get from the elements in the
 * kernel to these.
 *
 * An element names its pod's attachment (core/cni/owner.h). A new pod takes over a port that
 * another pod has; a late DEL of that other pod then finds nothing of its own, and leaves the port
 * alone.
 */

#include "base/arena.h"
#include "core/cni/plan.h"
#include "model/hostport.h"

/* The pod's addresses for host ports: the first of each family in a result that does not belong to
 * another interface than `ifname` in the pod. Unset = none. */
void hostports_pod(const struct cni_result *r, const char *ifname, struct cidr ret[IPV__COUNT]);

/* The elements of one family for a pod with the address `pod`, sorted by key, each once. `owner` is
 * borrowed. */
void hostports_want(const struct portmap_conf *c, const struct ip *pod, const char *owner,
		    struct arena *a, struct hostports *ret);

/* What to delete, and then to add. Elements of other owners stay, unless a wanted one has their
 * key. `key` is the attachment's (core/cni/owner.h). Services: those in `have` that are not in
 * `want` go only with `services`. Sorts `have`. */
struct hostports_change {
	struct hostports gone, new;
};

/* The elements of `want` whose keys are not in `have`. Sorts `have`. */
void hostports_missing(struct hostports *have, const struct hostports *want, struct arena *a,
		       struct hostports *ret);

void hostports_plan(struct hostports *have, const struct hostports *want, const char *key,
		    bool services, struct arena *a, struct hostports_change *ret);

/* The elements of a network's attachments that do not exist any more. `network` is the
 * network's key, `valid` are those of its attachments. */
void hostports_stale(const struct hostports *have, const char *network, const char *const *valid,
		     size_t n, struct arena *a, struct hostports *ret);

#endif
