/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_DOCTOR_H
#define DIAG_CORE_DOCTOR_DOCTOR_H
/* Runs all checks on the facts about a node. */

#include "base/arena.h"
#include "diag/core/doctor/check.h"

/* Runs the checks, and sorts their findings by cause. With `pre`, only the checks for a machine
 * that has not joined a cluster yet are run. The texts are allocated in `a`. */
void doctor(const char *facts, bool pre, struct arena *a, struct findings *ret);

/* Returns the finding for `fault`, and sets the address and port to trace. `fault` must mean that
 * the API server's Service or the DNS Service does not answer. Returns NULL if no finding has this
 * fault, or if another finding explains the fault. */
struct finding *doctor_find_symptom(const char *facts, const struct findings *found,
				    enum fault fault, struct ip *ret_to, uint16_t *ret_port);

#endif
