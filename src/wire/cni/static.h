/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_STATIC_H
#define WIRE_CNI_STATIC_H
/* The configuration of the plugin static, which directly becomes the plugin's result.
 *
 * The addresses come from runtimeConfig.ips, or else from args.cni.ips, or else from ipam.addresses
 * followed by IP in CNI_ARGS. `args` is the value of CNI_ARGS. */

#include "model/cni.h"
#include "wire/gojson.h"

/* Decodes the static plugin's configuration into `ret`, which points into `root`. Returns 0, or
 * -EINVAL and sets `err`. */
int cni_static_conf(const json_t *root, enum cni_version version, const char *args, struct arena *a,
		    struct cni_result *ret, struct err *err);

#endif
