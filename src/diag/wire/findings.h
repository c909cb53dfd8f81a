/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_FINDINGS_H
#define DIAG_WIRE_FINDINGS_H
/* Findings as JSON, for programs. Members are only ever added. */

#include "model/health/finding.h"

/* Returns the JSON text, which the caller frees. */
char *findings_json(const struct findings *f);

#endif
