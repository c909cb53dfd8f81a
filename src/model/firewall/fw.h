/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FIREWALL_FW_H
#define MODEL_FIREWALL_FW_H
/* Foreign chains that can drop our packets, and our accept rules in them. model/firewall/nft.h has
 * our own tables.
 *
 * Rules have only what iptables can express, too: addresses, interfaces, mark, conntrack state,
 * counter, comment. iptables shows a rule with a set of interfaces as one without a condition, so
 * after `iptables-save | iptables-restore` such a rule would accept everything.
 */

#include "base/text.h"
#include "model/ip.h"
#include "model/link.h"

#define FW_NAME_SIZE	32
#define FW_COMMENT_SIZE 48
#define FW_RULES_MAX	24 /* the most rules that Loden has in one foreign chain */
#define FW_NO_MASQ_MAX	32 /* the most networks in --no-masq */

enum fw_family {
	FW_IP,
	FW_IP6,
	FW_INET,
	FW_BRIDGE,
	FW_NETDEV,
	FW__COUNT,
};

extern const char *const fw_family_names[FW__COUNT]; /* the names in nft's syntax */

/* What a rule does with a matching packet. */
enum fw_effect {
	FW_EFFECT_NONE, /* the rule counts, logs, marks or queues, or is not understood */
	FW_EFFECT_ACCEPT,
	FW_EFFECT_DROP, /* drop or reject */
	FW_EFFECT_RETURN,
	FW_EFFECT_JUMP,
	FW_EFFECT_GOTO,
	FW_EFFECT__COUNT,
};

extern const char *const fw_effect_names[FW_EFFECT__COUNT];

/* A firewall rule. A packet must match all its conditions. An unset condition matches
 * everything. */
struct fw_rule {
	struct cidr saddr, daddr;
	bool saddr_not, daddr_not;
	char iif[LINK_NAME_SIZE], oif[LINK_NAME_SIZE];
	/* Matches if (packet mark & mark_mask) == mark; mask 0 = any mark. */
	uint32_t mark, mark_mask;
	/* Matches the conntrack states ESTABLISHED, RELATED and DNAT. */
	bool established_or_dnat;
	bool counter;
	/* The rule accepts all packets from or to the pod network, as flannel's rules do. So it
	 * belongs at the end of the chain. */
	bool at_end;
	uint64_t n_packets; /* only in rules read from the kernel; not compared */
	/* The rule was read from the kernel, and has expressions that Loden never writes. */
	bool opaque;
	enum fw_effect verdict;
	char comment[FW_COMMENT_SIZE];
};

/* Returns whether both rules are equal, apart from n_packets. An opaque rule equals no rule. */
bool fw_rule_eq(const struct fw_rule *a, const struct fw_rule *b);
/* Writes the rule in nft's syntax, without counter and comment:
 * "saddr 10.244.0.0/16 daddr != 224.0.0.0/4 accept". */
void fw_rule_format(const struct fw_rule *r, struct text *t);

enum fw_hook {
	FW_HOOK_FORWARD,
	FW_HOOK_POSTROUTING,
	FW_HOOK_INPUT,
	FW_HOOK_OUTPUT,
	FW_HOOK_PREROUTING,
	FW_HOOK_OTHER, /* only in chains read from the kernel */
	FW_HOOK__COUNT,
};

/* The owner of a foreign chain, which decides what Loden may do with the chain. */
enum fw_owner {
	FW_OWNER_IPTABLES, /* iptables-nft's `ip[6] filter FORWARD`: we may add accept rules */
	FW_OWNER_NATIVE,   /* any other chain; Loden only reports it in the status */
	FW_OWNER_FLANNEL,  /* a chain that flannel made with iptables-nft, and the jumps to it */
	FW_OWNER_LEGACY, /* FORWARD or a flannel chain in iptables-legacy; Loden only reports it */
	FW_OWNER__COUNT,
};

/* How packets of the overlay come to this node, through the uplink. */
struct fw_arrival {
	uint8_t protocol;   /* the outer IP protocol; 0 = there is no overlay, or not yet */
	uint16_t port[2];   /* the overlay's UDP port for IPv4 and for IPv6; 0 = none */
	struct ip local[2]; /* this node's addresses, IPv4 and IPv6; unset = none */
	struct ip peer[2];  /* the addresses of any one other node; unset = there is none */
	char iif[LINK_NAME_SIZE];
	bool moves;	       /* pod traffic is about to move to another backend's interfaces */
	bool ptp;	       /* the node has ptp pods, whose packets do not pass the bridge */
	bool direct;	       /* pod traffic between nodes may use the uplink unencapsulated */
	uint16_t next_port[2]; /* the UDP ports of a pending configuration; 0 = unchanged */
};

bool fw_arrival_eq(const struct fw_arrival *a, const struct fw_arrival *b);

