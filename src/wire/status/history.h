/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_STATUS_HISTORY_H
#define WIRE_STATUS_HISTORY_H
/* The history of a node as JSON, for programs. Members are only ever added. */

#include "model/health/history.h"

/* Returns the JSON text, which the caller frees. */
char *history_json(const struct history *h);

#endif
