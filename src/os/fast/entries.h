/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_FAST_ENTRIES_H
#define OS_FAST_ENTRIES_H
/* Reads and changes the conntrack entries of busy flows. `s` is a socket for NETLINK_NETFILTER. */

#include "model/fast/fast.h"
#include "os/kernel/nlsock.h"

/* Looks up a conntrack entry by the tuple of either direction. Returns -ENOENT if there is none. */
int entries_get(struct nlsock *s, const struct fast_tuple *t, struct fast_entry *ret);
int entries_adjust(struct nlsock *s, const struct fast_entry *e, struct fast_adjustment how);

typedef void entries_fn(void *arg, const struct fast_entry *e);
int entries_each(struct nlsock *s, entries_fn *fn, void *arg);

/* Returns net.netfilter.nf_conntrack_tcp_timeout_NAME, or `usual_s` if that cannot be read. */
uint32_t entries_timeout_s(const char *name, uint32_t usual_s);

#endif
