/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/tables.h"

#include <netinet/in.h>
#include <string.h>

#include "core/netpol/classes.h"
#include "core/want/own_rules.h"
#include "model/firewall/own_traffic.h"

/* POST and INPUT run after DNAT in all kube-proxy modes, and before SNAT. IPVS is at input 99. */
#define PRIORITY_POST	95
#define PRIORITY_INPUT	101
#define PRIORITY_BRIDGE (-200) /* before br_netfilter */
#define PRIORITY_DETOUR 10     /* after br_netfilter */
#define PRIORITY_PTP	(-450) /* before conntrack joins the fragments of different senders */

/* A packet priority after the last lookup, which means: the pod's interface is gone. */
#define GONE 1

#define LOGS_PER_S	  50
#define SOURCE_LOGS_PER_S 4

#define CT_ESTABLISHED_RELATED 6 /* the kernel's NF_CT_STATE_BIT()s of both states */
#define ROUTE_LOCAL	       2 /* RTN_LOCAL, linux/rtnetlink.h */
#define PACKET_TO_HOST	       0 /* PACKET_HOST, linux/if_packet.h */
#define ETHER_IP(v6)	       ((v6) ? 0x86dd : 0x0800)
#define FAMILY_IP(v6)	       ((v6) ? 10 : 2) /* NFPROTO_IPV6, NFPROTO_IPV4 */
#define TCP_SYN		       2	       /* RFC 9293 */
#define ETHER_ARP	       0x0806

/* Types of ICMPv6: RFC 4861, 2710, 3810. */
#define MLD_QUERY	  130
#define MLD_DONE	  132
#define ROUTER_SOLICIT	  133
#define NEIGHBOUR_SOLICIT 135
#define NEIGHBOUR_ADVERT  136
#define MLD2_REPORT	  143

static const char *const sides[NETPOL_DIRECTION__COUNT] = {"in", "out"};
static const char *const answers[NETPOL_DIRECTION__COUNT] = {"answer_in", "answer_out"};
static const char *const probes[NETPOL_DIRECTION__COUNT] = {"in_denied_probe", "out_denied_probe"};
static const char *const counters[NETPOL_DROP__COUNT] = {
	[NETPOL_DROP_IN] = "in_denied",
	[NETPOL_DROP_OUT] = "out_denied",
	[NETPOL_DROP_ADDRESS] = "other_address",
	[NETPOL_DROP_ENDED] = "ended",
	[NETPOL_DROP_MULTICAST] = "multicast_denied",
};

/* ---- sets ---- */

static size_t n_peer_maps(bool v6)
{
	return 8 * nft_type_bytes(v6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4) / BLOCKS_STEP;
}

static void init_shared(struct tables_ip *t, const struct nft_table *table, struct arena *a)
{
	t->shared_protocols =
		(struct nft_set){*table, "shared_protocols", {NFT_TYPE_CLASS, NFT_TYPE_PROTO}};
	t->shared_others = (struct nft_set){*table, "shared_others", {NFT_TYPE_CLASS}};
	for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
		t->shared_ports[i] =
			(struct nft_set){*table,
					 arena_printf(a, "shared_ports_%u", blocks_port_sizes[i]),
					 {NFT_TYPE_CLASS, NFT_TYPE_PROTO, NFT_TYPE_PORT}};
}

static void init_ip(struct tables_ip *t, const struct nft_table *table, struct arena *a)
{
	const enum nft_type ip = table->family == FW_IP6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4;
	const size_t n_maps = n_peer_maps(table->family == FW_IP6);

	t->used = true;
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		t->all[d] = (struct nft_set){
			*table, arena_printf(a, "%s_all", sides[d]), {ip, NFT_TYPE_CLASS}};
		t->protocols[d] = (struct nft_set){*table,
						   arena_printf(a, "%s_protocols", sides[d]),
						   {ip, NFT_TYPE_CLASS, NFT_TYPE_PROTO}};
		t->others[d] = (struct nft_set){
			*table, arena_printf(a, "%s_others", sides[d]), {ip, NFT_TYPE_CLASS}};
		for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
			t->ports[d][i] = (struct nft_set){
				*table,
				arena_printf(a, "%s_ports_%u", sides[d], blocks_port_sizes[i]),
				{ip, NFT_TYPE_CLASS, NFT_TYPE_PROTO, NFT_TYPE_PORT}};
		t->portsets[d] = (struct nft_set){*table,
						  arena_printf(a, "%s_portsets", sides[d]),
						  {ip, NFT_TYPE_CLASS},
						  {NFT_TYPE_CLASS}};
		t->selected[d] =
			(struct nft_set){*table, arena_printf(a, "selected_%s", sides[d]), {ip}};
	}
	for (size_t i = 0; i < n_maps; i++)
		t->peers[i] = (struct nft_set){
			*table,
			arena_printf(a, "peers%02zu_len%zu", n_maps - i, (i + 1) * BLOCKS_STEP),
			{ip},
			{NFT_TYPE_CLASS}};
	init_shared(t, table, a);
	t->logged = (struct nft_set){*table, "logged", {ip, ip}, .brief = true};
}