/* A foreign chain. Key: family, table, chain.
 *
 * Most are base chains at hook forward, which see the pods' packets, or at hook input (have only),
 * which see the overlay's packets. Of flannel's own chains, which are no base chains, only the
 * names are known.
 *
 * In `want` there is one for each family, with FW_OWNER_IPTABLES: it has the accept rules for
 * pod paths, and after these the rules with `at_end`. fw_chain_takes() says which of them the
 * kernel's chain needs. */
struct fw_chain {
	enum fw_family family;
	char table[FW_NAME_SIZE], chain[FW_NAME_SIZE];
	enum fw_hook hook;
	enum fw_owner owner;
	bool ufw;	     /* UFW has chains in the table */
	bool table_owned;    /* the table has the flag `owner`: no other process can change it */
	char owner_name[16]; /* the name of the process that owns the table; "" = unknown */
	int32_t priority;
	bool policy_drop;
	bool drops;		/* the chain drops packets by its policy, or by a blanket drop */
	bool has_blanket_drop;	/* a rule, not the chain's policy, drops them */
	bool drops_before_ours; /* the blanket drop comes before a rule that must precede it */
	bool overrides_drop;	/* one of our rules with `at_end` comes before a drop rule */
	/* The chain certainly drops new overlay packets, or pod traffic between nodes. */
	bool surely_drops;
	char zone[FW_NAME_SIZE]; /* the firewalld zone that drops the overlay; "" = none */
	/* The chain certainly drops pod traffic from other nodes, or to the outside. */
	bool drops_unprobed;
	/* What the chain would certainly drop after a pending change. closed_devs has a bit for
	 * each enum dev whose pod traffic the chain drops, and is set only with fw_arrival.moves.
	 * closes_next_port means that the chain drops fw_arrival.next_port, but not the current
	 * port. */
	uint16_t closed_devs;
	bool closes_next_port;
	uint16_t n_before; /* the number of foreign rules before Loden's first rule */
	uint8_t n_ours;	   /* the number of accept rules with Loden's comment */
	bool ours_extra;   /* the chain has more of Loden's rules than fit into ours[] */
	struct fw_rule ours[FW_RULES_MAX];
};

/* Returns whether both chains are equal. It ignores surely_drops, zone, drops_unprobed, closed_devs
 * and closes_next_port. */
bool fw_chain_eq(const struct fw_chain *a, const struct fw_chain *b);
/* Returns whether a chain needs this accept rule of ours. The rules for pod paths go before a
 * blanket drop (model/firewall/fw_walk.h). The rules with `at_end` overcome only the policy. */
bool fw_chain_takes(const struct fw_rule *ours, bool has_blanket_drop, bool policy_drop);
/* Returns whether the foreign chain `have` has the rules of `want` that it needs, in order and in
 * their places. Other rules between ours do not matter, and never cause a rule to be moved. */
bool fw_chain_satisfied(const struct fw_chain *want, const struct fw_chain *have);

/* A chain that flannel creates with iptables. flannel adds it to a standard table, with a jump from
 * a base chain. In nftables mode, flannel instead has its own table for each IP family
 * (docs/design/flannel.md). */
struct fw_flannel_chain {
	const char *table, *chain;
	const char *base; /* the base chain that jumps to `chain`, in the same table */
	const char *comment;
	bool masquerades; /* false = the chain accepts forwarded packets instead */
};

#define FW_FLANNEL_CHAINS 2
extern const struct fw_flannel_chain fw_flannel_chains[FW_FLANNEL_CHAINS];

/* Returns flannel's chain with these names; NULL = there is none. */
const struct fw_flannel_chain *fw_flannel_chain(const char *table, const char *chain);
bool fw_is_flannel_table(enum fw_family family, const char *name);

/* Another program that enforces NetworkPolicies, and the table and chain names that identify it. A
 * set of enforcers is a bit mask, with the bit 1 << i for fw_enforcers[i]. */
struct fw_enforcer {
	const char *name;
	const char *table; /* the name prefix of the program's own nf_tables tables */
	const char *chain; /* the program's chain in iptables' filter table; NULL = none */
};

#define FW_ENFORCERS 3
extern const struct fw_enforcer fw_enforcers[FW_ENFORCERS];

/* Returns the set of enforcers that this nf_tables chain indicates. */
unsigned fw_enforcers_of(const char *table, const char *chain, bool base);

/* Returns whether an nft command can contain this table or chain name. nft joins its arguments and
 * parses them as a script, which cannot quote such names. So nft accepts fewer names than the
 * kernel. */
bool fw_name_is_plain(const char *name);
/* Like fw_name_is_plain(), for a name in struct fw_chain. Also returns false if the name may have
 * been truncated. */
bool fw_name_is_whole(const char *name);

#endif
