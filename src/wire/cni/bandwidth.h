/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_BANDWIDTH_H
#define WIRE_CNI_BANDWIDTH_H
/* The configuration of the plugin bandwidth. */

#include "wire/gojson.h"

struct cni_bandwidth_limit {
	uint64_t rate_bits, burst_bits; /* both 0 = no limit */
};

struct cni_bandwidth {
	struct cni_bandwidth_limit ingress, egress; /* ingress = traffic to the pod */
};

/* Decodes the bandwidth limits. If the plugin's configuration sets any rate or burst, all of
 * runtimeConfig.bandwidth is ignored. Returns 0, or -EINVAL and sets `err`. */
int cni_bandwidth_conf(const json_t *root, struct cni_bandwidth *ret, struct err *err);

#endif
