/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_LIST_H
#define AGENT_ETCD_LIST_H
/* Lists all keys of a range at one revision, in pages.
 *
 * The first page fixes the revision, and the following pages request the same revision. Each key is
 * passed on as it arrives. Only the last key is kept, because the next page begins after it. */

#include "agent/etcd/client.h"

struct etcd_list;

/* Strings are borrowed until the list ends. */
struct etcd_list_conf {
	/* The range of keys: from ≤ key < to. If `to` is NULL, only the key `from` is read. */
	const char *from, *to;
	int64_t revision; /* the revision to read; 0 = the newest */
	/* Called for each key. `broken` means that the entry is longer than LIMIT_ETCD_KV_BYTES, or
	 * is not protobuf. `kv` then has what could be read. */
	void (*kv)(void *arg, const struct etcd_kv *kv, bool broken);
	/* Called once, unless the list is cancelled; the list is freed then. With GRPC_OK, `header`
	 * has the revision. GRPC_OUT_OF_RANGE means that etcd has compacted the revision meanwhile,
	 * so the caller must start a new list. */
	void (*done)(void *arg, const struct etcd_header *header, enum grpc_code code,
		     const char *problem);
	void *arg;
};

/* Starts a list. The client must be up. Never returns NULL, and never calls `done` before it
 * returns. */
struct etcd_list *etcd_list_start(struct etcd_client *c, const struct etcd_list_conf *conf);
/* Returns the response header, borrowed. It is valid from the first call of `kv`. */
const struct etcd_header *etcd_list_header(const struct etcd_list *l);
/* Cancels a list, which may be NULL. Do not call it from `kv`. */
void etcd_list_cancel(struct etcd_list *l);

#endif
