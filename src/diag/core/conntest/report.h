/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_CONNTEST_REPORT_H
#define DIAG_CORE_CONNTEST_REPORT_H

#include "base/arena.h"
#include "base/text.h"
#include "diag/model/conntest.h"

/* Writes a row for each kind of check. Then it writes each cause or reason once, with the checks
 * that it affects. */
void conntest_report(const struct conntest *test, struct arena *a, struct text *t);

#endif
