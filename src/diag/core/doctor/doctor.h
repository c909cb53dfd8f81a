/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_DOCTOR_H
#define DIAG_CORE_DOCTOR_DOCTOR_H
/* Runs all checks on the facts about a node. */

#include "base/arena.h"
#include "diag/core/doctor/check.h"

/* Runs the checks, and sorts their findings by cause. With `pre`, it runs only those for a machine
 * that has not joined a cluster yet. The texts are in `a`. */
void doctor(const char *facts, bool pre, struct arena *a, struct findings *ret);

/* Returns the finding with this fault, which is that the Service of the API server or of DNS does
 * not answer. Sets the address and port to trace. Returns NULL if there is no such finding, or if
 * another finding explains it. */
struct finding *doctor_find_symptom(const char *facts, const struct findings *found,
				    enum fault fault, struct ip *ret_to, uint16_t *ret_port);

#endif
