/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_PEER_ROWS_H
#define VIEW_PEER_ROWS_H
/* These functions read `answer`, one node's output of `loden nodes --json`
 * (wire/status/nodes.h). */

#include <jansson.h>

#include "base/buffer.h"
#include "view/node_records.h"

/* Returns whether the node reaches none of the peers that it probes. */
bool peer_rows_is_isolated(const json_t *answer);
/* Prints the node's notes, and a table of its peers. */
void peer_rows_print(const json_t *answer, const char *node, const struct node_records *names,
		     bool has_ages, struct buffer *out);

#endif
