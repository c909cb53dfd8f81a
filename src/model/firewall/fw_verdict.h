/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FIREWALL_FW_VERDICT_H
#define MODEL_FIREWALL_FW_VERDICT_H
/* Computes what a base chain does with a packet: it drops it, it lets it pass, or one rule makes
 * the result unknown.
 *
 * The rules are evaluated in the kernel's order. There are two kinds of uncertainty:
 * - A field of the packet is "open", that is unspecified, such as the port. The packet then stands
 *   for many packets, and counts as passing if one of them passes.
 * - A rule cannot be read, or depends on more than the packet: an ipset, a limit, a queue, or a
 *   mark that such a rule has set. Both cases, match and no match, are followed. The verdict is
 *   known if it is the same in both. */

#include "model/firewall/fw_walk.h"

/* If a ruleset exceeds one of the next two limits, the verdict is unknown. */
#define LIMIT_FW_VERDICT_DEPTH 32 /* nested jumps; nf_tables allows 16 */
#define LIMIT_FW_VERDICT_RULES 200000
/* With more source ports than this, a rule is tried with an evenly spaced sample. */
#define LIMIT_FW_VERDICT_PORTS 256

#define FW_VERDICT_WORD_SIZE   56 /* bytes; enough for "DNAT:" and an address */
/* The destination port for tests of the network itself. It is the discard port (RFC 863), which
 * rules are not expected to name. */
#define FW_VERDICT_PLAIN_PORT  9
/* The source port assumed for the first packet of a connection. It is in the ephemeral range. */
#define FW_VERDICT_SOURCE_PORT 40000

/* The state that a rule can attach to a packet, and that later rules can read. */
enum fw_note {
	FW_NOTE_MARK,
	FW_NOTE_CT_MARK,
	FW_NOTE_UNTRACKED, /* 1 or 0 */
	FW_NOTE__COUNT,
};

struct fw_bits {
	uint32_t value, unknown;
};

/* The header fields that a permit of the fast path can record. Each is a bit. */
enum fw_field {
	FW_FIELD_FLOW = 1, /* addresses, protocol, destination port, and not being a fragment */
	FW_FIELD_SOURCE_PORT = 2,
	FW_FIELD_MACS = 4,
	FW_FIELD_DSCP = 8,
	FW_FIELD_TTL = 16,
	FW_FIELD_TCP_STATE = 32, /* the flags SYN, ACK, FIN and RST */
};

/* A packet, with the addresses that the filter chains see. */
struct fw_packet {
	enum fw_hook hook; /* input, forward or output */
	/* The packet is not the first of its connection, so its source port and direction are
	 * unspecified. */
	bool later;
	bool answer; /* with `later`: the packet is the first reply from the port `port` */
	bool steady; /* with `later`: the packet is TCP data without SYN, FIN or RST */
	bool v6;
	bool before_conntrack; /* the chain runs before conntrack, so the state is "invalid" */
	bool no_service;       /* the packet is addressed to a pod or a node, not to a Service */
	bool to_node;	 /* the packet was sent to a node address, and is forwarded after DNAT */
	bool after_dnat; /* conntrack has noted a DNAT, as for a Service or a host port */
	bool nat;	 /* evaluate whether a DNAT redirects the packet */
	struct ip saddr, daddr; /* unset = unspecified */
	/* Prefix lengths of the addresses. The bits after a prefix are unspecified. 0 = the whole
	 * address is known. */
	uint8_t saddr_len, daddr_len;
	char iif[LINK_NAME_SIZE], oif[LINK_NAME_SIZE]; /* "" = none */
	/* The packet's bridge ports; "" = the bridge's chains are not evaluated for it. */
	char in_port[LINK_NAME_SIZE], out_port[LINK_NAME_SIZE];
	uint32_t iif_index, oif_index;
	uint16_t iif_type, oif_type; /* ARPHRD_…; 0 = not known */
	uint8_t protocol;	     /* IPPROTO_UDP, _TCP, _IPIP, or ICMP for a ping */
	uint16_t port;		     /* the destination port; 0 = unspecified */
	/* The packet's possible source ports. If the range is empty, the source port depends on
	 * `later`. */
	struct link_ports source_ports;
	struct fw_bits notes[FW_NOTE__COUNT];
	/* For fw_verdict_watcher(): the fields that all packets of one permit share. A rule that
	 * reads or changes another field must see every packet. */
	enum fw_field recorded;
};

