/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_OUTSIDE_NAMES_H
#define CORE_OUTCOME_OUTSIDE_NAMES_H
/* Checks whether pods resolve names outside the cluster, and get the right addresses for them. A
 * round has three queries for this:
 *
 * ROUND_OUTSIDE_NAME    The outside name, at the name server that pods use.
 *
 * ROUND_DNS_POD         The same name, directly at a DNS pod of this node. The Service would hide a
 *                       single replica that fails.
 *
 * ROUND_SEARCH_DOMAIN   The same name below a search domain, which is what a pod's resolver tries
 *                       first. Only a wildcard record answers it, and gives pods wrong addresses.
 *
 * An upstream server may filter the default name. So after NXDOMAIN the next round uses a second
 * name, and NXDOMAIN is a fault only if both names get it.
 */

#include "core/outcome/observation.h"
#include "model/health/status.h"
#include "model/health/worked.h"
#include "model/node_pod.h"

/* A zeroed struct is a valid initial state. */
struct outside_names {
	char queried_pod[NODE_POD_NAME_SIZE]; /* the target of ROUND_DNS_POD; the caller sets it */
	struct observation failed, wildcard;
	/* The DNS pod at which the query has failed; "" = it failed at the pods' name server. */
	char dns_pod[NODE_POD_NAME_SIZE];
	/* The number of rounds in a row with a failed query, and with a wildcard answer. */
	unsigned n_failed, n_wildcard;
	uint64_t queried_ms;
	/* These counters select the DNS pod and the search domain for the next round. They do not
	 * advance after a failure, so that the same query is repeated. */
	unsigned pod_turn;
	uint8_t search_turn;
	/* The next round queries the second outside name. This flips after each NXDOMAIN. */
	bool is_second_names_turn;
};

/* Returns the outside name to query in the next round. `setting` is the value of --probe-name. */
const char *outside_names_choose(const struct outside_names *n, const char *setting);
/* Returns whether this round queries the outside name. If that has never worked, it is repeated
 * only every OBSERVATION_BACKOFF_MS, because CoreDNS logs each failure. */
bool outside_names_is_due(const struct outside_names *n, const struct worked *worked,
			  uint64_t now_ms);
/* Records the results of a round, and marks in `works` what has worked. */
void outside_names_take(struct outside_names *n, const struct round *canary,
			const struct round *node, uint64_t now_ms, const struct worked *worked,
			bool works[WORKED__COUNT]);
/* Returns whether the last round had a failure or a wildcard answer. Failures no longer count once
 * they have confirmed that this cluster has never resolved outside names. */
bool outside_names_is_failing(const struct outside_names *n, const struct worked *worked);
/* Adds the conditions about outside names and wildcards. Call it after service_check_status(). */
void outside_names_status(const struct outside_names *n, const struct worked *worked,
			  struct status *s);

#endif
