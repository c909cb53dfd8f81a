/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_LIST_H
#define WIRE_CNI_LIST_H
/* Checks a CNI configuration list (conflist): do container runtimes (libcni) accept it, and which
 * plugins does it need? */

#include "wire/gojson.h"

#define CNI_LIST_TYPES 32

struct cni_list {
	const char *types[CNI_LIST_TYPES]; /* each once; borrowed from `root` */
	size_t n;
};

/* The types of all plugins that the list needs: its own, their IPAM plugins, and the delegate of
 * the plugin flannel unless it is built in. 0, or -EINVAL: `err` names the key that a runtime would
 * refuse. */
int cni_list_decode(const json_t *root, struct cni_list *ret, struct err *err);
/* Is it certain that pods get a route only to the pod network? False if the list has a plugin that
 * may add others. */
bool cni_list_lacks_routes(const json_t *root);
/* Does the bridge of the plugin flannel send no packet back to the port that it came from? */
bool cni_list_lacks_hairpin(const json_t *root);

#endif