static void init_sources(struct tables_sources *t, struct nft_table table)
{
	t->own[IPV4] = (struct nft_set){table, "port_ip4", {NFT_TYPE_NAME, NFT_TYPE_IP4}};
	t->own[IPV6] = (struct nft_set){table, "port_ip6", {NFT_TYPE_NAME, NFT_TYPE_IP6}};
	t->ports = (struct nft_set){table, "pod_ports", {NFT_TYPE_NAME}};
	t->link_local = (struct nft_set){table, "link_local_ports", {NFT_TYPE_NAME}};
}

void tables_init(struct tables *t, const struct tables_conf *conf, struct arena *a)
{
	struct nft_table table = {.role = NFT_ROLE_POLICY};

	*t = (struct tables){0};
	text_copy(table.name, sizeof(table.name), conf->name);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const enum nft_type ip = v6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4;

		table.family = v6 ? FW_IP6 : FW_IP;
		if (cidr_is_set(&conf->subnet[v6]))
			init_ip(&t->ip[v6], &table, a);
		table.family = FW_BRIDGE;
		t->bridge.isolated[v6] =
			(struct nft_set){table, v6 ? "isolated6" : "isolated4", {ip}};
	}
	init_sources(&t->bridge.sources, table);
	t->bridge.unicast = (struct nft_set){table, "unicast_ports", {NFT_TYPE_NAME}};
	t->bridge.logged =
		(struct nft_set){table, "logged", {NFT_TYPE_MAC, NFT_TYPE_MAC}, .brief = true};
	table.family = FW_INET;
	init_sources(&t->ptp, table);
}

static size_t ip_sets(const struct tables_ip *t, const struct nft_set **ret)
{
	size_t n = 0;

	ret[n++] = &t->shared_protocols;
	ret[n++] = &t->shared_others;
	for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
		ret[n++] = &t->shared_ports[i];
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		ret[n++] = &t->all[d];
		ret[n++] = &t->protocols[d];
		ret[n++] = &t->others[d];
		for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
			ret[n++] = &t->ports[d][i];
		ret[n++] = &t->portsets[d];
	}
	/* Longer prefixes are added first and deleted last, so a shorter one never matches
	 * instead. */
	for (size_t i = TABLES_PEER_MAPS; i-- > 0;) {
		if (t->peers[i].name)
			ret[n++] = &t->peers[i];
	}
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++)
		ret[n++] = &t->selected[d];
	return n;
}

static size_t source_sets(const struct tables_sources *t, const struct nft_set **ret)
{
	const struct nft_set *const sets[] = {&t->own[IPV4], &t->own[IPV6], &t->link_local,
					      &t->ports};

	memcpy(ret, sets, sizeof(sets));
	return ARRAY_SIZE(sets);
}

static size_t bridge_sets(const struct tables_bridge *t, const struct nft_set **ret)
{
	size_t n = 0;

	ret[n++] = &t->isolated[IPV4];
	ret[n++] = &t->isolated[IPV6];
	n += source_sets(&t->sources, ret + n);
	ret[n++] = &t->unicast;
	return n;
}

size_t tables_filled_sets(const struct tables *t, const struct tables_conf *conf,
			  const struct nft_set **ret)
{
	size_t n = 0;

	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		n += t->ip[v6].used ? ip_sets(&t->ip[v6], ret + n) : 0;
	n += mac_is_set(&conf->bridge_mac) ? bridge_sets(&t->bridge, ret + n) : 0;
	return n + (conf->ptp ? source_sets(&t->ptp, ret + n) : 0);
}

bool tables_prefix(const struct tables *t, const struct nft_element *e, struct cidr *ret)
{
	const bool v6 = e->set->table.family == FW_IP6;

	if (!tables_set_has_members(e->set))
		return false;
	ret->ip = ip_from_bytes(e->bytes, nft_set_bytes(e->set->key));
	ret->len = (uint8_t)((e->set - t->ip[v6].peers + 1) * BLOCKS_STEP);
	return true;
}

/* ---- chains ---- */

struct writer {
	const struct tables_conf *conf;
	struct nft_table table;
	struct nft_chain *chains, *chain; /* all chains, and the chain that is being written */
	size_t n_chains, room_chains;
	struct arena *a;
	struct netstate *ret;
};

#define RULE(w, ...) nft_chain_add((w)->chain, (w)->a, &(struct nft_rule){__VA_ARGS__})
#define ACCEPT	     .action = NFT_DO_ACCEPT
#define GOTO(name)   .action = NFT_DO_GOTO, .chain = (name)

static void begin_table(struct writer *w, const struct nft_set *const *sets, size_t n)
{
	struct nft_set *copies = netstate_append(w->ret, OBJECT_NFT_SET, n, w->a);

	w->table = sets[0]->table;
	*(struct nft_table *)netstate_append(w->ret, OBJECT_NFT_TABLE, 1, w->a) = w->table;
	for (size_t i = 0; i < n; i++)
		copies[i] = *sets[i];
}

