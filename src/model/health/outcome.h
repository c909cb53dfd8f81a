/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_OUTCOME_H
#define MODEL_HEALTH_OUTCOME_H
/* What users expect of a node's network, as the agent has observed it
 * (docs/reference/conditions.md).
 *
 * An observer marks its outcome as ok, or says why it is unknown. Only a fault makes it failing
 * (fault_status.fails), so no outcome can fail under a healthy status. */

#include "model/ip.h"

enum outcome_id {
	OUTCOME_POD_TO_POD,
	OUTCOME_SERVICES,
	OUTCOME_DNS,
	OUTCOME_NEW_PODS,
	OUTCOME_UNIQUE_ADDRESSES,
	OUTCOME_OUTSIDE,
	OUTCOME__COUNT,
};

#define OUTCOME_BIT(id) (1u << (id))

enum outcome_state {
	OUTCOME_UNKNOWN,
	OUTCOME_OK,
	OUTCOME_FAILING,
	OUTCOME_STATE__COUNT,
};

/* Who has sent the probes of an outcome. */
enum outcome_observer {
	OUTCOME_BY_NOBODY, /* the outcome has no such probes, or none was sent */
	OUTCOME_BY_NODE,   /* the agent, in the node's network namespace */
	OUTCOME_BY_CANARY,
	OUTCOME_OBSERVER__COUNT,
};

/* A probe that has failed, so that `why` can trace it. */
struct outcome_probe {
	struct ip from, to; /* `to` is unset if no probe has failed */
	uint16_t port;	    /* 0 = the probe was not the agent's, and nothing may be sent to `to` */
	const char *name;   /* the name in a UDP DNS query; NULL = the probe is a TCP connection */
};

struct outcome {
	enum outcome_state state;
	uint64_t observed_ms; /* 0 = never */
	const char *reason;   /* why the state is unknown; a string literal, or NULL */
	bool is_pending;      /* the state is unknown, but a probe will soon decide it */
	enum outcome_observer observer;
	struct outcome_probe probe;
};

/* Returns whether reports omit the outcome. Only `outside` is omitted: if it is turned off, has
 * never worked, or the agent is older than 0.7.0. The reason is that programs may require all
 * listed outcomes to be ok. */
static inline bool outcome_is_omitted(enum outcome_id id, const struct outcome *outcome)
{
	return id == OUTCOME_OUTSIDE && outcome->state == OUTCOME_UNKNOWN && !outcome->reason;
}

struct outcome_kind {
	const char *name; /* a public name, which must never change */
	const char *text;
};

extern const struct outcome_kind outcome_kinds[OUTCOME__COUNT];
extern const char *const outcome_state_names[OUTCOME_STATE__COUNT];
extern const char *const outcome_observer_names[OUTCOME_OBSERVER__COUNT]; /* NULL for nobody */

#endif
