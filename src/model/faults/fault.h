/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FAULTS_FAULT_H
#define MODEL_FAULTS_FAULT_H
/* The catalogue of faults. Status, doctor and why each collect their own evidence, and name what
 * they find with an `enum fault`. The fault's row has everything that they must agree on.
 *
 *	FAULT(FORWARDING_OFF, "forwarding-off",
 *		.doctor = {"forwarding-off", SEVERITY_BROKEN},
 *		.why = {"forwarding-disabled", "forwarding", "IP forwarding is off on {here}"},
 *		.means = "IP forwarding is off",
 *		.fix = "sysctl -w net.ipv4.ip_forward=1",
 *		.explains = FAULTS(FAULT_PODS_CUT_OFF))
 *
 * Names and ids are public, and never change. Texts are templates (model/faults/template.h). */

#include "base/text.h"

enum fault {
	FAULT_NONE, /* no fault, or a fault that only another version knows */
#define SUBJECT(title)
#define FAULT(symbol, ...) FAULT_##symbol,
#include "model/faults/catalogue.def"
#undef FAULT
#undef SUBJECT
	FAULT__COUNT,
};

/* Sorted from the least to the most severe. */
enum severity {
	SEVERITY_RISK,	 /* pods work now, but an event such as a restart can cut them off */
	SEVERITY_FAULT,	 /* something does not work */
	SEVERITY_BROKEN, /* pods on this node are cut off */
	SEVERITY__COUNT,
};

/* The fault as a condition of the agent (model/health/condition.h). */
struct fault_status {
	const char *id;
	enum severity severity;
	bool unready;
	/* The condition is about the node's own setup or its probes. The status in JSON shows the
	 * worst such condition as "problem", and omits it from the "notes". */
	bool primary;
	bool in_doctor; /* doctor reports the condition under this id, not under a generic id */
	/* The OUTCOME_BIT()s of the outcomes that fail if the condition is SEVERITY_FAULT or
	 * worse. */
	uint8_t fails;
};

/* The fault as a finding of doctor. */
struct fault_doctor {
	const char *id;
	enum severity severity;
	const char *message; /* NULL = doctor prints fault_row.means */
};

/* The fault as `loden why` reports it for one hop of a path. */
struct fault_why {
	const char *id;
	const char *stage, *headline; /* NULL = the code that creates the hop supplies them */
};

struct fault_row {
	/* The fault's name, which is one of its ids. With the name SAME_FAULT, the row is no fault
	 * of its own: it adds an id from an earlier release to the fault `within`. */
	const char *name;
	/* The more general fault. A special case inherits the ids and texts that it does not
	 * set. */
	enum fault within;
	struct fault_status status;
	struct fault_doctor doctor;
	struct fault_why why;
	/* What is wrong, and what that does to pods or people, without a final full stop. */
	const char *means, *effect;
	/* The fix that all commands print. Each line is a shell command, or a comment that begins
	 * with #. The fix must keep the invariant in tests/quick/doctor/law.h. If `doctor --fix`
	 * may run the fix, no command may span lines. */
	const char *fix;
	/* A sentence that `explain` prints in place of `fix`, if the code that finds the fault
	 * composes the fix itself. */
	const char *advice;
	/* Example values for the placeholders, one NAME=VALUE per line. `loden explain` uses them,
	 * because it has no real node. */
	const char *example;
	/* The fault's symptoms. A symptom that occurs together with this fault is reported as a
	 * detail of this fault. */
	const enum fault *explains;
};

extern const struct fault_row fault_rows[FAULT__COUNT];

/* Each of these returns a member of the fault's row. If the row does not set the member, it comes
 * from a more general fault. If no row sets it, the result or the result's `id` is NULL. */
const char *fault_name(enum fault f);
const struct fault_status *fault_status(enum fault f);
const struct fault_doctor *fault_doctor(enum fault f);
const struct fault_why *fault_why(enum fault f);
const char *fault_means(enum fault f);
const char *fault_effect(enum fault f);
/* Returns the row that has the fault's fix or advice. */
const struct fault_row *fault_fix_row(enum fault f);

/* Returns whether `f` is the fault `general`, or a special case of it. */
bool fault_is(enum fault f, enum fault general);
/* Returns whether `symptom` follows from `cause`. That is so if the row of `cause` lists it, or if
 * it is a more general fault than `cause`. */
bool fault_explains(enum fault cause, enum fault symptom);
/* Returns whether other nodes cannot reach the pods of a node that has this fault. */
bool fault_isolates_node(enum fault f);

/* Writes "[NAME]" for a text output. If the command's id differs, "[ID]" follows. */
void fault_format_tag(enum fault f, const char *id, struct text *t);

/* Returns the fault of a condition that an agent has reported, or FAULT_NONE. `name` is NULL if
 * the agent is older than 0.7.0. */
enum fault fault_of_condition(const char *id, const char *name);

#endif