static void begin_chain(struct writer *w, const char *name)
{
	w->chains = arena_room(w->a, w->chains, w->n_chains, &w->room_chains, sizeof(*w->chains));
	w->chain = &w->chains[w->n_chains++];
	*w->chain = (struct nft_chain){w->table, name};
}

static void begin_hook(struct writer *w, const char *name, enum fw_hook hook, int32_t priority)
{
	begin_chain(w, name);
	w->chain->type = NFT_CHAIN_FILTER;
	w->chain->hook = hook;
	w->chain->priority = priority;
}

static void begin_optional_chain(struct writer *w, const char *name)
{
	begin_chain(w, name);
	w->chain->optional = true;
}

static enum nft_action denial(const struct writer *w)
{
	return w->conf->audit ? NFT_DO_ACCEPT : NFT_DO_DROP;
}

/* Ends the chain with the rule that counts a packet and, except in an audit, drops it. */
static void deny(struct writer *w, const char *comment)
{
	RULE(w, .counter = true, .action = denial(w), .comment = comment);
}

enum netpol_drop tables_counts(const struct nft_chain *c)
{
	enum netpol_drop why = 0;

	while (why < NETPOL_DROP__COUNT && strcmp(c->name, counters[why]) != 0)
		why++;
	return why;
}

static struct nft_match is_byte(enum nft_field field, uint8_t value)
{
	return nft_match_is(field, nft_value_byte(value));
}

static struct nft_match is_ether(uint16_t type)
{
	return nft_match_is(NFT_FIELD_ETHER_TYPE, nft_value_port(type));
}

/* Returns a match for the IP family, for the tables that see both IPv4 and IPv6. */
static struct nft_match is_family(const struct writer *w, bool v6)
{
	return w->table.family == FW_BRIDGE ? is_ether(ETHER_IP(v6))
					    : is_byte(NFT_FIELD_FAMILY, FAMILY_IP(v6));
}

/* Adds a rule that accepts these ICMPv6 types with this hop limit, so only from the local link. */
static void accept_icmp6(struct writer *w, uint8_t hop_limit, uint8_t first, uint8_t last)
{
	const struct nft_match all[] = {
		is_family(w, true),
		is_byte(NFT_FIELD_HOP_LIMIT, hop_limit),
		is_byte(NFT_FIELD_PROTO, IPPROTO_ICMPV6),
		first == last ? is_byte(NFT_FIELD_ICMP_TYPE, first)
			      : (struct nft_match){{NFT_FIELD_ICMP_TYPE},
						   NFT_TEST_RANGE,
						   .value = nft_value_byte(first),
						   .other = nft_value_byte(last)},
	};
	const size_t skip = w->table.family == FW_IP6;

	RULE(w, .matches = all + skip, .n_matches = ARRAY_SIZE(all) - skip, ACCEPT);
}

/* ---- the tables of the families ---- */

/* Adds a rule that stores a class number in the packet's priority. */
static void set_class(struct writer *w, uint32_t number)
{
	RULE(w, .action = NFT_DO_SET, .field = NFT_FIELD_PRIORITY,
	     .value = nft_value_number(number));
}

/* The packet fields and chain names for either the source or the destination of a packet. */
struct end {
	enum nft_field address, head, type, port, link, link_index;
	const char *gone;	  /* the chain that looks up this end's liveness route */
	const char *second_class; /* the chain that want_second_class() adds for this end */
};

static struct end end_of(bool source, bool v6)
{
	if (source)
		return (struct end){.address = NFT_FIELD_SADDR(v6),
				    .head = v6 ? NFT_FIELD_SADDR6_HEAD : NFT_FIELD_SADDR4_HEAD,
				    .type = NFT_FIELD_SADDR_TYPE,
				    .port = NFT_FIELD_SPORT,
				    .link = NFT_FIELD_IIF,
				    .link_index = NFT_FIELD_IIF_INDEX,
				    .gone = "source_gone",
				    .second_class = "source_second_class"};
	return (struct end){.address = NFT_FIELD_DADDR(v6),
			    .head = v6 ? NFT_FIELD_DADDR6_HEAD : NFT_FIELD_DADDR4_HEAD,
			    .type = NFT_FIELD_DADDR_TYPE,
			    .port = NFT_FIELD_DPORT,
			    .link = NFT_FIELD_OIF,
			    .link_index = NFT_FIELD_OIF_INDEX,
			    .gone = "target_gone",
			    .second_class = "target_second_class"};
}

bool tables_has_liveness_routes(const struct tables_conf *conf, bool v6)
{
	return !conf->audit && (mac_is_set(&conf->bridge_mac) || conf->ptp) &&
	       conf->subnet[v6].len >= 8 * LIVENESS_ROUTE_HEAD_BYTES(v6);
}

