/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_HOSTPORT_TABLE_H
#define WIRE_NFT_HOSTPORT_TABLE_H
/* The fixed part of the tables for host ports: sets, chains and rules. Part of wire/nft/hostport.h,
 * which describes them.
 */

#include "wire/nft/batch.h"
#include "wire/nft/hostport.h"

#define FIELD_BYTES 4 /* the fields of a key begin at multiples of this */

/* The fields of a key, in this order. */
enum hostport_key {
	FIELD_AT = 1,
	FIELD_POD = 2,
	FIELD_PORT = 4, /* protocol and port */
};

struct hostport_fields {
	unsigned key; /* bits of enum hostport_key */
	bool map;     /* to the pod's address and port */
};

extern const struct hostport_fields nft_hostport_table_sets[HOSTPORT__COUNT];

/* Makes the table, or completes it. Its elements stay. */
void nft_hostport_table_put(struct nft_batch *t, const struct nft_hostport_change *c);

#endif
