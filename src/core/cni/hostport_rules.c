/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/hostport_rules.h"

#include <string.h>

#define PRIORITY_DNAT	  (-99) /* just after kube-proxy's priority, -100 */
#define PRIORITY_SNAT	  99	/* just before kube-proxy's priority, 100 */
#define PRIORITY_LOOPBACK (-300)
#define ROUTE_LOCAL	  2	    /* linux/rtnetlink.h: RTN_LOCAL */
#define STATUS_DNAT	  (1u << 5) /* linux/netfilter/nf_conntrack_common.h: IPS_DST_NAT */

#define PORTS	 "hostports"
#define ENTRY	 "prerouting"
#define LOOPBACK "loopback"

#define IN(set, ...) NFT_MATCH_IN(hostport_set_names[set], __VA_ARGS__)

static struct nft_rule entry(const struct hostport_conditions *c, bool v6, struct arena *a)
{
	struct nft_match *m = arena_array(a, struct nft_match, c->n + 2);

	memcpy(m, c->v, c->n * sizeof(*m));
	m[c->n] = nft_match_is(NFT_FIELD_DADDR_TYPE, nft_value_number(ROUTE_LOCAL));
	m[c->n + 1] = nft_match_not(IN(HOSTPORT_SERVICE, NFT_FIELD_DADDR(v6)));
	return (struct nft_rule){
		.matches = m, .n_matches = c->n + 2, .action = NFT_DO_JUMP, .chain = PORTS};
}

struct hostport_table hostport_rules_table(const struct hostport_conditions *c, bool v6,
					   struct arena *a)
{
	struct hostport_table t = {
		.nft = {.family = v6 ? FW_IP6 : FW_IP,
			.name = HOSTPORT_TABLE,
			.role = NFT_ROLE_HOSTPORTS},
		.entry = entry(c, v6, a),
	};

	if (c->n)
		text_add(&TEXT(t.nft.name), HOSTPORT_TABLE "_%08x", c->hash);
	return t;
}

static struct nft_match to_loopback(void)
{
	return nft_match_daddr(&(struct cidr){ip_from_v4(0x7f000000), 8});
}

static struct nft_rule guard(bool all, struct nft_match ret[2])
{
	ret[0] = all ? nft_match_not(nft_match_is(NFT_FIELD_IIF, nft_value_name("lo")))
		     : IN(HOSTPORT_GUARDED, NFT_FIELD_IIF);
	ret[1] = to_loopback();
	return (struct nft_rule){.matches = ret, .n_matches = 2, .action = NFT_DO_DROP};
}

void hostport_rules_learn(struct hostport_table *t, const char *chain, const struct nft_rule *rule,
			  struct arena *a)
{
	struct nft_match matches[2];
	const struct nft_rule of_all = guard(true, matches);

	if (strcmp(chain, LOOPBACK) == 0)
		t->guards_all = nft_rule_eq(rule, &of_all);
	else if (strcmp(chain, ENTRY) == 0 && rule->action == NFT_DO_JUMP && !rule->opaque &&
		 rule->chain && strcmp(rule->chain, PORTS) == 0 && rule->n_matches > 2)
		t->entry = nft_rule_copy(rule, a);
}

static bool has(const struct hostport_table *t, enum hostport_set set, bool at_loopback)
{
	for (size_t i = 0; i < t->elements.n; i++) {
		const struct hostport *p = &t->elements.v[i];

		if (p->set == set && (!at_loopback || ip_is_loopback(&p->at)))
			return true;
	}
	return false;
}

static void add_dnat(struct nft_chain *c, struct nft_match key, struct arena *a)
{
	key.test = NFT_TEST_MAP;
	nft_chain_add(c, a, &(struct nft_rule){NFT_MATCHES(key), .action = NFT_DO_DNAT});
}

static void add_masquerade(struct nft_chain *c, struct nft_match key, struct arena *a)
{
	const struct nft_match dnat =
		nft_match_not(nft_match_bits(NFT_FIELD_CT_STATUS, 0, STATUS_DNAT));

	nft_chain_add(c, a,
		      &(struct nft_rule){NFT_MATCHES(dnat, key), .action = NFT_DO_MASQUERADE});
}

size_t hostport_rules_chains(const struct hostport_table *t, struct arena *a,
			     struct nft_chain ret[HOSTPORT_RULES_CHAINS])
{
	static const struct hostport_conditions none;
	const bool v6 = t->nft.family == FW_IP6;
	const enum nft_field saddr = NFT_FIELD_SADDR(v6), daddr = NFT_FIELD_DADDR(v6);
	const struct nft_rule jump =
		strcmp(t->nft.name, HOSTPORT_TABLE) == 0 ? entry(&none, v6, a) : t->entry;
	struct nft_match matches[2];
	const struct nft_rule drop = guard(t->guards_all, matches);
	struct nft_chain *c = ret;

	*c = (struct nft_chain){t->nft, PORTS, .type = NFT_CHAIN_REGULAR};
	add_dnat(c, IN(HOSTPORT_AT, daddr, NFT_FIELD_PROTO, NFT_FIELD_DPORT), a);
	add_dnat(c++, IN(HOSTPORT_ANY, NFT_FIELD_PROTO, NFT_FIELD_DPORT), a);
	if (jump.n_matches) {
		*c = (struct nft_chain){
			.table = t->nft,
			.name = ENTRY,
			.type = NFT_CHAIN_NAT,
			.hook = FW_HOOK_PREROUTING,
			.priority = PRIORITY_DNAT,
		};
		if (!v6 && !t->guards_all && has(t, HOSTPORT_AT, true))
			nft_chain_add(c, a,
				      &(struct nft_rule){NFT_MATCHES(to_loopback()),
							 .action = NFT_DO_RETURN});
		nft_chain_add(c++, a, &jump);
		*c = (struct nft_chain){
			.table = t->nft,
			.name = "output",
			.type = NFT_CHAIN_NAT,
			.hook = FW_HOOK_OUTPUT,
			.priority = PRIORITY_DNAT,
		};
		nft_chain_add(c++, a, &jump);
	}
	*c = (struct nft_chain){
		.table = t->nft,
		.name = "postrouting",
		.type = NFT_CHAIN_NAT,
		.hook = FW_HOOK_POSTROUTING,
		.priority = PRIORITY_SNAT,
	};
	add_masquerade(c, IN(HOSTPORT_HAIRPIN, saddr, daddr), a);
	add_masquerade(c, IN(HOSTPORT_MASQUERADE, daddr), a);
	if (has(t, HOSTPORT_NEIGHBOURS, false))
		add_masquerade(c, IN(HOSTPORT_NEIGHBOURS, NFT_FIELD_IIF, daddr), a);
	if (!v6) {
		*++c = (struct nft_chain){
			.table = t->nft,
			.name = LOOPBACK,
			.type = NFT_CHAIN_FILTER,
			.hook = FW_HOOK_PREROUTING,
			.priority = PRIORITY_LOOPBACK,
		};
		if (t->guards_all || has(t, HOSTPORT_GUARDED, false))
			nft_chain_add(c, a, &drop);
	}
	return (size_t)(c - ret) + 1;
}

bool hostport_rules_stand(const struct hostport_table *t, const struct nft_chain *c)
{
	size_t n = 0;

	for (size_t i = 0; i < t->rules.n; i++) {
		if (strcmp(t->rules.v[i].chain, c->name) == 0 &&
		    (n == c->n_rules || !nft_rule_eq(&t->rules.v[i].rule, &c->rules[n++])))
			return false;
	}
	return n == c->n_rules;
}
