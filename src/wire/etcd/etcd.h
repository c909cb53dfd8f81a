/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_ETCD_ETCD_H
#define WIRE_ETCD_ETCD_H
/* Messages of etcd's v3 API: encodes requests, decodes responses.
 *
 * It covers only the messages and fields that Loden needs. Field numbers are those of etcd's
 * rpc.proto and kv.proto, the same in versions 3.0 to 3.6. All reads are ranges. All writes are
 * transactions, because a write without a condition could overwrite another client's value. A range
 * comes in pages that name the same revision, so that they belong to one snapshot.
 *
 * A response is decoded field by field as it arrives (pb_stream_next()). pb_apply() stores scalars,
 * by the response's table. The caller decodes the repeated fields (ETCD_RANGE_KVS,
 * ETCD_WATCH_EVENTS) one by one. Field 1 of each response is the header. */

#include "wire/pb.h"

#define ETCD_METHOD_RANGE	 "/etcdserverpb.KV/Range"
#define ETCD_METHOD_TXN		 "/etcdserverpb.KV/Txn"
#define ETCD_METHOD_WATCH	 "/etcdserverpb.Watch/Watch"
#define ETCD_METHOD_LEASE_GRANT	 "/etcdserverpb.Lease/LeaseGrant"
#define ETCD_METHOD_LEASE_REVOKE "/etcdserverpb.Lease/LeaseRevoke"
#define ETCD_METHOD_LEASE_RENEW	 "/etcdserverpb.Lease/LeaseKeepAlive"
#define ETCD_METHOD_AUTHENTICATE "/etcdserverpb.Auth/Authenticate"

struct etcd_header {
	uint64_t cluster_id;
	int64_t revision; /* the current revision of the whole store */
};

/* An etcd key and its value. Both point into the decoded message. */
struct etcd_kv {
	struct pb_bytes key, value;
	int64_t create_revision, mod_revision;
	int64_t lease; /* the etcd lease ID; 0 = the key never expires (a reserved subnet) */
};

/* ---- requests: each function writes one complete message ---- */

/* The keys from `key` (inclusive) to `end` (exclusive). If `end` is empty, only `key` itself. */
struct etcd_range {
	struct pb_bytes key, end;
	int64_t limit;	  /* the maximum number of keys to return; 0 = no limit */
	int64_t revision; /* 0 = the latest */
};

enum etcd_compare_target {
	ETCD_COMPARE_VERSION = 0, /* a key that does not exist has version 0 */
	ETCD_COMPARE_MOD_REVISION = 2,
};

/* A condition of a transaction. It is true if the version or mod_revision (`target`) of `key`
 * equals `value`. */
struct etcd_compare {
	enum etcd_compare_target target;
	const char *key;
	int64_t value;
};

struct etcd_write {
	const char *key;
	const char *value; /* NULL = delete the key */
	int64_t lease;
};

/* An etcd transaction. If all comparisons are true, etcd does all writes. Otherwise it does
 * none. */
struct etcd_txn {
	struct etcd_compare compares[2];
	size_t n_compares;
	struct etcd_write writes[2];
	size_t n_writes;
};

void etcd_encode_range(const struct etcd_range *r, struct pb_out *ret);
void etcd_encode_txn(const struct etcd_txn *t, struct pb_out *ret);
/* Requests events from `start_revision` on, and progress notifications. Ignores r->limit and
 * r->revision. */
void etcd_encode_watch(const struct etcd_range *r, int64_t start_revision, struct pb_out *ret);
void etcd_encode_lease_grant(int64_t ttl_s, struct pb_out *ret);
/* Encodes a LEASE_REVOKE or LEASE_RENEW request. Both have the lease's id in field 1. */
void etcd_encode_lease_id(int64_t lease, struct pb_out *ret);

void etcd_encode_authenticate(const char *name, const char *password, struct pb_out *ret);

/* ---- responses ---- */

#define ETCD_RANGE_KVS 2

struct etcd_range_reply {
	struct etcd_header header;
	int64_t more;  /* there are more keys than the limit */
	int64_t count; /* number of keys in the range, regardless of the limit */
};

struct etcd_txn_reply {
	struct etcd_header header;
	int64_t succeeded; /* the keys were written; header.revision is their mod_revision */
};

/* The response to LEASE_GRANT or LEASE_RENEW. Renewing a nonexistent lease gives ttl_s 0. */
struct etcd_lease_reply {
	struct etcd_header header;
	int64_t id;
	int64_t ttl_s;
};

/* A simple token has about 20 characters, a JSON web token several hundred. */
#define ETCD_TOKEN_SIZE 4096

struct etcd_auth_reply {
	char token[ETCD_TOKEN_SIZE]; /* a token that fills the array is truncated and unusable */
};

#define ETCD_WATCH_EVENTS 11

struct etcd_watch_reply {
	struct etcd_header header;
	int64_t created;
	int64_t canceled;
	int64_t compact_revision; /* set with `canceled` if older revisions were compacted */
	char cancel_reason[100];  /* etcd's text, not escaped for display */
};

extern const struct pb_want etcd_range_wants[];
extern const struct pb_want etcd_txn_wants[];
extern const struct pb_want etcd_lease_wants[];
extern const struct pb_want etcd_auth_wants[];
extern const struct pb_want etcd_watch_wants[];

/* Decodes one key-value pair of a range response (field ETCD_RANGE_KVS). Returns 0 or -EBADMSG.
 * After an error, ret->key is still set if the key precedes the invalid field. */
int etcd_decode_kv(struct pb_bytes in, struct etcd_kv *ret);

struct etcd_event {
	int64_t deleted;   /* 1 = the key was deleted; 0 = the key was written */
	struct etcd_kv kv; /* a deletion sets only `key` and `mod_revision` */
};

/* Decodes one event of a watch response (field ETCD_WATCH_EVENTS). Returns the same as
 * etcd_decode_kv(). */
int etcd_decode_event(struct pb_bytes in, struct etcd_event *ret);

#endif
