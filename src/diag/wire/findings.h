/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_FINDINGS_H
#define DIAG_WIRE_FINDINGS_H
/* Writes findings as JSON, for other programs. New versions may add members, but never remove
 * any. */

#include "model/health/finding.h"

/* Returns the JSON text, which the caller frees. */
char *findings_json(const struct findings *f);

#endif
