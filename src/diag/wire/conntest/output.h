/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_CONNTEST_OUTPUT_H
#define DIAG_WIRE_CONNTEST_OUTPUT_H

#include "base/text.h"
#include "diag/model/conntest.h"

/* Writes the test's manifests. If `in` has no owner yet, these are the namespace, and a Job that
 * starts nothing and only waits for its deadline. Otherwise they are the test's objects, which
 * Kubernetes deletes with that Job. */
void conntest_output_manifests(const struct conntest_input *in, const struct conntest *test,
			       struct text *t);
/* Writes the NetworkPolicy that allows all traffic of the clients and servers. */
void conntest_output_open_policy(const struct conntest_input *in, struct text *t);
/* Returns the result as JSON text, which the caller frees. */
char *conntest_output_json(const struct conntest *test);

#endif
