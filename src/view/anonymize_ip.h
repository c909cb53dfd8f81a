/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_ANONYMIZE_IP_H
#define VIEW_ANONYMIZE_IP_H
/* Replaces the IP and MAC addresses in a support bundle.
 *
 * Two replacements have a common prefix of the same length as their originals, so routes and
 * ipBlocks still contain the same addresses. A private address stays in its private range. All
 * other bits depend only on the order in which the addresses appear, so no key can reveal them. */

#include "base/map.h"
#include "model/ip.h"

/* Start with a zeroed struct. */
struct anonymize_ip {
	struct map prefixes; /* maps an address or a fixed network to its replacement */
	struct map macs;
};

void anonymize_ip_fini(struct anonymize_ip *an);

/* Keeps the addresses of the pod network, if that is private and has a plausible size. Call it
 * before the first replacement. */
void anonymize_ip_keep(struct anonymize_ip *an, const struct cidr *pod_network);
struct ip anonymize_ip_address(struct anonymize_ip *an, const struct ip *ip);
struct mac anonymize_ip_mac(struct anonymize_ip *an, const struct mac *mac);

#endif
