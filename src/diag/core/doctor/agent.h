/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_AGENT_H
#define DIAG_CORE_DOCTOR_AGENT_H
/* Turns the conditions of the agent (model/health/condition.h) into findings, with their severity,
 * text and fix. */

#include "diag/core/doctor/check.h"
#include "model/health/condition.h"

/* Reads the agent's conditions from the facts. If the agent has not answered, it records a missing
 * fact and returns false. */
bool agent_read_conditions(struct ask *a, struct conditions *ret);
/* Makes the finding for a condition, with its texts in `arena`. Returns false if doctor's own
 * checks cover the condition more exactly. */
bool agent_finding(const struct condition *c, struct ask *a, struct arena *arena,
		   struct finding *ret);

#endif
