/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_SBR_H
#define WIRE_CNI_SBR_H
/* The configuration of the plugin sbr (source-based routing, see core/cni/sbr.h). */

#include "model/ip.h"
#include "wire/gojson.h"

struct cni_sbr {
	/* An existing routing table, for which the plugin only adds rules; 0 = the plugin creates
	 * its own tables. */
	uint32_t table;
	struct ip gateways[IPV__COUNT]; /* unset = use the gateways of the CNI result */
	bool hints;
};

/* Decodes the sbr plugin's configuration. Returns 0, or -EINVAL and sets `err`. */
int cni_sbr_conf(const json_t *root, struct arena *a, struct cni_sbr *ret, struct err *err);

#endif