static void return_unless_bridged(struct writer *w, struct end pod)
{
	const struct nft_match no_link = nft_match_is(pod.link_index, nft_value_number(0));
	const struct nft_value bridge = nft_value_name(w->conf->bridge);

	RULE(w, NFT_MATCHES(nft_match_not(no_link), nft_match_not(nft_match_is(pod.link, bridge))),
	     .action = NFT_DO_RETURN, .comment = "only pods on the bridge have a witness");
	RULE(w, /* br_netfilter sets only the output interface */
	     NFT_MATCHES(no_link, nft_match_not(nft_match_is(NFT_FIELD_OIF, bridge))),
	     .action = NFT_DO_RETURN);
}

/* Adds the chain that sets the priority GONE if the pod's interface is gone. The chain overwrites
 * the address's first bytes for a lookup, and restores them: they are equal for all local pods. */
static void want_gone(struct writer *w, struct end pod, bool v6)
{
	struct nft_value head = {{0}};

	memcpy(head.b, nft_value_ip(&w->conf->subnet[v6].ip).b, LIVENESS_ROUTE_HEAD_BYTES(v6));
	begin_optional_chain(w, pod.gone); /* some kernels let no user namespace change packets */
	if (!w->conf->ptp) /* with ptp, only pods with a known interface have a marker route */
		return_unless_bridged(w, pod);
	RULE(w, .action = NFT_DO_SET, .field = pod.head, .value = {{LIVENESS_ROUTE_HEAD(v6)}});
	RULE(w, NFT_MATCHES(nft_match_is(pod.type, nft_value_number(LIVENESS_ROUTE_GONE(v6)))),
	     .action = NFT_DO_SET, .field = NFT_FIELD_PRIORITY, .value = nft_value_number(GONE));
	RULE(w, .action = NFT_DO_SET, .field = pod.head, .value = head);
}

/* Adds a rule that sets the packet's class if the map t->peers[i] has the peer's prefix. */
static void find_class(struct writer *w, const struct tables_ip *t, size_t i, struct end peer,
		       bool v6)
{
	const struct cidr prefix = {w->conf->subnet[v6].ip, (uint8_t)((i + 1) * BLOCKS_STEP)};
	struct nft_match m = {{peer.address}, NFT_TEST_MAP, .set = t->peers[i].name};

	m.other = nft_match_saddr(&prefix).other;
	RULE(w, NFT_MATCHES(m), .action = NFT_DO_SET_FOUND, .field = NFT_FIELD_PRIORITY);
}

/* Adds the chain that sets the class for the second lookup of a cell: CLASSES_ANY if the peer's own
 * address has a class, and otherwise the class of the peer's longest matching prefix. */
static void want_second_class(struct writer *w, const struct tables_ip *t, struct end peer, bool v6)
{
	const struct nft_match is_any =
		nft_match_is(NFT_FIELD_PRIORITY, nft_value_number(CLASSES_ANY));

	begin_chain(w, peer.second_class);
	RULE(w, NFT_MATCHES(nft_match_not(is_any)), GOTO("any_class"));
	for (size_t i = 0; i < n_peer_maps(v6); i++)
		find_class(w, t, i, peer, v6);
}

static void allow_if(struct writer *w, struct nft_match m)
{
	RULE(w, NFT_MATCHES(m), GOTO("allowed"));
}

/* Adds a rule that looks up the packet's port range of this width. `m` must end with the port. */
static void allow_piece(struct writer *w, struct nft_match m, size_t width)
{
	m.other = nft_value_port((uint16_t)(blocks_port_sizes[width] - 1));
	allow_if(w, m);
}

static void allow_other_protocols(struct writer *w, struct nft_match m)
{
	RULE(w,
	     NFT_MATCHES(nft_match_not(is_byte(NFT_FIELD_PROTO, IPPROTO_TCP)),
			 nft_match_not(is_byte(NFT_FIELD_PROTO, IPPROTO_UDP)),
			 nft_match_not(is_byte(NFT_FIELD_PROTO, IPPROTO_SCTP)), m),
	     GOTO("allowed"));
}

static void try_class(struct writer *w, const struct tables_ip *t, enum netpol_direction d,
		      enum nft_field pod, enum nft_field port)
{
	const enum nft_field class = NFT_FIELD_PRIORITY;

	allow_if(w, NFT_MATCH_IN(t->all[d].name, pod, class));
	for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
		allow_piece(w, NFT_MATCH_IN(t->ports[d][i].name, pod, class, NFT_FIELD_PROTO, port),
			    i);
	allow_if(w, NFT_MATCH_IN(t->protocols[d].name, pod, class, NFT_FIELD_PROTO));
	allow_other_protocols(w, NFT_MATCH_IN(t->others[d].name, pod, class));
}

/* Adds the rules that look up shared port sets. They never match for a class without a port set. */
static void try_portset(struct writer *w, const struct tables_ip *t, enum netpol_direction d,
			enum nft_field pod, enum nft_field port)
{
	const enum nft_field number = NFT_FIELD_PRIORITY;

