/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/flows.h"

#include <netinet/in.h>

#include "base/byte_order.h"
#include "core/want/own_rules.h"
#include "model/firewall/own_traffic.h"

/* The chains run before SNAT (priority 100), because no further nat chain sees a translated
 * packet. */
#define PRIORITY 90

struct writer {
	struct nft_set seen, sources;
	bool v6;
	struct arena *a;
	struct netstate *ret;
	struct nft_chain *chain;
};

#define RULE(w, ...) nft_chain_add((w)->chain, (w)->a, &(struct nft_rule){__VA_ARGS__})
#define GOTO(name)   .action = NFT_DO_GOTO, .chain = (name)

struct nft_set flows_set(const struct flows_conf *conf, bool v6)
{
	const enum nft_type ip = v6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4;
	struct nft_set set = {
		.table = {.family = v6 ? FW_IP6 : FW_IP, .role = NFT_ROLE_FLOWS},
		.name = "seen",
		.key = {ip, ip, NFT_TYPE_PROTO, NFT_TYPE_PORT},
		.brief = true,
		.timeout_ms = FLOWS_TIMEOUT_S * 1000,
		.max_elements = FLOWS_ELEMENTS_MAX,
	};

	text_copy(set.table.name, sizeof(set.table.name), conf->table);
	return set;
}

struct netpol_flow flows_of_element(const struct nft_set *set, const uint8_t *bytes)
{
	const struct nft_element e = {set, bytes};
	const size_t ip_bytes = nft_type_bytes(set->key[0]);
	const struct nft_value from = nft_element_value(&e, 0), to = nft_element_value(&e, 1),
			       protocol = nft_element_value(&e, 2), port = nft_element_value(&e, 3);

	return (struct netpol_flow){ip_from_bytes(from.b, ip_bytes), ip_from_bytes(to.b, ip_bytes),
				    protocol.b[0], get_be16(port.b)};
}

/* Begins a chain. All are optional, because a node is ready without flow history. */
static void begin_chain(struct writer *w, const char *name)
{
	w->chain = netstate_append(w->ret, OBJECT_NFT_CHAIN, 1, w->a);
	*w->chain = (struct nft_chain){w->seen.table, name, .optional = true};
}

static void begin_hook(struct writer *w, const char *name, enum fw_hook hook)
{
	begin_chain(w, name);
	w->chain->type = NFT_CHAIN_NAT;
	w->chain->hook = hook;
	w->chain->priority = PRIORITY;
}

/* Adds a chain that counts connections. Its first rule tests that the element is absent, and not
 * that it is present: since Linux 5.7, a lookup that matches also increments the element's
 * counter. */
static void want_counting(struct writer *w, const char *name, bool has_port)
{
	struct nft_match known =
		NFT_MATCH_IN(w->seen.name, NFT_FIELD_SADDR(w->v6), NFT_FIELD_DADDR(w->v6),
			     NFT_FIELD_PROTO, NFT_FIELD_DPORT);
	struct nft_match count;

	known.other = nft_value_port(has_port ? 0 : UINT16_MAX);
	count = known;
	count.test = NFT_TEST_COUNT;
	begin_chain(w, name);
	RULE(w, NFT_MATCHES(nft_match_not(known)), .action = NFT_DO_JUMP, .chain = "limit_source");
	RULE(w, NFT_MATCHES(count), .action = NFT_DO_ACCEPT);
	RULE(w, GOTO(FLOWS_CHAIN_MISSED));
}

/* Limits how fast one source can add elements, so that a port scan leaves room for others. */
static void want_limit(struct writer *w)
{
	const struct nft_match may_add = {.key = {NFT_FIELD_SADDR(w->v6)},
					  .test = NFT_TEST_KEY_RATE,
					  .value = nft_value_number(FLOWS_NEW_PER_S),
					  .set = w->sources.name};

	begin_chain(w, "limit_source");
	RULE(w, NFT_MATCHES(may_add), .action = NFT_DO_RETURN);
	RULE(w, GOTO(FLOWS_CHAIN_MISSED));
	begin_chain(w, FLOWS_CHAIN_MISSED);
	RULE(w, .counter = true, .action = NFT_DO_ACCEPT);
}

static void want_family(struct writer *w, const struct cidr *subnet)
{
	const struct nft_match tcp = nft_match_protocol(IPPROTO_TCP);
	const struct nft_match syn = nft_match_syn(true);

	*(struct nft_table *)netstate_append(w->ret, OBJECT_NFT_TABLE, 1, w->a) = w->seen.table;
	*(struct nft_set *)netstate_append(w->ret, OBJECT_NFT_SET, 1, w->a) = w->seen;
	*(struct nft_set *)netstate_append(w->ret, OBJECT_NFT_SET, 1, w->a) = w->sources;
	begin_hook(w, "post", FW_HOOK_POSTROUTING);
	RULE(w, NFT_MATCHES(nft_match_saddr(subnet)), GOTO("sort"));
	RULE(w, NFT_MATCHES(nft_match_daddr(subnet)), GOTO("sort"));
	begin_hook(w, "input", FW_HOOK_INPUT);
	RULE(w, NFT_MATCHES(nft_match_saddr(subnet)), GOTO("sort"));
	begin_chain(w, "probes");
	RULE(w, NFT_MATCHES(own_rules_match(OWN_TRAFFIC_PROVEN)), .action = NFT_DO_ACCEPT);
	begin_chain(w, "sort");
	RULE(w, .action = NFT_DO_JUMP, .chain = "probes");
	RULE(w, NFT_MATCHES(tcp, syn), GOTO("with_port"));
	/* Do not count a TCP packet without SYN, because it may come from the server. */
	RULE(w, NFT_MATCHES(tcp), .action = NFT_DO_ACCEPT);
	RULE(w, NFT_MATCHES(nft_match_protocol(IPPROTO_UDP)), GOTO("with_port"));
	RULE(w, NFT_MATCHES(nft_match_protocol(IPPROTO_SCTP)), GOTO("with_port"));
	RULE(w, GOTO("without_port"));
	want_counting(w, "with_port", true);
	want_counting(w, "without_port", false);
	want_limit(w);
}

void flows_want(const struct flows_conf *conf, struct arena *a, struct netstate *ret)
{
	for (int v6 = 0; conf->retention_s && v6 < IPV__COUNT; v6++) {
		struct writer w = {flows_set(conf, v6), .v6 = v6, .a = a, .ret = ret};

		w.sources = (struct nft_set){
			.table = w.seen.table,
			.name = "sources",
			.key = {w.seen.key[0]},
			.brief = true,
			.timeout_ms = w.seen.timeout_ms,
			.max_elements = w.seen.max_elements,
		};
		if (cidr_is_set(&conf->subnet[v6]))
			want_family(&w, &conf->subnet[v6]);
	}
}