/* Returns the packet's source or destination port; 0 = unspecified. */
uint16_t fw_packet_port(const struct fw_packet *p, bool source);
/* Returns the packet's TCP flags, or its ICMP type; -1 = unspecified. */
int fw_packet_kind(const struct fw_packet *p);
/* Copies the packet's source or destination address to `ret` in header format, and returns its
 * length in bytes. `ret_known` gets a 1 for each bit that is known. */
size_t fw_packet_address(const struct fw_packet *p, bool source, uint8_t ret[16],
			 uint8_t ret_known[16]);
/* Returns whether the packet's source or destination is an address of this node. */
bool fw_packet_is_local(const struct fw_packet *p, bool source);

/* A packet to evaluate. `group` names the facts that report the packet's verdicts. */
struct fw_question {
	const char *group;
	struct fw_packet packet;
};

/* Whether a rule's conditions match the packet. Of several conditions, the lowest value counts. */
enum fw_meets {
	FW_MEETS_NO,
	FW_MEETS_MAYBE,	 /* the match depends on an unspecified field of the packet */
	FW_MEETS_UNREAD, /* the match depends on a condition that cannot be read */
	FW_MEETS_YES,
};

/* What one rule does with the packet. */
struct fw_act {
	enum fw_meets meets;
	enum fw_effect effect;
	bool any_verdict; /* `effect` is unknown, for example because a program decides */
	char unread[FW_VERDICT_WORD_SIZE]; /* one word for the rule's unreadable part; "" = none */
	char chain[FW_WALK_NAME_SIZE];	   /* the target chain of a jump or goto */
	bool any_chain;			   /* a map may lead to any chain of the table */
	/* The rule's expression that must see every packet, such as "limit"; "" = none. */
	char watches[32];
};

/* Adds the result of one condition to `act`. For FW_MEETS_UNREAD, `what` names the condition. */
void fw_act_condition(struct fw_act *act, enum fw_meets meets, const char *what);
/* Records that the rule must see every packet, because of `what`. */
void fw_act_watch(struct fw_act *act, const char *what);
/* Records that the rule hands the packet to `what`, such as a queue, so the verdict is unknown. */
void fw_act_hand_over(struct fw_act *act, const char *what);
/* Calls fw_act_hand_over() for a DNAT to this address; unset = the address is unknown. */
void fw_act_translate(struct fw_act *act, const struct ip *to);

struct fw_verdict_rule {
	const struct fw_verdict_rule *next;
	const char *chain;
	uint64_t handle;   /* in iptables-legacy, the rule's number, counted from 1 */
	const void *bytes; /* the rule in the kernel's encoding */
	size_t n;
	uint32_t line; /* the rule's position in its chain, from 1, as in iptables --line-numbers */
};

/* The rules of one table. */
struct fw_ruleset {
	/* Gets the first rule of a chain, or of the whole table if `name` is ""; NULL = there are
	 * no rules. Returns false if the chain cannot be read. */
	bool (*chain)(void *arg, const char *name, const struct fw_verdict_rule **ret);
	/* Evaluates a rule, and changes the packet's notes as the rule does if it matches. */
	void (*run)(void *arg, const struct fw_verdict_rule *rule, struct fw_packet *p,
		    struct fw_act *ret);
	void *arg;
};

enum fw_result {
	FW_PASSES,
	FW_NOT_KNOWN,
	FW_DROPS,
};

struct fw_verdict {
	enum fw_result result;
	/* The rule that drops, or that makes the result unknown. NULL = the chain's policy drops,
	 * or the base chain cannot be read. */
	const struct fw_verdict_rule *rule;
	char unread[FW_VERDICT_WORD_SIZE];    /* copied from fw_act.unread */
	const struct fw_verdict_rule *all[8]; /* the first unreadable rules that could decide */
	size_t n_all;
	char zone[100]; /* the firewalld zone that the packet has entered; "" = none */
};

/* Returns the address to which the verdict's rule translates the packet; unset = none is known. */
struct ip fw_verdict_dnat_target(const struct fw_verdict *v);

/* Returns the base chain's verdict. Afterwards the packet has the notes that the chain has set. */
struct fw_verdict fw_verdict(const struct fw_ruleset *rules, const char *base, bool policy_drop,
			     struct fw_packet *p);

/* Checks whether any of these packets can reach a rule that must see every packet. If so, the
 * result is FW_DROPS with that rule, and `unread` has the rule's `watches`. A rule that matches
 * only some of the source_ports counts, too. FW_NOT_KNOWN means that a chain cannot be read. */
struct fw_verdict fw_verdict_watcher(const struct fw_ruleset *rules, const char *base,
				     const struct fw_packet *p);

#endif
