/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FIREWALL_FW_FIX_H
#define MODEL_FIREWALL_FW_FIX_H
/* The commands that make a foreign firewall accept traffic. Status, doctor and why all take them
 * from here, and differ only in the information that they pass. docs/design/why.md has the rules.
 *
 * The functions append whole lines (model/health/remedy.h).
 *
 * A firewalld exception is made in the zone or policy that drops, before rich rules that reject.
 * For forwarding, the policy loden-pods accepts packets from the pod network, and opens no port of
 * the node. firewalld 2 needs that network to be bound to a zone, so the fix binds it to the zone
 * of cni0 or the default zone. The policy keeps that zone's hosts from routing to pods. This fix
 * needs firewalld 0.9 and a reload. A reload discards runtime rules, so doctor's fix instead trusts
 * the pod network until the next reload. */

#include "model/firewall/fw.h"

#define FW_FIX_SIZE 3072

#define FW_FIX_SENDERS	    4 /* the most networks of nodes that a fix lists for each IP family */
#define FW_FIX_SENDERS_SIZE (2 * FW_FIX_SENDERS * CIDR_STRLEN)

/* The other nodes, as lists of networks with commas. A list is empty if a fix needs none. */
struct fw_fix_senders {
	/* The sources of overlay packets, if the port guard does not protect the whole node. */
	char overlay[FW_FIX_SENDERS_SIZE];
	char direct[FW_FIX_SENDERS_SIZE]; /* the nodes that reach pods without an overlay */
};

/* Where packets are dropped. The names must be plain (fw_name_is_plain()). */
struct fw_fix {
	const char *family, *table, *chain;
	const char *iptables; /* the result of fw_fix_iptables() */
	bool ufw;
	const char *zone, *policy; /* firewalld's zone and policy that drop; NULL = unknown */
	/* For UFW and firewalld: the new rule must precede deny rules, which would otherwise match
	 * first. */
	bool before_denies;
	bool no_reload;	  /* firewalld must not be reloaded, because that discards runtime rules */
	const char *file; /* the file that restores the chain at boot; NULL = unknown */
	const struct fw_fix_senders *senders; /* NULL = unknown */
};

enum fw_fix_state {
	FW_FIX_ANY,
	FW_FIX_ESTABLISHED,
	FW_FIX_RELATED, /* related or established */
	FW_FIX_DNAT,
};

/* The traffic that a fix must accept. A field that is NULL or 0 matches anything. */
struct fw_fix_traffic {
	enum fw_hook hook;
	const char *from, *to; /* addresses or networks */
	const char *protocol;  /* a name or a number */
	unsigned port;
	bool v6;
	bool reply; /* `port` is the source port, not the destination port */
	enum fw_fix_state state;
};

void fw_fix_allow(const struct fw_fix *f, const struct fw_fix_traffic *x, struct text *t);
/* Allows incoming overlay packets: from the senders if there is such a list, else as `x` says. */
void fw_fix_overlay(const struct fw_fix *f, const struct fw_fix_traffic *x, struct text *t);
/* Allows forwarding from the pod networks. To pods, it allows only replies, connections after DNAT,
 * and the nodes. */
void fw_fix_forward(const struct fw_fix *f, const struct cidr *networks, size_t n, struct text *t);

/* Returns the program that a base chain belongs to, such as "ip6tables-legacy" for the family
 * "legacy6"; NULL = nft. A rule that nft writes there can make the table unreadable for that
 * program. */
const char *fw_fix_iptables(const char *family, const char *table, const char *chain);

#endif
