/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_STATUS_METRICS_H
#define WIRE_STATUS_METRICS_H
/* Writes the agent's status for Prometheus, in its text format, version 0.0.4 (prometheus.io/docs,
 * "Exposition formats").
 *
 * Each metric is a row of metrics_table. All numbers come from struct status; this module counts
 * nothing. The number of different labels is limited, and names of processes are escaped.
 */

#include "base/text.h"
#include "model/health/status.h"

#define METRICS_TYPE "text/plain; version=0.0.4; charset=utf-8"
#define METRICS_MAX  20480 /* bytes; enough for the metrics of any status */

struct metrics_row {
	const char *name;
	const char *type;   /* "gauge", "counter" */
	const char *labels; /* the label names for the man page, as "kind,actor"; NULL = none */
	const char *help;   /* the HELP text, without a final full stop */
	void (*add)(struct text *t, const char *name, const struct status *s);
};

extern const struct metrics_row metrics_table[];
extern const size_t metrics_table_n;

/* Writes all metrics. A metric whose value is not known has no sample. */
void metrics_format(const struct status *s, struct text *t);

#endif
