/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_FLOW_LINES_H
#define WIRE_FLOW_LINES_H
/* Flow history as lines of words, on disk and between pods. Version 1:
 *
 *	flows 1 FROM TO
 *	workload NAMESPACE KIND NAME LAST_POD app=web,tier=,
 *	flow END END PROTOCOL PORT|many VERDICT SIDE answered|silent COUNT FIRST LAST
 *	gap REASON FROM TO [RECORDED_SECONDS]
 *	end
 *
 * Times are Unix times. An END is w/ID, node/ADDRESS, pod/ADDRESS, ip/ADDRESS or many/-. Later
 * versions may add kinds of lines, and words at the end of a line. */

#include "base/arena.h"
#include "base/err.h"
#include "base/text.h"
#include "model/flows/flow_entry.h"

#define FLOW_LINE_SIZE (LIMIT_WORKLOAD_LABELS + 1100)

/* Formats one line of flow history, and appends it to `t` with a line feed. */
void flow_lines_format(const struct flow_line *line, struct text *t);
/* Parses one line. A workload's strings are allocated from `a`. Returns false if the line is
 * damaged or comes from a later version. */
bool flow_lines_parse(const char *text, struct arena *a, struct flow_line *ret);

/* Parses the value of FLOW_HISTORY_KEY, such as "7d", "12h" or "30m", into seconds; "off" is 0.
 * After -EINVAL the result is unchanged. */
int flow_lines_retention(const char *text, size_t n, uint32_t *ret_s, struct err *err);

#endif
