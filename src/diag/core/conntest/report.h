/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_CONNTEST_REPORT_H
#define DIAG_CORE_CONNTEST_REPORT_H

#include "base/arena.h"
#include "base/text.h"
#include "diag/model/conntest.h"

/* Writes the test's report: first a row for each kind of check, and then each cause or reason once,
 * with the affected checks. */
void conntest_report(const struct conntest *test, struct arena *a, struct text *t);

#endif
