/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_LEGACY_H
#define OS_KERNEL_LEGACY_H
/* The tables of iptables-legacy, which nf_tables does not show: flannel's chains in them, and what
 * their chains do with packets.
 *
 * The tables are read, never written. Reading a table that does not exist would create it, so
 * /proc/net/ip_tables_names is read first.
 */

#include "base/arena.h"
#include "model/firewall/fw_verdict.h"
#include "os/kernel/ops.h"

/* Calls `fn` with an OBJECT_FW_CHAIN (FW_OWNER_LEGACY) for each of flannel's chains, and for
 * FORWARD in table filter. `proc` is "/proc"; `networks` is as in struct fw_walk. Unreadable tables
 * are skipped. Returns a bit for each of fw_enforcers whose chain is in table filter. */
unsigned legacy_dump(const char *proc, const struct cidr *networks, os_object_fn *fn, void *arg);

/* Returns whether any iptables-legacy table exists. */
bool legacy_is_used(const char *proc);
/* Returns whether this chain exists. It does not find base chains. */
bool legacy_find_chain(const char *proc, bool v6, const char *table, const char *chain);

/* A base chain: the offsets of its first entry and of its policy. */
struct legacy_span {
	uint32_t first, policy;
};

/* Adds the rules that exempt the pods of this network from masquerading
 * (model/firewall/fw_exempt.h). */
void legacy_exemptions(const char *proc, const struct cidr *pods, struct fw_exemptions *found);

/* ---- for os/nft/fw_eval.h ---- */

#define LEGACY_HOOKS 5				     /* NF_INET_NUMHOOKS */
extern const char *const legacy_hooks[LEGACY_HOOKS]; /* "PREROUTING" "INPUT" … */

/* A table as the kernel has written it. The kernel has checked all of its offsets. */
struct legacy_table {
	bool v6;
	const uint8_t *entries;
	size_t size_bytes;
	unsigned hooks; /* a bit for each hook that has a chain */
	struct legacy_span bases[LEGACY_HOOKS];
};

/* Reads a table into `a`. Returns 1, 0 if there is no such table, or -errno. */
int legacy_read(const char *proc, bool v6, const char *table, struct arena *a,
		struct legacy_table *ret);
/* Returns the name of the next chain that is no base chain, or NULL. Start with *at = 0. */
const char *legacy_next_chain(const struct legacy_table *t, size_t *at);
/* Returns the firewall that manages the table: "UFW", "firewalld", or else "iptables-legacy". */
const char *legacy_owner(const struct legacy_table *t);
/* Reads the policy and its counter for a hook. Returns false if the table has no chain there. */
bool legacy_policy(const struct legacy_table *t, unsigned hook, bool *ret_drops,
		   uint64_t *ret_n_packets);
/* Returns the list of a chain's rules. They point to the string `chain`, which must stay valid. */
const struct fw_verdict_rule *legacy_rules(const struct legacy_table *t, const char *chain,
					   struct arena *a);
void legacy_run(const struct legacy_table *t, const struct fw_verdict_rule *rule,
		struct fw_packet *p, struct fw_act *ret);
/* Returns the name of the rule's target; "" = a verdict or a jump. */
const char *legacy_target(const struct legacy_table *t, const struct fw_verdict_rule *rule);
/* Returns whether the rule has any condition. A comment match does not count. */
bool legacy_is_selective(const struct legacy_table *t, const struct fw_verdict_rule *rule);
/* Returns how many packets have matched the rule so far. */
uint64_t legacy_packets(const struct legacy_table *t, const struct fw_verdict_rule *rule);

#endif
