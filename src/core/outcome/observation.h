/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_OBSERVATION_H
#define CORE_OUTCOME_OBSERVATION_H
/* Chooses whether the canary's or the node's result of a probe is used. This header also introduces
 * the terms and states that all of core/outcome shares. docs/design/outcomes.md gives the reasons
 * for the design.
 *
 *
 * Terms
 * =====
 *
 * outcome       Something that users need from the pod network, such as "pods reach Services".
 *
 * canary        A small pod on each node, which sends the probes as any pod would.
 *
 * round         One probe of each kind (model/health/round.h). If a probe of the canary fails, the
 *               agent sends the same one from the node's network namespace.
 *
 * observation   The result that counts for one probe of a round. It is the canary's. The node's
 *               result replaces it if there is no canary, or if a policy may deny the canary.
 *
 * worked        The record of what has ever succeeded on this node (model/health/worked.h). What
 *               has never worked may be absent on purpose, such as internet access, so its failure
 *               is no fault.
 *
 *
 * States of a check
 * =================
 *
 * ok            The last probe has succeeded. The next round follows after OBSERVATION_EVERY_MS.
 *
 * inconclusive  No probe was sent, or its failure proves nothing. The outcome is unknown, and has a
 *               reason.
 *
 * retrying      The last probe has failed. The outcome is unknown, and the next round follows after
 *               OBSERVATION_RETRY_MS.
 *
 * fault         OBSERVATION_FAILURES probes in a row have failed, so the check adds a condition.
 *               The rounds still follow after OBSERVATION_RETRY_MS, to notice the recovery.
 *
 * The functions *_is_failing() return true while a check is retrying or has a fault.
 *
 * No check sets OUTCOME_FAILING itself. status_conclude() derives that from the conditions.
 */

#include "model/health/outcome.h"
#include "model/health/round.h"

#define OBSERVATION_EVERY_MS   30000
#define OBSERVATION_RETRY_MS   12000 /* the time between rounds while a probe fails */
/* The time between checks of something that is absent or has never worked, such as a Service. */
#define OBSERVATION_BACKOFF_MS 300000
/* This many failures in a row are a fault. An outage is thus reported within 60 s: 30 s until the
 * next round, two retries of 12 s, and timeouts of 3 s for the canary and for the node. */
#define OBSERVATION_FAILURES   3

struct observation {
	enum outcome_observer by;
	struct round_probe probe;
	enum service_reply of_node; /* the node's result, if `probe` is the canary's */
};

/* Returns the result that counts for this probe. `canary` is all zero if there is no canary. */
struct observation observation_choose(enum round_probe_id id, const struct round *canary,
				      const struct round *node);
/* Returns whether the node must send the probes, too. Its results replace missing results of the
 * canary, or show whether a failure affects only pods. */
bool observation_needs_node(const struct round *canary);
/* Returns whether the probe was sent, and has failed although no policy denies it. */
bool observation_has_failed(enum round_probe_id id, const struct observation *o);
/* Returns whether the same probe has succeeded from the node. */
bool observation_is_only_for_pods(enum round_probe_id id, const struct observation *o);
/* Converts the probe to the form that the status uses. The result's name points into `o`. */
struct outcome_probe observation_probe(const struct observation *o);

/* Changes an outcome from ok to unknown. Other states stay. `reason` must be a string literal. */
void observation_make_unknown(struct outcome *o, const char *reason);

#endif
