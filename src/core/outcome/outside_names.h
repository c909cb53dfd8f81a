/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_OUTSIDE_NAMES_H
#define CORE_OUTCOME_OUTSIDE_NAMES_H
/* Judges whether pods resolve names outside the cluster, and get the right addresses for them.
 *
 * Two queries ask for the outside name: a pod's own, and one to a DNS pod of this node, because
 * the Service hides a single replica that fails. A third asks for that name below a search domain,
 * as a pod does first.
 *
 * An upstream server may filter the default name. So after NXDOMAIN a second name takes its turn,
 * and only a server that has lost both is a fault. */

#include "core/outcome/observation.h"
#include "model/health/status.h"
#include "model/health/worked.h"
#include "model/node_pod.h"

/* Zero is ready to use. */
struct outside_names {
	char queried_pod[NODE_POD_NAME_SIZE]; /* that ROUND_DNS_POD goes to; the caller sets it */
	struct observation failed, wildcard;
	char dns_pod
		[NODE_POD_NAME_SIZE];  /* at which it has failed; "" = at the pods' name server */
	unsigned n_failed, n_wildcard; /* rounds in a row */
	uint64_t queried_ms;
	/* These choose the next DNS pod and search domain. One that fails keeps its turn. */
	unsigned pod_turn;
	uint8_t search_turn;
	bool is_second_names_turn; /* changes with each NXDOMAIN */
};

/* Returns the name for the next round. `setting` is that of --probe-name. */
const char *outside_names_choose(const struct outside_names *n, const char *setting);
/* Returns whether this round asks for the outside name. Where that has never worked, it is seldom
 * repeated, because CoreDNS logs each failure. */
bool outside_names_is_due(const struct outside_names *n, const struct worked *worked,
			  uint64_t now_ms);
/* Takes the results of a round, and marks in `works` what has worked. */
void outside_names_take(struct outside_names *n, const struct round *canary,
			const struct round *node, uint64_t now_ms, const struct worked *worked,
			bool works[WORKED__COUNT]);
/* Returns whether the next round should come early, to confirm a failure or to see its end. */
bool outside_names_is_failing(const struct outside_names *n, const struct worked *worked);
/* Adds the conditions. Call it after service_check_status(). */
void outside_names_status(const struct outside_names *n, const struct worked *worked,
			  struct status *s);

#endif
