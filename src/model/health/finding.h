/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_FINDING_H
#define MODEL_HEALTH_FINDING_H
/* What `loden doctor` has found out about a node. */

#include "model/faults/fault.h"
#include "model/ip.h"

extern const char *const finding_severity_names[SEVERITY__COUNT];

/* One problem that doctor has found. In fields with several lines, each line ends with "\n". */
struct finding {
	const char *id;
	enum fault fault;
	enum severity severity;
	const char *cause;  /* one sentence, without its full stop */
	const char *proof;  /* the evidence, as lines: what doctor read, and where */
	const char *effect; /* one sentence, without its full stop */
	const char *remedy; /* lines: commands, and comments that begin with # */
	/* Whether a program may run the commands in `remedy`. NULL = never. "" = yes, because the
	 * commands harm no other program. Any other text is a word with which the user must allow
	 * them. */
	const char *fix;
	/* The id of the finding that causes this one; NULL = this is a root cause. */
	const char *after;
	/* If the finding is a condition of the agent (model/health/condition.h): the condition's id
	 * and its peer. Otherwise `condition` is NULL. */
	const char *condition;
	struct ip peer;
	bool hint; /* the finding is a risk that is often intended, so the exit code ignores it */
	bool is_dropping; /* the finding is a policy mistake, and a denied packet proves it */
	bool needs_trace; /* the finding's fix is to trace packets on both nodes */
};

/* A check that could not be made. */
struct unchecked {
	const char *id;
	const char *missing; /* names of facts, and why they could not be read */
};

struct findings {
	struct finding *v; /* sorted worst first; each cause is followed by its symptoms */
	size_t n;
	struct unchecked *unchecked;
	size_t n_unchecked, n_fine;
	size_t n_left_out; /* the number of findings that were omitted because of a limit */
};

#endif
