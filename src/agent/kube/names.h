/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_NAMES_H
#define AGENT_KUBE_NAMES_H
/* Caches the names of some Nodes, for messages. The names of thousands of Nodes would take too much
 * memory. So the cache starts with the first Nodes, and replaces them by those that
 * kube_names_ask() requests. A requested name is learned at the next change of its Node. A kubelet
 * updates its Node every five minutes.
 *
 * A zeroed struct is an empty cache. */

#include <stddef.h>
#include <stdint.h>

#define KUBE_NAMES_MAX 128

struct kube_names {
	struct kube_name {
		uint64_t id; /* kube_uid_id(); 0 = free */
		/* The value of `n_asked` when this name was last requested; 0 = never requested. */
		uint64_t asked;
		char *name; /* owned; NULL = not known yet */
	} of[KUBE_NAMES_MAX];

	uint64_t n_asked;
};

/* Stores a name if it was requested or there is room. If `name` is NULL, forgets the Node. */
void kube_names_put(struct kube_names *t, uint64_t id, const char *name);
/* Returns a Node's name, borrowed until the next call; "" = not known yet. */
const char *kube_names_ask(struct kube_names *t, uint64_t id);
void kube_names_fini(struct kube_names *t);

#endif