	RULE(w, NFT_MATCHES({{pod, NFT_FIELD_PRIORITY}, NFT_TEST_MAP, .set = t->portsets[d].name}),
	     .action = NFT_DO_SET_FOUND, .field = number);
	for (size_t i = 0; i < BLOCKS_PORT_SIZES; i++)
		allow_piece(w, NFT_MATCH_IN(t->shared_ports[i].name, number, NFT_FIELD_PROTO, port),
			    i);
	allow_if(w, NFT_MATCH_IN(t->shared_protocols.name, number, NFT_FIELD_PROTO));
	allow_other_protocols(w, NFT_MATCH_IN(t->shared_others.name, number));
}

/* Adds the chain that judges one direction. With `answer`, the packet's sender is the server. */
static void want_side(struct writer *w, const struct tables_ip *t, enum netpol_direction d,
		      bool answer, bool v6)
{
	const struct end client = end_of(!answer, v6), server = end_of(answer, v6),
			 pod = d == NETPOL_IN ? server : client,
			 peer = d == NETPOL_IN ? client : server;
	const char *reason = d == NETPOL_IN ? "no NetworkPolicy allows this ingress"
					    : "no NetworkPolicy allows this egress";

	begin_chain(w, answer ? answers[d] : sides[d]);
	RULE(w, NFT_MATCHES(nft_match_is(client.type, nft_value_number(ROUTE_LOCAL))), ACCEPT,
	     .comment = "a node reaches its own pods");
	set_class(w, CLASSES_ANY);
	find_class(w, t, n_peer_maps(v6) - 1, peer, v6);
	try_class(w, t, d, pod.address, server.port);
	RULE(w, .action = NFT_DO_JUMP, .chain = peer.second_class);
	try_class(w, t, d, pod.address, server.port);
	find_class(w, t, n_peer_maps(v6) - 1, peer, v6); /* lookup 2 may have reset the class */
	try_portset(w, t, d, pod.address, server.port);
	set_class(w, 0);
	if (tables_has_liveness_routes(w->conf, v6)) {
		RULE(w, .action = NFT_DO_JUMP, .chain = pod.gone);
		RULE(w, NFT_MATCHES(nft_match_is(NFT_FIELD_PRIORITY, nft_value_number(GONE))),
		     GOTO("allowed"), .comment = "the isolated pod is gone");
	}
	if (answer) {
		RULE(w, GOTO(counters[NETPOL_DROP_ENDED]));
		return;
	}
	RULE(w, .action = NFT_DO_JUMP, .chain = probes[d]);
	RULE(w, .action = NFT_DO_JUMP, .chain = "logging");
	RULE(w, GOTO(counters[d]));
	begin_chain(w, counters[d]);
	deny(w, reason);
	begin_optional_chain(w, probes[d]); /* denies our own probes, without count or log */
	RULE(w, NFT_MATCHES(own_rules_match(OWN_TRAFFIC_PROVEN)), .action = denial(w),
	     .comment = reason);
}

/* Adds the jumps for isolated pods to the current chain, and then the chains that they jump to. */
static void want_sides(struct writer *w, const struct tables_ip *t, bool answer, bool v6)
{
	const char *const *chains = answer ? answers : sides;

	RULE(w,
	     NFT_MATCHES(NFT_MATCH_IN(t->selected[NETPOL_OUT].name, end_of(!answer, v6).address)),
	     .action = NFT_DO_JUMP, .chain = chains[NETPOL_OUT]);
	RULE(w, NFT_MATCHES(NFT_MATCH_IN(t->selected[NETPOL_IN].name, end_of(answer, v6).address)),
	     .action = NFT_DO_JUMP, .chain = chains[NETPOL_IN]);
	want_side(w, t, NETPOL_IN, answer, v6);
	want_side(w, t, NETPOL_OUT, answer, v6);
}

/* Adds the rule that detects a TCP reply without SYN by its ports: see local_pods_is_answer(). */
static void jump_if_answer(struct writer *w, bool v6)
{
	const struct nft_value low = nft_value_port(NETPOL_CLIENT_PORTS - 1);
	const struct nft_match no_syn = {{NFT_FIELD_TCP_FLAGS}, .other = {{(uint8_t)~TCP_SYN}}};

	RULE(w,
	     NFT_MATCHES(is_byte(NFT_FIELD_PROTO, IPPROTO_TCP), no_syn,
			 {{NFT_FIELD_SPORT}, NFT_TEST_RANGE, .other = low},
			 {{NFT_FIELD_DPORT}, NFT_TEST_RANGE, true, .other = low},
			 nft_match_saddr(&w->conf->subnet[v6]),
			 nft_match_daddr(&w->conf->subnet[v6])),
	     .action = NFT_DO_JUMP, .chain = "answer");
}

/* Adds a chain that logs denials, with a rate limit per address pair so that a flood hides no other
 * pair. An audit also logs repeats, whose count the agent corrects (agent/netpol/log.h). */
