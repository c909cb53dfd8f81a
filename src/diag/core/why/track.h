/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_TRACK_H
#define DIAG_CORE_WHY_TRACK_H
/* Follows the first lost packet and its reply through the sightings. */

#include "diag/core/why/step.h"

/* Returns whether a sighting or rule hit with the fields `numbered` and `which` is about the
 * tracked packet, which is the first lost probe. */
bool track_covers(const struct walk *w, bool numbered, unsigned which);
/* Returns the request as this node routed it, which is after DNAT and marking. */
const struct sighting *track_at_routing(const struct walk *w);
bool track_is_dnat_here(const struct walk *w);
/* Returns whether the packets entered a tunnel interface that counted them as TX errors. */
bool track_is_unsent(const struct walk *w);
bool track_ends_on_node(const struct walk *w, enum trace_point points);
/* Returns whether every initial packet timed out or got an ICMP error. */
bool track_is_total_loss(const struct walk *w);
/* Returns the client pod's second interface, if the pod's packets leave through it and so bypass
 * the pod's veth and this node's netfilter hooks. Otherwise returns NULL. */
const char *track_other_link(const struct walk *w);

#endif
