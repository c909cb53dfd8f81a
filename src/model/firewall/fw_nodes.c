/* SPDX-License-Identifier: Apache-2.0 */
#include "model/firewall/fw_nodes.h"

#include <stdlib.h>

/* Adds the network unless it is listed. Returns false if the list is full. */
static bool add(struct fw_nodes *nodes, const struct cidr *network, size_t most)
{
	for (size_t i = 0; i < nodes->n; i++) {
		if (cidr_eq(&nodes->networks[i], network))
			return true;
	}
	if (nodes->n == most)
		return false;
	nodes->networks[nodes->n++] = *network;
	return true;
}

static bool list(const struct peer *peers, size_t n, bool v6, unsigned len, size_t most,
		 struct fw_nodes *nodes)
{
	nodes->n = 0;
	for (const struct peer *p = peers; p < peers + n; p++) {
		const struct cidr address = {p->lease.half[v6].public_ip, (uint8_t)len};
		const struct cidr network = cidr_masked(&address);

		if (p->state[v6] == PEER_OK && cidr_is_set(&network) && !add(nodes, &network, most))
			return false;
	}
	return true;
}

static int by_address(const void *a, const void *b)
{
	return cidr_cmp(a, b);
}

struct fw_nodes fw_nodes_of(const struct peer *peers, size_t n, bool v6, size_t most)
{
	struct fw_nodes nodes;
	unsigned len = v6 ? 128 : 32;

	while (!list(peers, n, v6, len, most, &nodes) && len > 1)
		len--;
	qsort(nodes.networks, nodes.n, sizeof(*nodes.networks), by_address);
	return nodes;
}

void fw_nodes_format(const struct fw_nodes *nodes, struct text *t)
{
	char buf[CIDR_STRLEN];

	for (size_t i = 0; i < nodes->n; i++)
		text_add(t, "%s%s", t->len ? "," : "", cidr_format(&nodes->networks[i], buf));
}
