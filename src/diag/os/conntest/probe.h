/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_CONNTEST_PROBE_H
#define DIAG_OS_CONNTEST_PROBE_H
/* Runs one check of `kubectl loden test`. kube-proxy, DNS and other nodes need a moment to learn of
 * new pods, so a probe is repeated until it succeeds, for `settle_ms` at most. The probe must then
 * succeed several times in a row. */

#include "base/text.h"
#include "diag/model/conntest.h"

/* Runs the check, and appends its "result" line (diag/wire/conntest/input.h). `space` is the pod's
 * Kubernetes namespace. */
void conntest_probe(const struct conntest_check *c, const char *space, unsigned settle_ms,
		    struct text *t);

#endif
