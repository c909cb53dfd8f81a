/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_MERGE_H
#define WIRE_CNI_MERGE_H
/* Lets our CNI configuration coexist with those of other programs. Service meshes add their plugin
 * to the list that we install. Multus and Cilium install a file that sorts before ours. */

#include "wire/gojson.h"

#define LIMIT_CNI_MERGE_PLUGINS 256 /* a conflist with more plugins counts as damaged */

/* Returns the list `ours` plus everything that other programs have added to the installed list
 * `there`: top-level keys, and plugins, which keep their positions. `before` is the version of
 * `ours` that was last installed; NULL = not known.
 *
 * The installed network name is kept, unless the name in `ours` differs from that in `before`.
 * host-local stores its reservations under the network name. With a new name, host-local would hand
 * out the addresses of running pods again.
 *
 * An entry counts as ours if `ours` or `before` has an entry of its type. Among several entries of
 * one type, unchanged entries are chosen first. If `there` is not a list, or lacks our first
 * plugin, nothing of it is kept: it has replaced our list instead of extending it. `there` may be
 * NULL. The caller must json_decref() the result. */
json_t *cni_merge(const json_t *ours, const json_t *before, const json_t *there);

/* Returns whether this configuration calls the flannel plugin anywhere, including as a delegate. If
 * Multus refers to another file instead, *ret_file is that file's name without the directory;
 * otherwise it is NULL. If Multus refers to a network that is defined in the cluster, that network
 * cannot be checked here, and the result is true. */
bool cni_merge_calls_flannel(const json_t *root, const char **ret_file);

/* Returns whether a container runtime reads a file of this name as a CNI configuration. */
bool cni_merge_is_conf(const char *name);

#endif
