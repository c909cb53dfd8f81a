/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FW_WALK_H
#define MODEL_FW_WALK_H
/* Finds the first blanket drop of a foreign base chain.
 *
 * Some rules drop on purpose: they name a pod, a mark, a connection state or a set. They are
 * policies, and none of our rules may stand in front of them. A blanket drop drops everything that
 * nobody mentioned. It is not about our network, so our accept rules belong in front of it.
 *
 * The walk follows a packet between two pods that no condition matches, through the rules without a
 * condition and the chains that they jump to. A drop in the base chain may also have a condition on
 * interfaces, or on addresses that include all of the cluster's network. Rules that are not
 * understood are passed over. If the packet is dropped, the rule of the base chain that did it, or
 * that jumped there, is the first blanket drop. At the end of the chain its default policy decides.
 *
 * model/fw_fate.h follows one given packet instead.
 *
 * How to use it: begin, feed the rules of the base chain, then the rules of each chain that
 * fw_walk_next() returns, until it returns NULL. Each chain is read once, so loops do no harm.
 */

#include "model/fw.h"

#define FW_WALK_NAME_SIZE    256 /* NFT_NAME_MAXLEN */
/* Chains, and jumps without a condition. More of them are ignored: to miss a blanket drop is better
 * than to put an accept rule in front of a policy. */
#define LIMIT_FW_WALK_CHAINS 128
#define LIMIT_FW_WALK_JUMPS  512

/* What a rule does with a matching packet. */
enum fw_effect {
	FW_EFFECT_NONE, /* it counts, logs, marks or queues, or is not understood */
	FW_EFFECT_ACCEPT,
	FW_EFFECT_DROP, /* also reject */
	FW_EFFECT_RETURN,
	FW_EFFECT_JUMP,
	FW_EFFECT_GOTO,
	FW_EFFECT__COUNT,
};

extern const char *const fw_effect_names[FW_EFFECT__COUNT];

/* Which packets a rule matches. */
enum fw_scope {
	FW_SCOPE_ALL,
	FW_SCOPE_PLACE, /* by interface, and by the addresses in its struct fw_rule */
	FW_SCOPE_SOME,	/* by other conditions, too */
	FW_SCOPE__COUNT,
};

extern const char *const fw_scope_names[FW_SCOPE__COUNT];

struct fw_step {
	enum fw_effect effect;
	enum fw_scope scope;
	bool exact;    /* the only conditions are those in struct fw_rule, UDP, and `port` */
	uint16_t port; /* of the destination; 0 = any */
	char chain[FW_WALK_NAME_SIZE]; /* where jump and goto lead */
};

/* A rule to feed. */
struct fw_walk_rule {
	const struct fw_rule *rule; /* its addresses and interfaces are read */
	const struct fw_step *step;
	uint64_t handle;
	bool ours; /* it has our comment; only read in the base chain */
};

/* What happens to the packet in a chain. */
enum fw_end {
	FW_END_PASSES, /* it returns, or reaches the default policy */
	FW_END_ACCEPTED,
	FW_END_DROPPED,
};

/* The rule that decides about the packet. */
struct fw_walk_point {
	uint64_t handle; /* 0 = the chain's end */
	uint16_t n_ours; /* our accept rules in front of it */
};

struct fw_walk {
	/* The result, after fw_walk_next() has returned NULL: see struct fw_chain. */
	bool drops, drops_before_ours;
	uint16_t n_before;
	uint64_t drop_handle; /* of the first blanket drop; 0 = none, or the default policy */

	/* Private. */
	struct cidr networks[2];
	bool policy_drop;
	uint16_t n_ours;
	size_t n_chains, reading, n_jumps;

	struct {
		uint8_t to;
		struct fw_walk_point at;
	} jumps[LIMIT_FW_WALK_JUMPS];

	/* The first is the base chain. */
	struct {
		bool ended, judged;
		enum fw_end fate; /* after the jumps; once judged, of the whole chain */
		struct fw_walk_point end;
		size_t first_jump, n_jumps;
		char name[FW_WALK_NAME_SIZE];
	} chains[LIMIT_FW_WALK_CHAINS];
};

/* `networks`: the cluster's; unset = none of that family. */
void fw_walk_begin(struct fw_walk *w, bool policy_drop, const struct cidr networks[2]);
/* The next rule of the present chain. */
void fw_walk_rule(struct fw_walk *w, const struct fw_walk_rule *rule);
/* The present chain is complete. Returns the name of the next one to read, or NULL = the walk
 * is complete. */
const char *fw_walk_next(struct fw_walk *w);

#endif
