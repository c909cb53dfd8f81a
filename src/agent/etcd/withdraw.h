/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_WITHDRAW_H
#define AGENT_ETCD_WITHDRAW_H
/* Deletes a lease in etcd, if it is still this node's. It reads the key, and deletes it only if it
 * has not changed since.
 *
 * The etcd lease is not revoked, because that would also delete other keys that somebody attached
 * to it. It expires by itself. */

#include "agent/source.h"

/* See source_ops. */
int etcd_withdraw(const struct source_withdrawal *w, struct err *err);

#endif