static void want_logging(struct writer *w, const char *chain, struct nft_match logged)
{
	const struct nft_match rate = {.test = NFT_TEST_RATE,
				       .value = nft_value_number(LOGS_PER_S)};
	struct nft_match add = logged;

	add.test = NFT_TEST_ADD;
	begin_optional_chain(w, chain); /* logging needs the modules nft_limit and nft_log */
	if (w->conf->audit && w->table.family != FW_BRIDGE)
		RULE(w, NFT_MATCHES(logged, rate), .action = NFT_DO_LOG);
	RULE(w, NFT_MATCHES(nft_match_not(logged), rate, add), .action = NFT_DO_LOG);
}

static struct nft_match is_known_connection(void)
{
	return nft_match_not(nft_match_bits(NFT_FIELD_CT_STATE, 0, CT_ESTABLISHED_RELATED));
}

/* Adds the chain that drops an isolated pod's connections that have the mark NETPOL_ENDED. */
static void want_marked(struct writer *w, const struct tables_ip *t, bool v6)
{
	begin_chain(w, "marked");
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		RULE(w, NFT_MATCHES(NFT_MATCH_IN(t->selected[d].name, NFT_FIELD_SADDR(v6))),
		     GOTO(counters[NETPOL_DROP_ENDED]));
		RULE(w, NFT_MATCHES(NFT_MATCH_IN(t->selected[d].name, NFT_FIELD_DADDR(v6))),
		     GOTO(counters[NETPOL_DROP_ENDED]));
	}
}

/* Adds a base chain. Its first two rules accept nearly all packets, to keep the cost low. */
static void want_hook(struct writer *w, const char *name, enum fw_hook hook, int32_t priority,
		      bool v6)
{
	const struct cidr *subnet = &w->conf->subnet[v6];
	const struct nft_match known[] = {is_known_connection(),
					  nft_match_bits(NFT_FIELD_CT_MARK, 0, NETPOL_ENDED)};

	begin_hook(w, name, hook, priority);
	RULE(w, .matches = known, .n_matches = w->conf->audit ? 1 : 2, ACCEPT);
	RULE(w,
	     NFT_MATCHES(nft_match_not(nft_match_saddr(subnet)),
			 nft_match_not(nft_match_daddr(subnet))),
	     ACCEPT);
	RULE(w, GOTO("judge"));
}

static void want_ip(struct writer *w, const struct tables_ip *t, bool v6)
{
	const struct nft_set *sets[TABLES_SETS_MAX];
	size_t n = ip_sets(t, sets);

	sets[n++] = &t->logged;
	begin_table(w, sets, n);
	want_hook(w, "post", FW_HOOK_POSTROUTING, PRIORITY_POST, v6);
	want_hook(w, "input", FW_HOOK_INPUT, PRIORITY_INPUT, v6);
	begin_optional_chain(w, "repeated_probe"); /* no nat chain sees a repeated probe */
	own_rules_keep_hops(w->chain, &w->conf->subnet[v6], w->a);
	begin_chain(w, "judge");
	if (!w->conf->audit)
		RULE(w, NFT_MATCHES(nft_match_bits(NFT_FIELD_CT_MARK, NETPOL_ENDED, NETPOL_ENDED)),
		     .action = NFT_DO_JUMP, .chain = "marked");
	RULE(w, NFT_MATCHES(is_known_connection()), ACCEPT);
	RULE(w, .action = NFT_DO_JUMP, .chain = "repeated_probe");
	if (v6)
		accept_icmp6(w, UINT8_MAX, NEIGHBOUR_SOLICIT, NEIGHBOUR_ADVERT);
	if (!w->conf->audit)
		jump_if_answer(w, v6);
	want_sides(w, t, false, v6);
	if (!w->conf->audit) {
		begin_chain(w, "answer");
		want_sides(w, t, true, v6);
		want_marked(w, t, v6);
	}
	want_second_class(w, t, end_of(true, v6), v6);
	want_second_class(w, t, end_of(false, v6), v6);
	begin_chain(w, "any_class");
	set_class(w, CLASSES_ANY);
	if (tables_has_liveness_routes(w->conf, v6)) {
		want_gone(w, end_of(true, v6), v6);
		want_gone(w, end_of(false, v6), v6);
	}
	want_logging(w, "logging",
		     NFT_MATCH_IN(t->logged.name, NFT_FIELD_SADDR(v6), NFT_FIELD_DADDR(v6)));
	begin_chain(w, "allowed");
	set_class(w, 0);
	begin_chain(w, counters[NETPOL_DROP_ENDED]);
	deny(w, "a NetworkPolicy has ended this connection");
}

/* ---- the table of the bridge ---- */

/* Adds the chains that redirect bridged packets of isolated pods to the node. They recognize a
 * broadcast by its IP address, because a pod can send unicast to the broadcast MAC address. */
