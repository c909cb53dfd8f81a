/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/etcd/etcd.h"

/* Field numbers of requests, named by message and field as in rpc.proto. */
enum {
	RANGE_REQUEST_KEY = 1,
	RANGE_REQUEST_RANGE_END = 2,
	RANGE_REQUEST_LIMIT = 3,
	RANGE_REQUEST_REVISION = 4,

	TXN_REQUEST_COMPARE = 1,
	TXN_REQUEST_SUCCESS = 2,

	COMPARE_TARGET = 2,
	COMPARE_KEY = 3,
	COMPARE_VERSION = 4,
	COMPARE_MOD_REVISION = 6,

	REQUEST_OP_REQUEST_PUT = 2,
	REQUEST_OP_REQUEST_DELETE_RANGE = 3,

	PUT_REQUEST_KEY = 1,
	PUT_REQUEST_VALUE = 2,
	PUT_REQUEST_LEASE = 3,

	DELETE_RANGE_REQUEST_KEY = 1,

	WATCH_REQUEST_CREATE_REQUEST = 1,

	WATCH_CREATE_REQUEST_KEY = 1,
	WATCH_CREATE_REQUEST_RANGE_END = 2,
	WATCH_CREATE_REQUEST_START_REVISION = 3,
	WATCH_CREATE_REQUEST_PROGRESS_NOTIFY = 4,

	LEASE_GRANT_REQUEST_TTL = 1,

	LEASE_REVOKE_REQUEST_ID = 1, /* also in LeaseKeepAliveRequest */

	AUTHENTICATE_REQUEST_NAME = 1,
	AUTHENTICATE_REQUEST_PASSWORD = 2,
};

/* Field numbers of responses, from rpc.proto and kv.proto. */
enum {
	RESPONSE_HEADER_CLUSTER_ID = 1,
	RESPONSE_HEADER_REVISION = 3,

	RANGE_RESPONSE_HEADER = 1,
	RANGE_RESPONSE_MORE = 3,
	RANGE_RESPONSE_COUNT = 4,

	TXN_RESPONSE_HEADER = 1,
	TXN_RESPONSE_SUCCEEDED = 2,

	WATCH_RESPONSE_HEADER = 1,
	WATCH_RESPONSE_CREATED = 3,
	WATCH_RESPONSE_CANCELED = 4,
	WATCH_RESPONSE_COMPACT_REVISION = 5,
	WATCH_RESPONSE_CANCEL_REASON = 6,

	/* LeaseKeepAliveResponse has the same field numbers as LeaseGrantResponse. */
	LEASE_GRANT_RESPONSE_HEADER = 1,
	LEASE_GRANT_RESPONSE_ID = 2,
	LEASE_GRANT_RESPONSE_TTL = 3,

	AUTHENTICATE_RESPONSE_TOKEN = 2,

	KEY_VALUE_KEY = 1,
	KEY_VALUE_CREATE_REVISION = 2,
	KEY_VALUE_MOD_REVISION = 3,
	KEY_VALUE_VALUE = 5,
	KEY_VALUE_LEASE = 6,

	EVENT_TYPE = 1,
	EVENT_KV = 2,
};

#define HEADER_WANTS(type)                                                \
	PB_WANT_INT(RESPONSE_HEADER_CLUSTER_ID, type, header.cluster_id), \
		PB_WANT_INT(RESPONSE_HEADER_REVISION, type, header.revision), PB_WANT_END

static const struct pb_want range_header[] = {HEADER_WANTS(struct etcd_range_reply)};
static const struct pb_want txn_header[] = {HEADER_WANTS(struct etcd_txn_reply)};
static const struct pb_want lease_header[] = {HEADER_WANTS(struct etcd_lease_reply)};
static const struct pb_want watch_header[] = {HEADER_WANTS(struct etcd_watch_reply)};

const struct pb_want etcd_range_wants[] = {
	PB_WANT_MESSAGE(RANGE_RESPONSE_HEADER, range_header),
	PB_WANT_INT(RANGE_RESPONSE_MORE, struct etcd_range_reply, more),
	PB_WANT_INT(RANGE_RESPONSE_COUNT, struct etcd_range_reply, count),
	PB_WANT_END,
};

const struct pb_want etcd_txn_wants[] = {
	PB_WANT_MESSAGE(TXN_RESPONSE_HEADER, txn_header),
	PB_WANT_INT(TXN_RESPONSE_SUCCEEDED, struct etcd_txn_reply, succeeded),
	PB_WANT_END,
};

const struct pb_want etcd_lease_wants[] = {
	PB_WANT_MESSAGE(LEASE_GRANT_RESPONSE_HEADER, lease_header),
	PB_WANT_INT(LEASE_GRANT_RESPONSE_ID, struct etcd_lease_reply, id),
	PB_WANT_INT(LEASE_GRANT_RESPONSE_TTL, struct etcd_lease_reply, ttl_s),
	PB_WANT_END,
};

const struct pb_want etcd_auth_wants[] = {
	PB_WANT_TEXT(AUTHENTICATE_RESPONSE_TOKEN, struct etcd_auth_reply, token),
	PB_WANT_END,
};

const struct pb_want etcd_watch_wants[] = {
	PB_WANT_MESSAGE(WATCH_RESPONSE_HEADER, watch_header),
	PB_WANT_INT(WATCH_RESPONSE_CREATED, struct etcd_watch_reply, created),
	PB_WANT_INT(WATCH_RESPONSE_CANCELED, struct etcd_watch_reply, canceled),
	PB_WANT_INT(WATCH_RESPONSE_COMPACT_REVISION, struct etcd_watch_reply, compact_revision),
	PB_WANT_TEXT(WATCH_RESPONSE_CANCEL_REASON, struct etcd_watch_reply, cancel_reason),
	PB_WANT_END,
};

