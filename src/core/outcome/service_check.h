/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_SERVICE_CHECK_H
#define CORE_OUTCOME_SERVICE_CHECK_H
/* Judges by probes whether pods reach Services, or whether cluster DNS answers.
 *
 * A lost probe counts only if the node has a service proxy, and the API server then confirms that
 * the Service should have answered. OBSERVATION_FAILURES of them in a row are a fault. A DNS
 * Service that has no ready endpoint for as long is a fault, too, also where a policy denies the
 * query. */

#include "core/outcome/observation.h"
#include "model/health/status.h"
#include "model/health/worked.h"

#define SERVICE_CHECK_UNREADY_MS 20000 /* two retries */

/* The caller sets `id`, `worked` and `has_stray_query`. */
struct service_check {
	enum service_id id;
	const struct worked *worked;
	bool has_stray_query;	       /* core/outcome/service_suspect.h */
	struct probed_service service; /* the last answer of the API server */
	struct observation last;
	bool is_lost; /* the last probe has failed, and nothing excuses that so far */
	struct outcome outcome;
	bool has_worked;
	bool is_reverse; /* changes with each loss: a cluster may answer only one kind of query */
	unsigned n_lost;
	uint64_t unready_ms; /* since when DNS has no ready endpoint; 0 = it has one */
	bool stays_unready;
};

/* Returns the probe that this check needs in a round. */
enum round_probe_id service_check_probe_id(const struct service_check *c);
/* Returns the node's next probe. It is not sent if the Service is not known. */
struct round_probe service_check_probe(const struct service_check *c);
/* Makes the outcome unknown, and forgets all failures. `reason` is a literal. */
void service_check_pause(struct service_check *c, const char *reason);
/* Records the result of a probe, and returns whether the caller must look up the Service. */
bool service_check_take_reply(struct service_check *c, const struct observation *o, bool has_proxy,
			      uint64_t now_ms);
void service_check_take_lookup(struct service_check *c, const struct probed_service *service,
			       uint64_t now_ms);
/* Returns whether a probe was lost, or the Service has no ready endpoint. */
bool service_check_is_failing(const struct service_check *c);
/* Returns when to look again for a Service that was not found. */
uint64_t service_check_lookup_delay_ms(const struct service_check *c);
/* Fills in its outcome, and adds its conditions. Call it for the checks in the order of their
 * ids. */
void service_check_status(const struct service_check *c, struct status *s);

#endif
