/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_MERGE_H
#define WIRE_CNI_MERGE_H
/* CNI configurations beside those of others. Service meshes add their plugin to the list that we
 * install, and Multus or Cilium put a file in front of it. */

#include "wire/gojson.h"

#define LIMIT_CNI_MERGE_PLUGINS 256 /* a longer list is taken as damaged */

/* The list `ours`, with all that others have added to the installed list `there`: plugins, which
 * keep their places, and keys of the list. `before` is what `ours` was when it was last installed;
 * NULL = not known.
 *
 * The installed name stays unless ours has changed. host-local keeps its reservations under that
 * name, and under another one it would give the addresses of running pods out again.
 *
 * An entry is ours if `ours` or `before` has one of its type; of several, first those that are
 * equal to one there. Nothing is kept of a file that is no list, or lacks our first plugin: it has
 * replaced ours, and not extended it. `there` may be NULL. The caller must json_decref() the
 * result. */
json_t *cni_merge(const json_t *ours, const json_t *before, const json_t *there);

/* Does this configuration call the plugin flannel? It may name it anywhere, also as a delegate.
 * Multus may name another file instead: *ret_file is then its name, without the directory; else
 * NULL. If Multus names a network of the cluster, nothing speaks against it, and the answer is yes.
 */
bool cni_merge_calls_flannel(const json_t *root, const char **ret_file);

/* Does a container runtime read a file of this name as a CNI configuration? */
bool cni_merge_is_conf(const char *name);

#endif
