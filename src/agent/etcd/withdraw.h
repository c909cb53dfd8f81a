/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_WITHDRAW_H
#define AGENT_ETCD_WITHDRAW_H
/* Deletes a lease in etcd, if the lease still belongs to this node. The key is read first, and is
 * deleted only if it has not changed since.
 *
 * The etcd lease is not revoked, because that would also delete other keys that somebody attached
 * to it. The etcd lease expires by itself. */

#include "agent/source.h"

/* Implements source_ops.withdraw (agent/source.h) for etcd. */
int etcd_withdraw(const struct source_withdrawal *w, struct err *err);

#endif
