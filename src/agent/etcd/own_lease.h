/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_OWN_LEASE_H
#define AGENT_ETCD_OWN_LEASE_H
/* Acquires this node's lease in etcd, and keeps it.
 *
 * The caller passes in what to publish and what etcd contains. After each change, the module
 * determines the stage of the lease, and acts on it:
 *
 *	BUSY         a request is under way: its answer leads to the next stage
 *	OFF          no connection, nothing to publish, or the lease is left to another machine
 *	WAITING      after a failure, or until a subnet is free
 *	NONE         no lease: list all leases, choose a subnet, get an etcd lease, write the key
 *	LACKS_IPV6   the network got IPv6 after the lease was taken: the same, for both subnets
 *	OUTDATED     the key's value is not what should be published: write it again
 *	ENDING       the etcd lease ends soon: renew it
 *	HELD         nothing to do until then
 *
 * The lease is lost, and the stage is NONE again, when the key is deleted or taken over, or when
 * its etcd lease has ended.
 *
 * Each write is a transaction that requires the key to be as last seen: absent, or at the same
 * mod_revision. So no entry of another node is overwritten. Once pods use a subnet, the node takes
 * no other one.
 *
 * A renewal is a LeaseKeepAlive, which changes no key. flannel writes the key again, so each of N
 * nodes receives N renewals a day. A reservation (a key without an etcd lease) remains a
 * reservation.
 *
 * Another machine with the same address has the same lease: see etcd/rival.h.
 */

#include "agent/etcd/list.h"
#include "agent/source.h"
#include "model/health/condition.h"
#include "wire/etcd/keys.h"

/* All pointers are borrowed. */
struct own_lease_conf {
	const struct source_conf *source;
	struct etcd_client *client;
	/* The key range of all leases. Each lease key begins with `from`. */
	const char *from, *to;
	/* Receives EVENT_OWN. The event is borrowed, and its now_ms is not set. A problem is
	 * reported once for each change of its cause. */
	void (*report)(void *arg, const struct event *own);
	void *arg;
};

struct own_lease;

struct own_lease *own_lease_new(const struct own_lease_conf *conf);
/* Frees `o`. Call it before the etcd client is freed. */
void own_lease_free(struct own_lease *o);

/* Sets the configuration, which is copied. NULL = this etcd has no configuration. A lease that is
 * already held is then kept, but no new one is written. */
void own_lease_net(struct own_lease *o, const struct netconf *net);
/* Sets the claim that this node publishes. `c` is copied. May be called again. */
void own_lease_publish(struct own_lease *o, const struct claim *c);

/* Adds conditions for `loden status` if the lease is held but has a problem. */
void own_lease_conditions(const struct own_lease *o, struct conditions *ret);

/* Sets whether the module's view of etcd is current. Pass true when the source's watches run and
 * all keys seen so far were passed on. Pass false when the connection is lost. */
void own_lease_synced(struct own_lease *o, bool synced);
/* Call own_lease_saw() when a key of the range is listed or put, and own_lease_saw_gone() when one
 * is deleted. For a deletion, only key and mod_revision are set. */
void own_lease_saw(struct own_lease *o, const struct etcd_kv *kv);
void own_lease_saw_gone(struct own_lease *o, const struct etcd_kv *kv);
/* Call these before and after a complete list. If the list did not contain our key, the lease is
 * lost. */
void own_lease_list_begin(struct own_lease *o);
void own_lease_list_end(struct own_lease *o);
/* Returns whether the lease is held and the list contains it. Call it after the last key of the
 * list, before own_lease_list_end(). */
bool own_lease_is_listed(const struct own_lease *o);

#endif
