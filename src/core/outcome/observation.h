/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_OBSERVATION_H
#define CORE_OUTCOME_OBSERVATION_H
/* Chooses whose result counts for a probe: that of the canary, or else that of the node. */

#include "model/health/outcome.h"
#include "model/health/round.h"

#define OBSERVATION_EVERY_MS   30000
#define OBSERVATION_RETRY_MS   12000 /* while a probe fails */
#define OBSERVATION_BACKOFF_MS 300000
/* So many failures in a row are a fault. With the canary's and the node's timeout, that is at most
 * 30 + 12 + 12 + 3 + 3 s after an outage began. */
#define OBSERVATION_FAILURES   3

struct observation {
	enum outcome_observer by;
	struct round_probe probe;
	enum service_reply of_node; /* for comparison, if it is by the canary */
};

/* `canary` is all zero if there is none. The node stands in if a policy may deny the canary. */
struct observation observation_choose(enum round_probe_id id, const struct round *canary,
				      const struct round *node);
/* Returns whether the node's result is needed, to stand in or for comparison. */
bool observation_needs_node(const struct round *canary);
/* Returns whether the probe was sent, and has failed although no policy denies it. */
bool observation_has_failed(enum round_probe_id id, const struct observation *o);
/* Returns whether the same probe has succeeded from the node. */
bool observation_is_only_for_pods(enum round_probe_id id, const struct observation *o);
/* Returns the probe for the status, which borrows its name from `o`. */
struct outcome_probe observation_probe(const struct observation *o);

/* Makes an outcome unknown that is ok. `reason` is a literal. */
void observation_make_unknown(struct outcome *o, const char *reason);

#endif
