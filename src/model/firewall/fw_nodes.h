/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FIREWALL_FW_NODES_H
#define MODEL_FIREWALL_FW_NODES_H
/* The addresses of the other nodes, for firewall rules that cannot use a set. */

#include "base/text.h"
#include "model/lease.h"

#define FW_NODES_MAX 12

struct fw_nodes {
	struct cidr networks[FW_NODES_MAX]; /* sorted, and without overlaps */
	size_t n;
};

/* Returns at most `most` networks that contain the public addresses of all peers. They have the
 * longest prefix length with which that is possible, so a few peers are listed one by one. */
struct fw_nodes fw_nodes_of(const struct peer *peers, size_t n, bool v6, size_t most);
/* Appends the networks to a list with commas. */
void fw_nodes_format(const struct fw_nodes *nodes, struct text *t);

#endif
