/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_SEND_H
#define AGENT_ETCD_SEND_H
/* Sends the requests that write keys: transactions, and requests for the etcd leases that keys are
 * attached to.
 *
 * etcd deletes a key when its etcd lease ends. Each function returns a request as
 * etcd_client_send() does, and fills `reply` before it calls `done` with GRPC_OK.
 */

#include "agent/etcd/client.h"

typedef void etcd_done_fn(void *arg, enum grpc_code code, const char *problem);

struct etcd_request *etcd_send_txn(struct etcd_client *c, const struct etcd_txn *txn,
				   struct etcd_txn_reply *reply, etcd_done_fn *done, void *arg);
struct etcd_request *etcd_send_grant(struct etcd_client *c, int64_t ttl_s,
				     struct etcd_lease_reply *reply, etcd_done_fn *done, void *arg);
struct etcd_request *etcd_send_renewal(struct etcd_client *c, int64_t lease_id,
				       struct etcd_lease_reply *reply, etcd_done_fn *done,
				       void *arg);
/* Revokes an etcd lease, without waiting for the answer. If that fails, the lease expires by
 * itself. Does nothing for lease 0, or without a connection. */
void etcd_send_revoke(struct etcd_client *c, int64_t lease_id);

#endif
