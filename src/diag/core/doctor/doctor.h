/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_DOCTOR_H
#define DIAG_CORE_DOCTOR_DOCTOR_H
/* Makes all checks on the facts about a node. */

#include "base/arena.h"
#include "diag/core/doctor/check.h"

/* `pre`: only the checks for a machine that is not in a cluster yet. The texts are in `a`. */
void doctor(const char *facts, bool pre, struct arena *a, struct findings *ret);

/* Returns the finding that says that the Service of the API server or of DNS does not answer, and
 * the address to trace. NULL = there is none with this fault, or another finding explains it. */
struct finding *doctor_find_symptom(const char *facts, const struct findings *found,
				    enum fault fault, struct ip *ret_to, uint16_t *ret_port);

#endif
