/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_CHAINS_H
#define CORE_NETPOL_CHAINS_H
/* Writes the chains of the policy tables, which core/netpol/tables.h describes. */

#include "core/netpol/tables.h"

struct chains {
	const struct tables_conf *conf;
	struct nft_table table;		  /* the table of the next chains */
	struct nft_chain *chains, *chain; /* all chains, and the chain that is being written */
	size_t n_chains, room_chains;
	struct arena *a;
};

#define RULE(w, ...) nft_chain_add((w)->chain, (w)->a, &(struct nft_rule){__VA_ARGS__})
#define ACCEPT	     .action = NFT_DO_ACCEPT
#define GOTO(name)   .action = NFT_DO_GOTO, .chain = (name)

/* The names of the chains that count each kind of drop. */
extern const char *const chains_counters[NETPOL_DROP__COUNT];

void chains_begin(struct chains *w, const char *name);
void chains_begin_hook(struct chains *w, const char *name, enum fw_hook hook, int32_t priority);
/* Begins a chain that stays empty if the kernel refuses its rules. */
void chains_begin_optional(struct chains *w, const char *name);

/* Returns the action for a denied packet, which an audit accepts. */
enum nft_action chains_denial(const struct chains *w);
/* Ends the chain with the rule that counts a packet and, except in an audit, drops it. */
void chains_deny(struct chains *w, const char *comment);

/* Returns a match for the IP family, for the tables that see both IPv4 and IPv6. */
struct nft_match chains_is_family(const struct chains *w, bool v6);
/* Adds a rule that accepts these ICMPv6 types with this hop limit, so only from the local link. */
void chains_accept_icmp6(struct chains *w, uint8_t hop_limit, uint8_t first, uint8_t last);
/* Adds a chain that logs denials, with a rate limit per address pair so that a flood hides no other
 * pair. An audit also logs repeats, whose count the agent corrects (agent/netpol/log.h). */
void chains_want_logging(struct chains *w, const char *chain, struct nft_match logged);

/* ---- verdict_chains.c ---- */

/* Adds the chains that judge the connections of an IP family. */
void chains_want_ip(struct chains *w, const struct tables_ip *t, bool v6);

/* ---- source_chains.c ---- */

/* These two functions add the chains that bind pod interfaces to their addresses. */
void chains_want_bridge(struct chains *w, const struct tables_bridge *t);
void chains_want_ptp(struct chains *w, const struct tables_sources *t);

#endif
