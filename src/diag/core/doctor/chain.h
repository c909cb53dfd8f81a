/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_CHAIN_H
#define DIAG_CORE_DOCTOR_CHAIN_H
/* A base chain of a firewall, as commands name it, and the commands for firewalld. */

#include "model/facts.h"
#include "model/fw.h"

struct chain_place {
	/* As facts have them, unless they are plain. */
	char family[16], table[FACT_NAME_SIZE], chain[FACT_NAME_SIZE];
	bool plain; /* a command can have these names */
	/* The program that the chain belongs to: "ip6tables-legacy"; NULL = nft. A rule that nft
	 * writes there can make the table unreadable for that program. */
	const char *iptables;
};

/* The base chain of a fact: "firewall/vxlan-in/inet/filter/input". The families "legacy" and
 * "legacy6" are those of iptables-legacy. */
struct chain_place chain_of(const struct fact *f);

#define FIREWALLD_POLICY "firewall-cmd --permanent --policy=loden-pods "
#define FIREWALLD_RULE	 "rule family=ipv%d source address=%s accept"

/* Forwards pod traffic, from the next reload on. The zone ANY excludes the node itself. firewalld 2
 * applies no policy between two interfaces that are bound to no zone, such as cni0 and flannel.1.
 * So the network is bound to the default zone, which has filtered it so far. Each line begins with
 * `prefix`. */
// clang-format off
#define FIREWALLD_FORWARD(prefix, network, rule) \
	prefix "firewall-cmd --permanent --get-policies | grep -qw loden-pods || " \
	       "firewall-cmd --permanent --new-policy=loden-pods\n" \
	prefix FIREWALLD_POLICY "--add-ingress-zone=ANY\n" \
	prefix FIREWALLD_POLICY "--add-egress-zone=ANY\n" \
	prefix FIREWALLD_POLICY "--add-rich-rule=" rule "\n" \
	prefix "firewall-cmd --permanent --get-zone-of-source=" network " || " \
	       "firewall-cmd --permanent --add-source=" network "\n"
// clang-format on

#endif
