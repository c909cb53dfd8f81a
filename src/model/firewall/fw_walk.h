/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FIREWALL_FW_WALK_H
#define MODEL_FIREWALL_FW_WALK_H
/* Finds the first blanket drop of a foreign base chain.
 *
 * Some rules drop on purpose: they name a pod, a mark, a connection state or a set. They are
 * policies, and none of our rules may come before them. A blanket drop drops everything that no
 * earlier rule accepts. It is not aimed at our network, so our accept rules belong before it.
 *
 * The walk follows a packet between two pods that no condition matches, through the rules without a
 * condition and the chains that they jump to. A drop in the base chain may also have a condition on
 * interfaces, or on addresses that include all of the cluster's network. Rules that are not
 * understood are skipped. If the packet is dropped, the rule of the base chain that did it, or that
 * jumped there, is the first blanket drop. At the end of the chain its default policy decides.
 *
 * In a chain to which Loden adds rules, a drop is a blanket drop only if it cuts a path between
 * pods that no earlier rule of the base chain accepts. Every other drop stays in force, as it does
 * with flannel, which appends its rules.
 *
 * model/firewall/fw_verdict.h follows one given packet instead.
 */

#include "model/firewall/fw.h"

#define FW_WALK_NAME_SIZE    256 /* NFT_NAME_MAXLEN */
/* The most chains and unconditional jumps that a walk follows. Further ones are ignored, because
 * missing a blanket drop is safer than putting an accept rule before a policy. */
#define LIMIT_FW_WALK_CHAINS 128
#define LIMIT_FW_WALK_JUMPS  512

/* Which packets a rule matches. */
enum fw_scope {
	FW_SCOPE_ALL,
	FW_SCOPE_PLACE, /* the rule matches only on interfaces and addresses */
	FW_SCOPE_SOME,	/* the rule has conditions other than interfaces and addresses */
};

struct fw_step {
	enum fw_effect effect;
	enum fw_scope scope;
	bool exact; /* the only conditions are those in struct fw_rule, UDP, and `port` */
	uint64_t handle;
	uint16_t port;		       /* the destination port; 0 = any */
	char chain[FW_WALK_NAME_SIZE]; /* the target chain of a jump or goto */
};

typedef void fw_rule_fn(void *arg, const struct fw_rule *rule, const struct fw_step *step);

/* A table of nf_tables or of iptables-legacy. */
struct fw_table {
	/* Calls `fn` for each rule of a chain, if there is such a chain. */
	void (*each)(void *arg, const char *chain, fw_rule_fn *fn, void *fn_arg);
	void *arg;
};

/* The most rules that one transaction deletes from a foreign chain. The next transaction deletes
 * the rest. */
#define LIMIT_FW_HANDLES 64

/* The positions of Loden's accept rules in a foreign chain, and where those rules belong. */
struct fw_place {
	size_t n_handles;
	uint64_t handles[LIMIT_FW_HANDLES]; /* Loden's accept rules, or jumps to a flannel chain */
	/* The handle of the first blanket drop; 0 = there is none, or only the chain's policy
	 * drops. */
	uint64_t before;
	bool policy_drop;
};

#define FW_WALK_LINKS 4 /* the bridge, the uplink, and an interface for each transport */

/* The interfaces that packets between pods pass. */
struct fw_walk_links {
	const char *local;		  /* the interface of local pods */
	const char *names[FW_WALK_LINKS]; /* `local`, and the interfaces to other nodes */
	size_t n;
};

struct fw_walk {
	struct fw_table table;
	const char *base;
	const struct cidr *networks; /* the pod network of each IP family; unset = none */
	/* The comment of our accept rules. With NULL, an accept rule counts as ours if it matches
	 * only on interfaces and addresses, and comes before any drop. */
	const char *comment;
	const struct fw_walk_links *links; /* NULL = Loden adds no rules to the chain */
};

/* Reads the chain's rules, and sets the fields of `c` that depend on them. `c` must have its policy
 * set, and no rules of ours yet. Each chain is read at most once. */
void fw_walk(const struct fw_walk *walk, struct fw_chain *c, struct fw_place *ret);
/* Finds the rules in the chain `base` that jump to the chain `to`. */
void fw_walk_jumps(const struct fw_table *table, const char *base, const char *to,
		   struct fw_place *ret);

#endif
