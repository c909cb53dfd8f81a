/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_BANDWIDTH_H
#define WIRE_CNI_BANDWIDTH_H
/* The configuration of the plugin bandwidth. */

#include "wire/gojson.h"

struct cni_bandwidth_limit {
	uint64_t rate_bits, burst_bits; /* both 0 = no limit */
};

struct cni_bandwidth {
	struct cni_bandwidth_limit ingress, egress; /* into the pod, out of it */
};

/* Decodes the limits. If any of the plugin's own keys is set, all of runtimeConfig.bandwidth is
 * ignored. Returns 0, or -EINVAL and `err`. */
int cni_bandwidth_conf(const json_t *root, struct cni_bandwidth *ret, struct err *err);

#endif
