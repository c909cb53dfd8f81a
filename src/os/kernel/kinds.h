/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_KINDS_H
#define OS_KERNEL_KINDS_H
/* The functions that dump and change each kind of object. kinds.c has a table of them. */

#include "os/kernel/impl.h"

struct kernel_dump {
	struct os *os;
	const struct os_dump *what;
	enum object_kind kind;
	bool flannel_firewall; /* the dump has found a firewall table or chain of flannel */
	unsigned enforcers;
};

/* Passes an object of d->kind to the dump's callback. */
void kinds_feed(struct kernel_dump *d, const void *value);

struct kernel_apply {
	struct os *os;
	const struct plan *plan;
	struct arena *arena;
	struct op_failure *failures;
	size_t n_failures, room;
};

/* Records that the op at index `op` of the plan has failed, unless the op deletes an object that is
 * already gone. If `words` is NULL or "", the message is strerror(-code). */
void kinds_fail(struct kernel_apply *run, size_t op, int code, const char *words);

typedef int kinds_dump_fn(struct kernel_dump *d, struct err *err);
/* Applies the op with index `first`, and possibly following ops before the index `end`. Returns how
 * many ops it has handled, including failed ones, or -errno if the kernel does not answer. */
typedef int kinds_apply_fn(struct kernel_apply *run, size_t first, size_t end, struct err *err);

kinds_dump_fn kinds_link_dump, kinds_port_dump, kinds_rt_dump, kinds_sysctl_dump,
	kinds_envfile_dump, kinds_firewall_dump, kinds_wg_peer_dump, kinds_liveness_route_dump;
kinds_apply_fn kinds_link_apply, kinds_port_apply, kinds_rt_apply, kinds_sysctl_apply,
	kinds_envfile_apply, kinds_firewall_apply, kinds_wg_peer_apply, kinds_liveness_route_apply;

/* These two functions read and set link.wireguard, which rtnetlink's messages do not contain. `old`
 * is NULL for a new interface. */
int kinds_wg_link_read(struct os *os, struct link *l, struct err *err);
int kinds_wg_link_set(struct os *os, const struct link *l, const struct link *old,
		      struct nl_ack *ret_ack);

#endif
