/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_OUTSIDE_HOSTS_H
#define CORE_OUTCOME_OUTSIDE_HOSTS_H
/* Checks whether pods reach hosts outside the cluster, in two ways:
 *
 *   - A probe connects to a host that the node already uses: its gateway or its name server.
 *     --probe-address chooses another host.
 *
 *   - The agent looks up the route that a pod's packet would take to the internet, and sends
 *     nothing.
 *
 * A host or route that has never worked may be absent on purpose, so it gets only a note.
 */

#include "core/outcome/observation.h"
#include "model/health/status.h"
#include "model/health/worked.h"
#include "model/route_lookup.h"

/* The result of the route lookup for a pod's packet to the internet. */
struct outside_route {
	struct ip from, to;
	struct route_lookup lookup;
	bool is_pod_link; /* lookup.dev is the interface of a pod, or one of Loden's */
};

/* A zeroed struct is a valid initial state. */
struct outside_hosts {
	struct observation last;
	struct outside_route route;
	/* The number of rounds in a row with a failed probe, and with a missing or wrong route. */
	unsigned n_failed, n_misrouted;
	/* The next probe goes to the name server instead of the gateway. This flips after each
	 * failure. */
	bool is_name_servers_turn;
	/* True if outside names resolve and --probe-address names no host. The caller sets it. */
	bool has_other_evidence;
	const char *pause; /* the reason why no probes are sent; NULL = they are sent */
	uint64_t observed_ms;
};

/* Returns a public address for the route lookup. Nothing is ever sent to it. */
struct ip outside_hosts_internet(bool v6);
/* Returns the destination of the next probe; unset = there is none. `name_server` is the node's
 * name server, or unset if that server is on the node or in the cluster. */
struct service_address outside_hosts_target(const struct outside_hosts *h,
					    const struct round_outside *settings,
					    const struct outside_route *route,
					    const struct ip *name_server);
/* Records the results of a round, and marks in `works` what has worked. */
void outside_hosts_take(struct outside_hosts *h, const struct observation *o,
			const struct outside_route *route, uint64_t now_ms,
			bool works[WORKED__COUNT]);
/* Returns whether the last round found a host unreachable, or a route missing, that should work. */
bool outside_hosts_is_failing(const struct outside_hosts *h, const struct worked *worked);
/* Fills in the outcome, and adds its conditions. */
void outside_hosts_status(const struct outside_hosts *h, const struct worked *worked,
			  struct status *s);

#endif
