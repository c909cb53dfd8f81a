/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/etcd/send.h"

#include "base/log.h"

/* The buffer size for a transaction, in bytes. A transaction contains at most two keys, each twice,
 * and one value. */
#define TXN_SIZE 3000

struct etcd_request *etcd_send_txn(struct etcd_client *c, const struct etcd_txn *txn,
				   struct etcd_txn_reply *reply, etcd_done_fn *done, void *arg)
{
	uint8_t buf[TXN_SIZE];
	struct pb_out body = PB_OUT(buf);

	etcd_encode_txn(txn, &body);
	return etcd_client_send(c, &(struct etcd_request_conf){
					   .method = ETCD_METHOD_TXN,
					   .body = &body,
					   .wants = etcd_txn_wants,
					   .reply = reply,
					   .reply_size = sizeof(*reply),
					   .done = done,
					   .arg = arg,
				   });
}

struct etcd_request *etcd_send_grant(struct etcd_client *c, int64_t ttl_s,
				     struct etcd_lease_reply *reply, etcd_done_fn *done, void *arg)
{
	uint8_t buf[16];
	struct pb_out body = PB_OUT(buf);

	etcd_encode_lease_grant(ttl_s, &body);
	return etcd_client_send(c, &(struct etcd_request_conf){
					   .method = ETCD_METHOD_LEASE_GRANT,
					   .body = &body,
					   .wants = etcd_lease_wants,
					   .reply = reply,
					   .reply_size = sizeof(*reply),
					   .done = done,
					   .arg = arg,
				   });
}

struct etcd_request *etcd_send_renewal(struct etcd_client *c, int64_t lease_id,
				       struct etcd_lease_reply *reply, etcd_done_fn *done,
				       void *arg)
{
	uint8_t buf[16];
	struct pb_out body = PB_OUT(buf);

	etcd_encode_lease_id(lease_id, &body);
	return etcd_client_send(c, &(struct etcd_request_conf){
					   .method = ETCD_METHOD_LEASE_RENEW,
					   .body = &body,
					   .wants = etcd_lease_wants,
					   .reply = reply,
					   .reply_size = sizeof(*reply),
					   .stream = true,
					   .done = done,
					   .arg = arg,
				   });
}

static void on_revoked(void *arg _unused_, enum grpc_code code, const char *problem)
{
	if (code != GRPC_OK && code != GRPC_NOT_FOUND)
		log_debug("own.not_revoked", "problem=\"%s\"", problem);
}

void etcd_send_revoke(struct etcd_client *c, int64_t lease_id)
{
	static const struct pb_want nothing[] = {PB_WANT_END};
	uint8_t buf[16];
	struct pb_out body = PB_OUT(buf);

	if (lease_id == 0 || !etcd_client_is_up(c))
		return;
	etcd_encode_lease_id(lease_id, &body);
	etcd_client_send(c, &(struct etcd_request_conf){
				    .method = ETCD_METHOD_LEASE_REVOKE,
				    .body = &body,
				    .wants = nothing,
				    .done = on_revoked,
			    });
}