static const struct pb_want kv_wants[] = {
	PB_WANT_BYTES(KEY_VALUE_KEY, struct etcd_kv, key),
	PB_WANT_INT(KEY_VALUE_CREATE_REVISION, struct etcd_kv, create_revision),
	PB_WANT_INT(KEY_VALUE_MOD_REVISION, struct etcd_kv, mod_revision),
	PB_WANT_BYTES(KEY_VALUE_VALUE, struct etcd_kv, value),
	PB_WANT_INT(KEY_VALUE_LEASE, struct etcd_kv, lease),
	PB_WANT_END,
};

static const struct pb_want event_kv_wants[] = {
	PB_WANT_BYTES(KEY_VALUE_KEY, struct etcd_event, kv.key),
	PB_WANT_INT(KEY_VALUE_CREATE_REVISION, struct etcd_event, kv.create_revision),
	PB_WANT_INT(KEY_VALUE_MOD_REVISION, struct etcd_event, kv.mod_revision),
	PB_WANT_BYTES(KEY_VALUE_VALUE, struct etcd_event, kv.value),
	PB_WANT_INT(KEY_VALUE_LEASE, struct etcd_event, kv.lease),
	PB_WANT_END,
};

static const struct pb_want event_wants[] = {
	PB_WANT_INT(EVENT_TYPE, struct etcd_event, deleted),
	PB_WANT_MESSAGE(EVENT_KV, event_kv_wants),
	PB_WANT_END,
};

int etcd_decode_kv(struct pb_bytes in, struct etcd_kv *ret)
{
	*ret = (struct etcd_kv){0};
	return pb_decode(kv_wants, in, ret);
}

int etcd_decode_event(struct pb_bytes in, struct etcd_event *ret)
{
	*ret = (struct etcd_event){0};
	return pb_decode(event_wants, in, ret);
}

void etcd_encode_range(const struct etcd_range *r, struct pb_out *ret)
{
	pb_put_bytes(ret, RANGE_REQUEST_KEY, r->key);
	if (r->end.n > 0)
		pb_put_bytes(ret, RANGE_REQUEST_RANGE_END, r->end);
	if (r->limit != 0)
		pb_put_int(ret, RANGE_REQUEST_LIMIT, r->limit);
	if (r->revision != 0)
		pb_put_int(ret, RANGE_REQUEST_REVISION, r->revision);
}

static void encode_compare(const struct etcd_compare *c, struct pb_out *ret)
{
	size_t begin = pb_begin(ret, TXN_REQUEST_COMPARE);

	/* Omit the field `result`, because its default, 0, means "equal". */
	if (c->target != 0)
		pb_put_int(ret, COMPARE_TARGET, c->target);
	pb_put_text(ret, COMPARE_KEY, c->key);
	switch (c->target) {
	case ETCD_COMPARE_VERSION:
		pb_put_int(ret, COMPARE_VERSION, c->value);
		break;
	case ETCD_COMPARE_MOD_REVISION:
		pb_put_int(ret, COMPARE_MOD_REVISION, c->value);
		break;
	}
	pb_end(ret, begin);
}

static void encode_write(const struct etcd_write *w, struct pb_out *ret)
{
	size_t op = pb_begin(ret, TXN_REQUEST_SUCCESS);
	size_t request;

	if (w->value) {
		request = pb_begin(ret, REQUEST_OP_REQUEST_PUT);
		pb_put_text(ret, PUT_REQUEST_KEY, w->key);
		pb_put_text(ret, PUT_REQUEST_VALUE, w->value);
		if (w->lease != 0)
			pb_put_int(ret, PUT_REQUEST_LEASE, w->lease);
	} else {
		request = pb_begin(ret, REQUEST_OP_REQUEST_DELETE_RANGE);
		pb_put_text(ret, DELETE_RANGE_REQUEST_KEY, w->key);
	}
	pb_end(ret, request);
	pb_end(ret, op);
}

void etcd_encode_txn(const struct etcd_txn *t, struct pb_out *ret)
{
	for (size_t i = 0; i < t->n_compares; i++)
		encode_compare(&t->compares[i], ret);
	for (size_t i = 0; i < t->n_writes; i++)
		encode_write(&t->writes[i], ret);
}

void etcd_encode_watch(const struct etcd_range *r, int64_t start_revision, struct pb_out *ret)
{
	size_t begin = pb_begin(ret, WATCH_REQUEST_CREATE_REQUEST);

	pb_put_bytes(ret, WATCH_CREATE_REQUEST_KEY, r->key);
	if (r->end.n > 0)
		pb_put_bytes(ret, WATCH_CREATE_REQUEST_RANGE_END, r->end);
	pb_put_int(ret, WATCH_CREATE_REQUEST_START_REVISION, start_revision);
	pb_put_int(ret, WATCH_CREATE_REQUEST_PROGRESS_NOTIFY, true);
	pb_end(ret, begin);
}

void etcd_encode_lease_grant(int64_t ttl_s, struct pb_out *ret)
{
	pb_put_int(ret, LEASE_GRANT_REQUEST_TTL, ttl_s);
}

void etcd_encode_lease_id(int64_t lease, struct pb_out *ret)
{
	pb_put_int(ret, LEASE_REVOKE_REQUEST_ID, lease);
}

void etcd_encode_authenticate(const char *name, const char *password, struct pb_out *ret)
{
	pb_put_text(ret, AUTHENTICATE_REQUEST_NAME, name);
	pb_put_text(ret, AUTHENTICATE_REQUEST_PASSWORD, password);
}
