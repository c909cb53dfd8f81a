/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_DOCTOR_WAYS_H
#define CORE_DOCTOR_WAYS_H
/* Where the kernel sends packets: tests for the checks in core/doctor/links.c. */

#include "core/doctor/ask.h"

/* Does the node need this link, or a port of it, to reach other machines? Then no remedy takes it
 * or its address away. True also if that is not known. */
bool ways_need(struct ask *a, const char *link);

/* {link}: the node's default route leads there, and it has no carrier. */
bool ways_end_without_carrier(struct ask *a);
/* {link} and {other} have addresses in one network, and packets to it leave by {other}. */
bool ways_cross_in_one_network(struct ask *a);
/* The same, and the kernel drops what arrives on {link}. */
bool ways_cross_and_drop(struct ask *a);

/* The kernel drops what comes from the node {peer} on {link}, because answers leave by {other}. */
bool ways_back_differ(struct ask *a);

/* Another routing table than main takes packets to pods or to neighbours away: {link} is where they
 * go, and {network} where they belong. */
bool ways_lead_into_tailscale(struct ask *a);
bool ways_follow_cloud_setup(struct ask *a);
bool ways_follow_other_table(struct ask *a);

/* {peer}: a node to which a packet may have only {mtu} bytes. */
bool ways_are_narrow(struct ask *a);

#endif
