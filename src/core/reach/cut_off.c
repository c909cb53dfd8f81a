/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/cut_off.h"

/* A node can be there twice: once for each family. */
static bool contains(const uint64_t *ids, size_t n, uint64_t id)
{
	size_t i = 0;

	while (i < n && ids[i] != id)
		i++;
	return i < n;
}

size_t cut_off_witnesses(const struct reach_peer *peers, size_t n, uint64_t ret[REACH_PEERS])
{
	size_t n_silent = 0;

	for (size_t i = 0; i < n; i++) {
		if (peers[i].state == REACH_ANSWERS || peers[i].state == REACH_SMALL)
			return 0;
		/* Only Loden sends requests. */
		if (peers[i].state == REACH_SILENT && peers[i].heard_ms &&
		    !contains(ret, n_silent, peers[i].id))
			ret[n_silent++] = peers[i].id;
	}
	return n_silent < CUT_OFF_NODES ? 0 : n_silent;
}
