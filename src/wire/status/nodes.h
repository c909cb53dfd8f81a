/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_STATUS_NODES_H
#define WIRE_STATUS_NODES_H

#include "model/reach.h"

/* Returns the connectivity to other nodes as JSON; release it with free(3). `now_ms` is as in
 * reach_format(). `note` holds the lines to show above the table of peers. JSON members may be
 * added, but never renamed. */
char *nodes_json(const struct reach_peer *peers, size_t n, uint64_t now_ms, const char *note);

#endif
