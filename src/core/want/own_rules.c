/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/own_rules.h"

#include <netinet/in.h>

#include "model/firewall/own_sets.h"
#include "model/firewall/own_traffic.h"
#include "model/reach.h"

/* Our chains run first among the nat chains, because no nat chain runs after a translation. */
#define PRIORITY (-190)

#define SET_LABEL(c, a, label, ...)                                                      \
	nft_chain_add(c, a,                                                              \
		      &(struct nft_rule){NFT_MATCHES(__VA_ARGS__), .action = NFT_DO_SET, \
					 .field = NFT_FIELD_CT_LABELS,                   \
					 .value.b[OWN_TRAFFIC_LABEL_BYTE] = (label)})

static struct nft_match has_hops(const struct nft_chain *c, uint8_t hops)
{
	return nft_match_is(c->table.family == FW_IP6 ? NFT_FIELD_HOP_LIMIT : NFT_FIELD_TTL,
			    nft_value_byte(hops));
}

struct nft_match own_rules_match(uint8_t labels)
{
	return nft_match_labels((struct nft_value){.b[OWN_TRAFFIC_LABEL_BYTE] = labels});
}

void own_rules_keep_hops(struct nft_chain *c, const struct cidr *subnet, struct arena *a)
{
	const struct nft_match forwarded_once = has_hops(c, OWN_TRAFFIC_HOPS - 1);
	const struct nft_rule rule = {
		NFT_MATCHES(forwarded_once, own_rules_match(OWN_TRAFFIC_PROVEN),
			    nft_match_not(nft_match_daddr(subnet))),
		.action = NFT_DO_SET,
		.field = forwarded_once.key[0],
		.value = nft_value_byte(OWN_TRAFFIC_HOPS),
	};

	nft_chain_add(c, a, &rule);
}

