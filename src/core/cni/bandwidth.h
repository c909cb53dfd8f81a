/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_BANDWIDTH_H
#define CORE_CNI_BANDWIDTH_H
/* The decisions of the plugin bandwidth.
 *
 * The host's end of the pod's veth pair sends to the pod, so a shaper there limits what the pod
 * receives. What the pod sends is redirected to a link of type ifb, and a shaper limits that. DEL
 * finds the ifb by its name, which is the reference plugin's. GC finds all ifbs of a network by
 * their alias.
 */

#include "model/link.h"
#include "model/shaper.h"

#define BANDWIDTH_IFB_PREFIX "bwp"
#define BANDWIDTH_ALIAS_SIZE 256 /* IFALIASZ */

struct bandwidth_ifb {
	/* "bwp", then 12 digits of a hash of the network name and container id. */
	char name[LINK_NAME_SIZE];
	struct mac mac;			  /* set explicitly, so that udev does not change it */
	char alias[BANDWIDTH_ALIAS_SIZE]; /* "loden:network/container" */
};

void bandwidth_ifb(const char *network, const char *container_id, struct bandwidth_ifb *ret);

/* Returns the shaper for a rate in bits per second and a burst in bits. The burst must be less than
 * 4 GB. */
struct shaper bandwidth_shaper(uint64_t rate_bits, uint64_t burst_bits);
/* Returns whether `ticks` is the burst of `s`, apart from the kernel's rounding. The kernel reports
 * a burst as the time that sending it takes, in units of 64 ns, modulo 2^32. */
bool bandwidth_same_burst(const struct shaper *s, uint32_t ticks);

#endif
