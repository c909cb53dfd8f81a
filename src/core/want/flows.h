/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_FLOWS_H
#define CORE_WANT_FLOWS_H
/* The tables that count connections for flow history (docs/design/flow-history.md).
 *
 * Their chains have the type nat, so only the first packet of a connection meets them. They change
 * and drop nothing. The agent only reads the sets, whose elements expire by themselves. */

#include "model/netpol/netpol.h"
#include "model/netstate.h"

/* A set element expires this long after its last connection. */
#define FLOWS_TIMEOUT_S	   60
#define FLOWS_ELEMENTS_MAX 8192 /* the capacity of each set */
/* How many elements one source address may add per second, after a burst (NFT_KEY_BURST_S). */
#define FLOWS_NEW_PER_S	   20
/* The chain that counts the connections for which no element could be added. */
#define FLOWS_CHAIN_MISSED "missed"

struct flows_conf {
	uint32_t retention_s; /* 0 = flow history is off */
	char table[FW_NAME_SIZE];
	struct cidr subnet[IPV__COUNT]; /* unset = the family has no table */
	struct cidr network[IPV__COUNT];
	bool pods_share_bridge; /* pods reach each other without the node's routing */
};

/* Returns the set whose key is source, destination, protocol and port. Each element has a
 * counter. */
struct nft_set flows_set(const struct flows_conf *conf, bool v6);
struct netpol_flow flows_of_element(const struct nft_set *set, const uint8_t *bytes);

/* Appends the tables, sets and chains to `ret`, unsorted. */
void flows_want(const struct flows_conf *conf, struct arena *a, struct netstate *ret);

#endif
