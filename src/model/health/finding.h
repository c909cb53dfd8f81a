/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_FINDING_H
#define MODEL_HEALTH_FINDING_H
/* What `loden doctor` has found out about a node. */

#include "model/faults/fault.h"
#include "model/ip.h"

extern const char *const finding_severity_names[SEVERITY__COUNT];

/* Texts of several lines end each line with "\n". */
struct finding {
	const char *id;
	enum fault fault;
	enum severity severity;
	const char *cause;  /* one sentence, without its full stop */
	const char *proof;  /* lines: what was read, and where */
	const char *effect; /* one sentence, without its full stop */
	const char *remedy; /* lines: commands, and comments that begin with # */
	/* Whether a program may run the remedy. NULL = no; "" = yes, because it harms nothing else;
	 * any other text = only if the user allows it with this word. */
	const char *fix;
	const char *after; /* id of the finding that causes this one; NULL = it is a cause */
	/* If the finding is a condition of the agent (model/health/condition.h): the condition's id
	 * and its peer. Otherwise `condition` is NULL. */
	const char *condition;
	struct ip peer;
	bool hint; /* a SEVERITY_RISK that is often intended: it does not change the exit code */
	bool is_dropping; /* a mistake in a policy that is proven by a denied packet */
	bool needs_trace; /* its remedy is a packet trace on both nodes */
};

/* A check that could not be made. */
struct unchecked {
	const char *id;
	const char *missing; /* names of facts, and why they could not be read */
};

struct findings {
	struct finding *v; /* the worst first; each cause is followed by what it causes */
	size_t n;
	struct unchecked *unchecked;
	size_t n_unchecked, n_fine;
	size_t n_left_out; /* findings beyond a limit */
};

#endif
