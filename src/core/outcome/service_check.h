/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_SERVICE_CHECK_H
#define CORE_OUTCOME_SERVICE_CHECK_H
/* Judges by probes whether pods reach Services, or whether cluster DNS answers.
 *
 * A lost probe counts only if the node has a service proxy, and the API server then confirms that
 * the Service should have answered. SERVICE_CHECK_LOSSES of them in a row are a fault, at most 30 +
 * 12 + 12 + 2 s after the outage began. A DNS Service that has no ready endpoint for as long is a
 * fault, too, also where no query can be sent. */

#include "core/outcome/node_pods.h"
#include "model/service.h"

#define SERVICE_CHECK_EVERY_MS	 30000
#define SERVICE_CHECK_RETRY_MS	 12000
#define SERVICE_CHECK_ABSENT_MS	 300000
#define SERVICE_CHECK_LOSSES	 3
#define SERVICE_CHECK_UNREADY_MS 20000 /* two retries */

/* The caller sets `id`, `run_dir`, `has_resolved_inside` and `has_stray_query`. */
struct service_check {
	enum service_id id;
	const char *run_dir;
	bool has_resolved_inside;      /* SERVICE_WORKED_INSIDE exists */
	bool has_stray_query;	       /* core/outcome/service_suspect.h */
	struct probed_service service; /* the last answer of the API server */
	enum service_reply reply;      /* to the last probe */
	struct outcome outcome;
	bool has_worked;
	bool is_reverse; /* changes with each loss: a cluster may answer only one kind of query */
	unsigned n_lost;
	uint64_t unready_ms; /* since when DNS has no ready endpoint; 0 = it has one */
	bool stays_unready;
};

/* Describes the next probe. `number` counts them. */
struct service_probe service_check_probe(const struct service_check *c, const struct cidr *subnet,
					 const struct node_pods *pods, uint32_t number);
/* Makes the outcome unknown, and forgets all failures. `reason` is a literal. */
void service_check_pause(struct service_check *c, const char *reason);
/* Records the result of a probe, and returns whether the caller must look up the Service. */
bool service_check_replied(struct service_check *c, enum service_reply reply, bool has_proxy,
			   uint64_t now_ms);
void service_check_found(struct service_check *c, const struct probed_service *service,
			 uint64_t now_ms);
/* Returns whether a probe was lost, or the Service has no ready endpoint. */
bool service_check_is_in_doubt(const struct service_check *c);
/* Returns when to look again for a Service that was absent or forbidden. */
uint64_t service_check_lookup_delay_ms(const struct service_check *c);
/* Fills in its outcome, and adds its condition. */
void service_check_status(const struct service_check *c, struct status *s);

#endif
