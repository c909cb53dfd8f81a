/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_OUTSIDE_HOSTS_H
#define CORE_OUTCOME_OUTSIDE_HOSTS_H
/* Judges whether pods reach hosts outside the cluster.
 *
 * A connection goes to a host that the node already uses. No packet goes to the internet: only
 * the route that a pod's packet would take there is evaluated. What has never worked may be left
 * out on purpose, and gets a note. */

#include "core/outcome/observation.h"
#include "model/health/status.h"
#include "model/health/worked.h"
#include "model/route_lookup.h"

/* What the node's routes say about a pod's packet to the internet. */
struct outside_route {
	struct ip from, to;
	struct route_lookup lookup;
	bool is_pod_link; /* lookup.dev is the interface of a pod, or one of Loden's */
};

/* Zero is ready to use. */
struct outside_hosts {
	struct observation last;
	struct outside_route route;
	unsigned n_failed, n_misrouted; /* rounds in a row */
	bool is_name_servers_turn;	/* changes with each failure */
	/* The host is not the user's choice, and outside names resolve. The caller sets it. */
	bool has_other_evidence;
	const char *pause; /* why nothing is sent; NULL = something is */
	uint64_t observed_ms;
};

/* Returns a public address for the route lookup. Nothing is ever sent to it. */
struct ip outside_hosts_internet(bool v6);
/* Returns the destination of the next connection; unset = there is none. `name_server` is the
 * node's own, if that is outside the node and the cluster. */
struct service_address outside_hosts_target(const struct outside_hosts *h,
					    const struct round_outside *settings,
					    const struct outside_route *route,
					    const struct ip *name_server);
/* Takes the results of a round, and marks in `works` what has worked. */
void outside_hosts_take(struct outside_hosts *h, const struct observation *o,
			const struct outside_route *route, uint64_t now_ms,
			bool works[WORKED__COUNT]);
/* Returns whether the next round should come early, to confirm a failure or to see its end. */
bool outside_hosts_is_failing(const struct outside_hosts *h, const struct worked *worked);
/* Fills in the outcome, and adds its conditions. */
void outside_hosts_status(const struct outside_hosts *h, const struct worked *worked,
			  struct status *s);

#endif
