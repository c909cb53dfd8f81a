/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_MANIFEST_H
#define WIRE_KUBE_MANIFEST_H
/* Streams the objects of a file for `kubectl apply`: YAML or JSON, with several documents or a
 * List, in UTF-8 or UTF-16. Only one object is in memory at a time, plus earlier List items that
 * have YAML anchors. */

#include "wire/yaml_tree.h"

#define LIMIT_MANIFEST_NODES 500000 /* the most YAML nodes in memory at a time */
#define LIMIT_MANIFEST_DEPTH 256    /* schemas of CRDs have about 50 levels */

/* Reads from the file, as fread() does. A result below `size_bytes` means the end of the file. */
typedef size_t kube_manifest_read_fn(void *file, void *buf, size_t size_bytes);

struct kube_manifest {
	/* The caller sets the tree's first three members. The tree's arena is reset for each
	 * object. */
	struct yaml_tree *tree;
	kube_manifest_read_fn *read;
	void *file;
	/* The suffix of the wanted kinds. For an object of any other kind, the reader may keep only
	 * the metadata. */
	const char *kind;
	/* Called for each object. `list` is the kind of the enclosing List. `list` is "" if there
	 * is no List, or if the List's kind comes later in the file and the object has its own
	 * kind. */
	void (*object)(void *arg, const yaml_node_t *root, const char *list);
	void *arg;
};

/* Reads the whole file, and calls m->object for each object. Returns 0 or -EINVAL. */
int kube_manifest_read(const struct kube_manifest *m);

#endif
