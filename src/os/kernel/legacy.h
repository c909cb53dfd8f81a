/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_LEGACY_H
#define OS_KERNEL_LEGACY_H
/* The tables of iptables-legacy, which nf_tables does not show: flannel's chains in them, and what
 * their chains do with packets.
 *
 * The tables are read, never written. Reading a table that does not exist would create it, so
 * /proc/net/ip_tables_names is read first.
 */

#include "model/fw_walk.h"
#include "os/kernel/ops.h"

/* Calls `fn` with an OBJECT_FW_CHAIN (FW_OWNER_LEGACY) for each of flannel's chains, and for
 * FORWARD in table filter. `proc` is "/proc". What cannot be read is left out. */
void legacy_dump(const char *proc, os_object_fn *fn, void *arg);

/* Is there this chain? */
bool legacy_find_chain(const char *proc, bool v6, const char *table, const char *chain);

/* Does the table have a chain of this name? `entries` is the `entrytable` of struct ipt_get_entries
 * or ip6t_get_entries. Damaged entries do no harm. */
bool legacy_has_chain(const void *entries, size_t size_bytes, bool v6, const char *chain);

/* A base chain: the offsets of its first entry and of its policy. */
struct legacy_span {
	uint32_t first, policy;
};

/* Does this chain drop packets that no rule accepts? Fills `drops` and `policy_drop`, and in `ours`
 * all accepts before that which depend only on addresses, whoever made them. Jumps are not
 * followed. ret->family is an input. False if the entries are damaged: `ret` is unchanged then. */
bool legacy_read_forward(const void *entries, size_t size_bytes, struct legacy_span span,
			 struct fw_chain *ret);

/* Adds the rules that exempt the pods of this network from masquerading (model/fw_exempt.h). */
void legacy_exemptions(const char *proc, const struct cidr *pods, struct fw_exemptions *found);

/* What happens to a packet in one base chain. */
struct legacy_fate {
	const char *table, *chain;
	bool drops;	    /* that is certain */
	bool unknown;	    /* as in struct fw_walk */
	const char *by;	    /* the chain whose rule drops it; "" = the default policy */
	uint64_t rule;	    /* its number there, from 1 */
	uint64_t n_packets; /* that the rule or the policy has dropped so far */
	const char *owner;  /* "UFW", "firewalld"; NULL = none of these */
};

typedef void legacy_fate_fn(void *arg, const struct legacy_fate *fate);

/* Follows a packet through the tables that have a chain at its hook, as nft_read_fates() does. A
 * table that cannot be read is an error. */
int legacy_fates(const char *proc, const struct fw_packet *packet, legacy_fate_fn *fn, void *arg,
		 struct err *err);

#endif