static void label_declared(struct nft_chain *c, const struct own_sets *sets, struct arena *a)
{
	const bool v6 = c->table.family == FW_IP6;
	const struct nft_match fresh = has_hops(c, OWN_TRAFFIC_HOPS);
	const struct nft_value icmp = nft_value_byte(v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
	struct nft_match probe =
		NFT_MATCH_IN(sets->probes.name, NFT_FIELD_SADDR(v6), NFT_FIELD_DADDR(v6),
			     NFT_FIELD_SPORT, NFT_FIELD_DPORT);

	SET_LABEL(c, a, OWN_TRAFFIC_PROVEN, fresh, probe);
	probe.other = nft_value_port(UINT16_MAX); /* ignores ICMP's checksum */
	SET_LABEL(c, a, OWN_TRAFFIC_PROVEN, fresh, probe, nft_match_is(NFT_FIELD_PROTO, icmp));
	SET_LABEL(c, a, OWN_TRAFFIC_PROVEN, fresh,
		  NFT_MATCH_IN(sets->test_pods.name, NFT_FIELD_SADDR(v6)));
}

/* Labels the canary's probes by their source address. Adding each probe to a set would take a
 * transaction every 30 s. */
static void label_canary(struct nft_chain *c, const struct cidr *subnet, const struct ip *canary,
			 struct arena *a)
{
	const struct cidr source = cidr_host(canary);

	if (ip_is_set(canary) && cidr_contains(subnet, canary))
		SET_LABEL(c, a, OWN_TRAFFIC_PROVEN, has_hops(c, OWN_TRAFFIC_HOPS),
			  nft_match_saddr(&source));
}

/* Labels the probes that come from other nodes. Such a probe goes to a local pod, comes from a pod,
 * or comes from a node that has announced its probes on OWN_TRAFFIC_ANNOUNCE_PORT. */
static void label_remote(struct nft_chain *c, const struct want_input *in, const char *nodes,
			 struct arena *a)
{
	const bool v6 = c->table.family == FW_IP6;
	const struct cidr *subnet = &in->own->half[v6].subnet;
	const struct nft_match fresh = has_hops(c, OWN_TRAFFIC_HOPS);
	const struct nft_match remote = nft_match_not(nft_match_saddr(subnet));
	const struct nft_match off_bridge =
		nft_match_not(nft_match_is(NFT_FIELD_IIF, nft_value_name(in->conf->bridge_name)));
	const struct nft_match signs[] = {nft_match_daddr(subnet),
					  nft_match_saddr(&in->net->network[v6]),
					  NFT_MATCH_IN(nodes, NFT_FIELD_SADDR(v6))};

	for (size_t i = 0; i < ARRAY_SIZE(signs); i++)
		SET_LABEL(c, a, OWN_TRAFFIC_PROVEN, fresh, remote, off_bridge, signs[i]);
	SET_LABEL(c, a, OWN_TRAFFIC_PROVEN, fresh, remote, off_bridge,
		  nft_match_protocol(IPPROTO_UDP),
		  nft_match_is(NFT_FIELD_DPORT, nft_value_port(OWN_TRAFFIC_ANNOUNCE_PORT)),
		  {{NFT_FIELD_SADDR(v6)}, NFT_TEST_COUNT, .set = nodes});
}

/* Narrows a match for the pod network, so that it matches only the last address of each node's
 * subnet. All subnets are assumed to be as large as ours. */
static struct nft_match last_of_subnets(struct nft_match network, const struct cidr *subnet)
{
	const struct nft_value host_bits = nft_match_daddr(subnet).other;

	for (size_t i = 0; i < sizeof(host_bits.b); i++) {
		network.value.b[i] |= host_bits.b[i];
		network.other.b[i] &= (uint8_t)~host_bits.b[i];
	}
	return network;
}

/* Labels the forwarding probes, on both nodes. One end of such a probe is an address that no pod
 * has. So a pod cannot hide a real connection by imitating them (core/reach/forward_probe.h). */
static void label_forwarding(struct nft_chain *c, const struct want_input *in, struct arena *a)
{
	const bool v6 = c->table.family == FW_IP6;
	const struct cidr *subnet = &in->own->half[v6].subnet, *network = &in->net->network[v6];
	const struct nft_match tcp = nft_match_protocol(IPPROTO_TCP);
	const struct nft_match port = nft_match_is(NFT_FIELD_SPORT, nft_value_port(REACH_PORT));
	const struct nft_match off_bridge =
		nft_match_not(nft_match_is(NFT_FIELD_IIF, nft_value_name(in->conf->bridge_name)));

	SET_LABEL(c, a, OWN_TRAFFIC_PROVEN, last_of_subnets(nft_match_daddr(network), subnet), tcp,
		  port);
	SET_LABEL(c, a, OWN_TRAFFIC_PROVEN, last_of_subnets(nft_match_saddr(network), subnet), tcp,
		  port, off_bridge);
}

static struct nft_chain *add_chain(const struct nft_table *table, const char *name,
				   enum fw_hook hook, struct arena *a, struct netstate *ret)
{
	struct nft_chain *c = netstate_append(ret, OBJECT_NFT_CHAIN, 1, a);

	*c = (struct nft_chain){*table, name, NFT_CHAIN_NAT, hook};
	c->priority = PRIORITY;
	c->optional = true;
	return c;
}

void own_rules_want(const struct want_input *in, const struct nft_table *table, struct arena *a,
		    struct netstate *ret)
{
	const struct cidr *subnet = &in->own->half[table->family == FW_IP6].subnet;
	const struct own_sets sets = own_sets_of(table);
	struct nft_chain *c = add_chain(table, "probes_in", FW_HOOK_PREROUTING, a, ret);
	const struct nft_match fresh = has_hops(c, OWN_TRAFFIC_HOPS);

	*(struct nft_set *)netstate_append(ret, OBJECT_NFT_SET, 1, a) = sets.probes;
	*(struct nft_set *)netstate_append(ret, OBJECT_NFT_SET, 1, a) = sets.test_pods;
	*(struct nft_set *)netstate_append(ret, OBJECT_NFT_SET, 1, a) = sets.probing_nodes;
	label_declared(c, &sets, a);
	label_canary(c, subnet, &in->canary, a);
	label_remote(c, in, sets.probing_nodes.name, a);
	label_forwarding(c, in, a);
	c = add_chain(table, "probes_of_node", FW_HOOK_OUTPUT, a, ret);
	SET_LABEL(c, a, OWN_TRAFFIC_PROVEN, fresh);
	own_rules_keep_hops(add_chain(table, "probes_out", FW_HOOK_POSTROUTING, a, ret), subnet, a);
}