static void want_detour(struct writer *w, const struct tables_bridge *t)
{
	begin_hook(w, "local", FW_HOOK_PREROUTING, PRIORITY_DETOUR);
	if (w->conf->has_realms) /* a route shows that br_netfilter has handled the packet */
		RULE(w, NFT_MATCHES(nft_match_is(NFT_FIELD_REALM, nft_value_number(0))), ACCEPT);
	RULE(w, NFT_MATCHES(is_byte(NFT_FIELD_PACKET_TYPE, PACKET_TO_HOST)), ACCEPT);
	accept_icmp6(w, UINT8_MAX, NEIGHBOUR_SOLICIT, NEIGHBOUR_ADVERT);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const char *isolated = t->isolated[v6].name;
		const struct ip last = cidr_last(&w->conf->subnet[v6]);
		struct nft_match to_pod = {{NFT_FIELD_DADDR(v6)},
					   NFT_TEST_RANGE,
					   .value = nft_value_ip(&w->conf->subnet[v6].ip),
					   .other = nft_value_ip(&last)};

		if (!cidr_is_set(&w->conf->subnet[v6]))
			continue;
		if (!v6)
			to_pod.other.b[3]--; /* exclude the subnet's broadcast address */
		RULE(w,
		     NFT_MATCHES(is_ether(ETHER_IP(v6)),
				 NFT_MATCH_IN(isolated, NFT_FIELD_DADDR(v6))),
		     GOTO("to_node"));
		RULE(w,
		     NFT_MATCHES(is_ether(ETHER_IP(v6)),
				 NFT_MATCH_IN(isolated, NFT_FIELD_SADDR(v6)), to_pod),
		     GOTO("to_node"));
	}
	begin_chain(w, "to_node");
	RULE(w, .action = NFT_DO_SET, .field = NFT_FIELD_MAC_DADDR,
	     .value = nft_value_mac(&w->conf->bridge_mac));
	RULE(w, .action = NFT_DO_SET, .field = NFT_FIELD_PACKET_TYPE,
	     .value = nft_value_byte(PACKET_TO_HOST));
}

static const struct nft_match to_group = {
	{NFT_FIELD_MAC_DADDR}, .value = {{1}}, .other = {{0xfe, 0xff, 0xff, 0xff, 0xff, 0xff}}};

static const struct cidr link_local = {{{0xfe, 0x80}}, 10}, multicast6 = {{{0xff}}, 8};

/* Matches link-local UDP, such as mDNS and SSDP, but not ICMPv6 with its router advertisements. */
#define LINK_LOCAL_UDP(w) \
	is_family(w, true), nft_match_saddr(&link_local), is_byte(NFT_FIELD_PROTO, IPPROTO_UDP)

/* Accepts link-local UDP. Only pods that allow all ingress get it, so forging gains no access. */
static void accept_discovery(struct writer *w, const struct tables_sources *t)
{
	const struct nft_match may_send = NFT_MATCH_IN(t->link_local.name, NFT_FIELD_IIF);

	RULE(w, NFT_MATCHES(LINK_LOCAL_UDP(w), nft_match_daddr(&multicast6), may_send), ACCEPT);
	RULE(w, NFT_MATCHES(LINK_LOCAL_UDP(w), nft_match_daddr(&link_local), may_send), ACCEPT);
}

/* Adds the chain for packets that are not for the receiving pod's address. Two kinds are dropped
 * uncounted, because no application misses them: IGMP, which Linux sends for each new bridge, and
 * packets that the bridge floods for an unknown MAC address, such as a deleted pod's. */
static void want_not_for_pod(struct writer *w, struct nft_match restricted)
{
	begin_chain(w, "not_for_pod");
	RULE(w, .action = NFT_DO_JUMP, .chain = "neighbours");
	RULE(w,
	     NFT_MATCHES(LINK_LOCAL_UDP(w), nft_match_daddr(&link_local),
			 nft_match_not(restricted)),
	     ACCEPT);
	RULE(w, NFT_MATCHES(to_group, is_family(w, false), is_byte(NFT_FIELD_PROTO, IPPROTO_IGMP)),
	     .action = denial(w), .comment = "IGMP for an isolated pod");
	RULE(w, NFT_MATCHES(to_group), GOTO(counters[NETPOL_DROP_MULTICAST]));
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (cidr_is_set(&w->conf->subnet[v6]))
			RULE(w,
			     NFT_MATCHES(is_ether(ETHER_IP(v6)),
					 nft_match_daddr(&w->conf->subnet[v6])),
			     .action = denial(w), .comment = "a flooded packet for another pod");
	}
	RULE(w, GOTO(counters[NETPOL_DROP_ADDRESS]));
}

/* Adds the source address check: a pod interface may send only from its own addresses. */
static void want_from_pod(struct writer *w, const struct tables_sources *t, int32_t priority)
{
	begin_hook(w, "from_pod", FW_HOOK_PREROUTING, priority);
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		RULE(w,
		     NFT_MATCHES(is_family(w, v6),
				 NFT_MATCH_IN(t->own[v6].name, NFT_FIELD_IIF, NFT_FIELD_SADDR(v6))),
		     ACCEPT);
	RULE(w, NFT_MATCHES(NFT_MATCH_IN(t->ports.name, NFT_FIELD_IIF)),
	     GOTO(counters[NETPOL_DROP_ADDRESS]));
}

