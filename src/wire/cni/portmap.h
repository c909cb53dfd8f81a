/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_PORTMAP_H
#define WIRE_CNI_PORTMAP_H
/* The configuration of the plugin portmap: the keys, defaults and error texts are those of the
 * reference plugin. */

#include "model/hostport.h"
#include "wire/gojson.h"

/* Decodes the portmap plugin's configuration. Returns 0, or -EINVAL and sets `err`. */
int cni_portmap_conf(const json_t *root, struct arena *a, struct portmap_conf *ret,
		     struct err *err);

#endif
