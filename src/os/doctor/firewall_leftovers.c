/* SPDX-License-Identifier: Apache-2.0 */
/* Chains by their names: how many has another pod network made? And tables of bridges. */
#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "os/doctor/firewall.h"
#include "os/kernel/nlsock.h"
#include "wire/nft/msg.h"

/* syscalls: socket bind getsockname sendto recvmsg close */

#define MAKERS 4

static const struct maker {
	const char *name, *prefixes[3];
} makers[MAKERS] = {
	{"kube-router", {"KUBE-ROUTER-", "KUBE-POD-FW-", "KUBE-NWPLCY-"}},
	{"calico", {"cali-"}},
	{"cilium", {"CILIUM_"}},
	{"weave", {"WEAVE-"}},
};

struct leftovers {
	struct text *facts;
	size_t n_chains[MAKERS], n_bridges;
};

/* ---- chains ---- */

struct bridge_chain {
	uint32_t policy, use, hook;
	struct nl_bytes place;
	char table[80], name[60];
};

/* A chain of family bridge that drops everything, because it has no rule. */
static void note_bridge(struct leftovers *l, struct nl_bytes attrs)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_CHAIN_TABLE, NL_STR, bridge_chain, table),
		NL_FIELD(NFTA_CHAIN_NAME, NL_STR, bridge_chain, name),
		NL_FIELD(NFTA_CHAIN_POLICY, NL_BE32, bridge_chain, policy),
		NL_FIELD(NFTA_CHAIN_USE, NL_BE32, bridge_chain, use),
		NL_FIELD(NFTA_CHAIN_HOOK, NL_NEST, bridge_chain, place),
	};
	static const struct nl_field places[] = {
		NL_FIELD(NFTA_HOOK_HOOKNUM, NL_BE32, bridge_chain, hook),
	};
	struct bridge_chain c = {.policy = NF_ACCEPT};
	char name[FACT_NAME_SIZE];

	nl_read(fields, ARRAY_SIZE(fields), attrs, &c);
	nl_read(places, ARRAY_SIZE(places), c.place, &c);
	/* Packets between pods are routed, so they never meet the hook forward of a bridge. */
	if (!c.place.n || c.policy != NF_DROP || c.use || c.hook == NF_INET_FORWARD)
		return;
	text_add(&TEXT(name), "firewall/bridge/%s/%s", FACT_PART(c.table), FACT_PART(c.name));
	facts_add(l->facts, name, "drops everything by policy");
	l->n_bridges++;
}

static void note_name(struct leftovers *l, const char *chain)
{
	for (size_t i = 0; i < MAKERS; i++) {
		for (size_t j = 0; j < ARRAY_SIZE(makers[i].prefixes); j++) {
			const char *prefix = makers[i].prefixes[j];

			l->n_chains[i] += prefix && strncmp(chain, prefix, strlen(prefix)) == 0;
		}
	}
}

static int on_chain(void *arg, const struct nl_msg *m)
{
	static struct nft_msg msg;
	struct nfgenmsg h;
	struct nl_bytes attrs;

	if (nl_header(m, &h, sizeof(h), &attrs) && h.nfgen_family == NFPROTO_BRIDGE)
		note_bridge(arg, attrs);
	else if (nft_msg_decode(m, &msg) && msg.type == NFT_IS_CHAIN)
		note_name(arg, msg.chain.name);
	return 0;
}

void firewall_leftovers(struct text *facts)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	struct leftovers l = {.facts = facts};
	struct nlsock s = NLSOCK_CLOSED;
	uint8_t bytes[64];
	struct nl_buf b = NL_BUF(bytes);
	struct err err = {0};
	int r = nlsock_open(&s, NETLINK_NETFILTER, rx, &err);

	if (r == 0) {
		nft_msg_get_chains(&b, nlsock_seq(&s));
		r = nlsock_dump(&s, &b, on_chain, &l, &err);
	}
	nlsock_close(&s);
	if (r == NLSOCK_INTERRUPTED)
		r = err_set(&err, -EAGAIN, "the rules have changed while they were read");
	if (r < 0)
		facts_unknown(facts, "firewall/bridge/", err.text);
	else
		facts_add(facts, "firewall/bridge/", "%zu", l.n_bridges);
	for (size_t i = 0; i < MAKERS; i++) {
		char name[FACT_NAME_SIZE];

		snprintf(name, sizeof(name), "firewall/chains-of/%s", makers[i].name);
		if (r < 0)
			facts_unknown(facts, name, err.text);
		else
			facts_add(facts, name, "%zu", l.n_chains[i]);
	}
}
