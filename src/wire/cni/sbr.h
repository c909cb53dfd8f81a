/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_SBR_H
#define WIRE_CNI_SBR_H
/* The configuration of the plugin sbr (core/cni/sbr.h says what it does). */

#include "model/ip.h"
#include "wire/gojson.h"

struct cni_sbr {
	uint32_t table;			/* only add rules for this table; 0 = create tables */
	struct ip gateways[IPV__COUNT]; /* unset = those of the result */
	bool hints;
};

/* 0, or -EINVAL and `err`. */
int cni_sbr_conf(const json_t *root, struct arena *a, struct cni_sbr *ret, struct err *err);

#endif
