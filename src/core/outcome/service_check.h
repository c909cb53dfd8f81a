/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_SERVICE_CHECK_H
#define CORE_OUTCOME_SERVICE_CHECK_H
/* Checks by probes whether pods reach one Service: the Service kubernetes, cluster DNS, or a
 * suspect one (core/outcome/service_suspect.h). A failed probe takes three steps to become a fault:
 *
 * 1. service_check_take_reply() marks it as lost, unless it is inconclusive. It is inconclusive if
 *    a policy denies it, for example, or if the node is not known to have a service proxy.
 *
 * 2. The caller looks up the Service. service_check_take_lookup() counts the loss only if the API
 *    server confirms that the Service should have answered.
 *
 * 3. OBSERVATION_FAILURES counted losses in a row are a fault.
 *
 * A DNS Service that has no ready endpoint for SERVICE_CHECK_UNREADY_MS is a fault, too, even if a
 * policy denies the query.
 */

#include "core/outcome/observation.h"
#include "model/health/status.h"
#include "model/health/worked.h"

#define SERVICE_CHECK_UNREADY_MS 20000 /* long enough for two retries of the probe */

/* The caller sets `id`, `worked`, `has_stray_query` and `stray_service`. */
struct service_check {
	enum service_id id;
	const struct worked *worked;
	/* A pod's query to another name server got no answer (core/outcome/service_suspect.h). */
	bool has_stray_query;
	struct ip stray_service;
	struct probed_service service; /* the Service as the API server last returned it */
	struct observation last;
	bool is_lost; /* the last probe has failed, and is not known to be inconclusive */
	struct outcome outcome;
	bool has_worked;
	/* The node's next DNS query is a reverse lookup. This flips after each failure, because a
	 * cluster may answer only one kind of query. */
	bool is_reverse;
	unsigned n_lost;
	/* The time since which the DNS Service has had no ready endpoint; 0 = it has one. */
	uint64_t unready_ms;
	bool stays_unready;
};

/* Returns which probe of a round belongs to this check. */
enum round_probe_id service_check_probe_id(const struct service_check *c);
/* Returns the node's next probe. It is not sent if the Service is not known. */
struct round_probe service_check_probe(const struct service_check *c);
/* Makes the outcome unknown, and forgets all failures. `reason` must be a string literal. */
void service_check_pause(struct service_check *c, const char *reason);
/* Records the result of a probe, and returns whether the caller must look up the Service. */
bool service_check_take_reply(struct service_check *c, const struct observation *o, bool has_proxy,
			      uint64_t now_ms);
/* Records the API server's answer about the Service, and counts or discards a lost probe. */
void service_check_take_lookup(struct service_check *c, const struct probed_service *service,
			       uint64_t now_ms);
/* Returns whether a probe was lost, or the Service has no ready endpoint. */
bool service_check_is_failing(const struct service_check *c);
/* Returns the delay before the next lookup of a Service that was not found. */
uint64_t service_check_lookup_delay_ms(const struct service_check *c);
/* Fills in the check's outcome, and adds its conditions. Call it for the checks in the order of
 * their ids. */
void service_check_status(const struct service_check *c, struct status *s);

#endif
