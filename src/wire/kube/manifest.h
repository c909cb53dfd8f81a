/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_MANIFEST_H
#define WIRE_KUBE_MANIFEST_H
/* Streams the objects of a file for `kubectl apply`: YAML or JSON, with several documents or a
 * List, in UTF-8 or UTF-16. Memory holds one object at a time, and List items with YAML anchors. */

#include "wire/yaml_tree.h"

#define LIMIT_MANIFEST_NODES 500000 /* in memory at a time */
#define LIMIT_MANIFEST_DEPTH 256    /* schemas of CRDs have about 50 levels */

/* As fread(): fewer bytes mean that the file has ended. */
typedef size_t kube_manifest_read_fn(void *file, void *buf, size_t size_bytes);

struct kube_manifest {
	struct yaml_tree
		*tree; /* with its first three members; its arena is reset for each object */
	kube_manifest_read_fn *read;
	void *file;
	const char
		*kind; /* objects whose kind does not end in it may lack all but their metadata */
	/* `list`: the kind of its List; "" = none, or it comes later and the object has its own. */
	void (*object)(void *arg, const yaml_node_t *root, const char *list);
	void *arg;
};

/* 0 or -EINVAL. */
int kube_manifest_read(const struct kube_manifest *m);

#endif
