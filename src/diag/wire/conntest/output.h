/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_CONNTEST_OUTPUT_H
#define DIAG_WIRE_CONNTEST_OUTPUT_H

#include "base/text.h"
#include "diag/model/conntest.h"

/* Writes the manifests of `kubectl loden test`. If `in` has no owner yet, writes the namespace and
 * the owner: a Job that starts no pod and only waits for its deadline. Otherwise writes the test's
 * objects, which Kubernetes deletes together with the Job. */
void conntest_output_manifests(const struct conntest_input *in, const struct conntest *test,
			       struct text *t);
/* Writes the NetworkPolicy that allows all traffic of the test's client and server pods. */
void conntest_output_open_policy(const struct conntest_input *in, struct text *t);
/* Returns the test's result as JSON text, which the caller frees. */
char *conntest_output_json(const struct conntest *test);

#endif
