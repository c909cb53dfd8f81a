/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_LIST_H
#define WIRE_CNI_LIST_H
/* Checks whether container runtimes (libcni) accept a CNI configuration list (conflist), and finds
 * the plugins that it needs. */

#include "wire/gojson.h"

#define CNI_LIST_TYPES 32

struct cni_list {
	const char *types[CNI_LIST_TYPES]; /* each once; borrowed from `root` */
	size_t n;
};

/* Lists the types of all plugins that the list needs: its own, their IPAM plugins, and the flannel
 * plugin's delegate unless it is built in. Returns 0, or -EINVAL with the key that a runtime would
 * refuse named in `err`. */
int cni_list_decode(const json_t *root, struct cni_list *ret, struct err *err);
/* Returns whether pods certainly get no route except to the pod network. Returns false if the list
 * has a plugin that may add other routes. */
bool cni_list_lacks_routes(const json_t *root);
/* Returns whether the flannel plugin's bridge has neither hairpinMode nor promiscMode. It then
 * sends no packet back to the port that it came from. */
bool cni_list_lacks_hairpin(const json_t *root);

#endif