static void accept_neighbour_discovery(struct writer *w)
{
	accept_icmp6(w, UINT8_MAX, NEIGHBOUR_SOLICIT, NEIGHBOUR_ADVERT);
	accept_icmp6(w, UINT8_MAX, ROUTER_SOLICIT, ROUTER_SOLICIT);
	accept_icmp6(w, 1, MLD_QUERY, MLD_DONE);
	accept_icmp6(w, 1, MLD2_REPORT, MLD2_REPORT);
}

/* Ends the chain for packets with a source that is not the pod's, and adds a chain to log them. */
static void deny_other_address(struct writer *w, const struct tables_sources *t)
{
	accept_discovery(w, t);
	RULE(w, .action = NFT_DO_JUMP, .chain = "logging");
	deny(w, "with NetworkPolicies a pod uses only its own address");
	begin_optional_chain(w, "logging");
	RULE(w, NFT_MATCHES({.test = NFT_TEST_RATE, .value = nft_value_number(SOURCE_LOGS_PER_S)}),
	     .action = NFT_DO_LOG);
}

static void want_bridge(struct writer *w, const struct tables_bridge *t)
{
	const struct nft_match restricted = NFT_MATCH_IN(t->unicast.name, NFT_FIELD_OIF);
	const struct nft_set *sets[TABLES_SETS_MAX];
	size_t n = bridge_sets(t, sets);

	sets[n++] = &t->logged;
	begin_table(w, sets, n);
	want_from_pod(w, &t->sources, PRIORITY_BRIDGE);
	begin_hook(w, "to_pod", FW_HOOK_POSTROUTING, PRIORITY_BRIDGE);
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		RULE(w,
		     NFT_MATCHES(is_ether(ETHER_IP(v6)),
				 NFT_MATCH_IN(t->sources.own[v6].name, NFT_FIELD_OIF,
					      NFT_FIELD_DADDR(v6))),
		     ACCEPT);
	RULE(w, NFT_MATCHES(to_group, nft_match_not(restricted)), ACCEPT);
	RULE(w, NFT_MATCHES(NFT_MATCH_IN(t->sources.ports.name, NFT_FIELD_OIF)),
	     GOTO("not_for_pod"));
	RULE(w, NFT_MATCHES(LINK_LOCAL_UDP(w), restricted), GOTO("not_for_pod"),
	     .comment = "an isolated router pod");
	want_not_for_pod(w, restricted);
	begin_chain(w, "neighbours");
	RULE(w, NFT_MATCHES(is_ether(ETHER_ARP)), ACCEPT);
	accept_neighbour_discovery(w);
	begin_chain(w, counters[NETPOL_DROP_ADDRESS]);
	RULE(w, .action = NFT_DO_JUMP, .chain = "neighbours");
	deny_other_address(w, &t->sources);
	begin_chain(w, counters[NETPOL_DROP_MULTICAST]);
	RULE(w, .action = NFT_DO_JUMP, .chain = "multicast_logging");
	deny(w, "only a pod that allows all ingress gets multicast");
	want_logging(w, "multicast_logging",
		     NFT_MATCH_IN(t->logged.name, NFT_FIELD_MAC_SADDR, NFT_FIELD_MAC_DADDR));
	if (!w->conf->audit)
		want_detour(w, t);
}

/* ---- the table of ptp pods ---- */

/* Adds the table for ptp pods. The table accepts neighbour discovery only from a link-local address
 * or ::, because the node would forward a forged solicitation with any other source. */
static void want_ptp(struct writer *w, const struct tables_sources *t)
{
	const struct nft_match unspecified =
		nft_match_is(NFT_FIELD_SADDR6, (struct nft_value){{0}});
	const struct nft_set *sets[TABLES_SETS_MAX];

	begin_table(w, sets, source_sets(t, sets));
	want_from_pod(w, t, PRIORITY_PTP);
	begin_chain(w, "neighbours");
	accept_neighbour_discovery(w);
	begin_chain(w, counters[NETPOL_DROP_ADDRESS]);
	RULE(w, NFT_MATCHES(is_family(w, true), nft_match_saddr(&link_local)),
	     .action = NFT_DO_JUMP, .chain = "neighbours");
	RULE(w, NFT_MATCHES(is_family(w, true), unspecified), .action = NFT_DO_JUMP,
	     .chain = "neighbours");
	deny_other_address(w, t);
}

void tables_want(const struct tables *t, const struct tables_conf *conf, struct arena *a,
		 struct netstate *ret)
{
	struct writer w = {.conf = conf, .a = a, .ret = ret};

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (t->ip[v6].used)
			want_ip(&w, &t->ip[v6], v6);
	}
	if (mac_is_set(&conf->bridge_mac))
		want_bridge(&w, &t->bridge);
	if (conf->ptp)
		want_ptp(&w, &t->ptp);
	ret->of[OBJECT_NFT_CHAIN].items = w.chains;
	ret->of[OBJECT_NFT_CHAIN].n = w.n_chains;
}
