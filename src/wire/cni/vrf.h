/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_VRF_H
#define WIRE_CNI_VRF_H
/* The configuration of the plugin vrf. */

#include "wire/gojson.h"

struct cni_vrf {
	const char *name; /* of the VRF device */
	uint32_t table;	  /* the routing table; 0 = choose a table that no other VRF uses */
};

/* Decodes the vrf plugin's configuration. Returns 0, or -EINVAL and sets `err`. */
int cni_vrf_conf(const json_t *root, struct cni_vrf *ret, struct err *err);

#endif
