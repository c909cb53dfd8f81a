/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_FLOW_ROWS_H
#define VIEW_FLOW_ROWS_H
/* Rows of connections as tables, as JSON, and as tags (diag/model/tags.h). */

#include <jansson.h>

#include "base/arena.h"
#include "base/buffer.h"
#include "model/flows/flow_row.h"

/* Returns the verdict for a row of current connections. It uses the row's members `policies`,
 * `ended` and `audited`. */
enum flow_row_verdict flow_rows_verdict(const struct flow_row *row, bool is_denied,
					bool is_enforced);

/* Compares two rows for sorting. Verdicts are compared by name, which puts denying verdicts
 * first. */
int flow_rows_order(const struct flow_row *a, const struct flow_row *b);

void flow_rows_print(const struct flow_row *rows, size_t n, struct buffer *out);
/* Prints a table of flow history rows, with their ages. */
void flow_rows_print_recorded(const struct flow_row *rows, size_t n, uint32_t now_s,
			      bool with_policies, struct buffer *out);

/* These three functions encode a row for `loden flows`, for the merged output of several nodes, and
 * for the flow history. Other programs rely on the JSON members. */
json_t *flow_rows_json(const struct flow_row *row);
json_t *flow_rows_json_merged(const struct flow_row *row);
json_t *flow_rows_json_recorded(const struct flow_row *row);
/* Reads what flow_rows_json() has written. The strings are borrowed from `o`. */
struct flow_row flow_rows_from_json(const json_t *o, bool is_enforced);

/* Writes the tag @flow, and for connections on the fast path the tag @fast. */
void flow_rows_tag(const struct flow_row *row, struct buffer *out);
/* Parses the text after the tag @flow. Splits `value` in place, so the result points into
 * `value`. */
struct flow_row flow_rows_from_tag(char *value);

#endif
