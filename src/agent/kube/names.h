/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_NAMES_H
#define AGENT_KUBE_NAMES_H
/* The names of some Nodes, for people. The names of thousands would take too much memory. So those
 * of the first Nodes are kept, and then those that somebody has asked for. Such a name is known
 * from the next change of its Node on, and a kubelet makes one every five minutes.
 *
 * Zero is ready to use. */

#include <stddef.h>
#include <stdint.h>

#define KUBE_NAMES_MAX 128

struct kube_names {
	struct kube_name {
		uint64_t id;	/* kube_uid_id(); 0 = free */
		uint64_t asked; /* n_asked at that time; 0 = never */
		char *name;	/* owned; NULL = not known yet */
	} of[KUBE_NAMES_MAX];

	uint64_t n_asked;
};

/* `name` NULL: the Node is gone. */
void kube_names_put(struct kube_names *t, uint64_t id, const char *name);
/* "" = not known yet. Borrowed until the next call. */
const char *kube_names_ask(struct kube_names *t, uint64_t id);
void kube_names_fini(struct kube_names *t);

#endif
