/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the chains that judge connections, for the table of one IP family. */
#include <netinet/in.h>
#include <string.h>

#include "core/netpol/chains.h"
#include "core/netpol/classes.h"
#include "core/want/own_rules.h"
#include "model/firewall/own_traffic.h"

/* POST and INPUT run after DNAT in all kube-proxy modes, and before SNAT. IPVS is at input 99. */
#define PRIORITY_POST  95
#define PRIORITY_INPUT 101

/* A packet priority after the last lookup, which means: the pod's interface is gone. */
#define GONE 1

#define CT_ESTABLISHED 2 /* the kernel's NF_CT_STATE_BIT() of this state */
#define CT_RELATED     4
#define CT_REPLY       1 /* IP_CT_DIR_REPLY */
#define ROUTE_LOCAL    2 /* RTN_LOCAL, linux/rtnetlink.h */

static const char *const answers[NETPOL_DIRECTION__COUNT] = {"answer_in", "answer_out"};
static const char *const probes[NETPOL_DIRECTION__COUNT] = {"in_denied_probe", "out_denied_probe"};

/* Adds a rule that stores a class number in the packet's priority. */
static void set_class(struct chains *w, uint32_t number)
{
	RULE(w, .action = NFT_DO_SET, .field = NFT_FIELD_PRIORITY,
	     .value = nft_value_number(number));
}

/* The packet fields and chain names for either the source or the destination of a packet. */
struct end {
	enum nft_field address, head, type, port, link, link_index;
	const char *gone;	  /* the chain that looks up this end's liveness route */
	const char *is_node;	  /* the chain that accepts the packet if this end is the node */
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
				    .is_node = "source_is_node",
				    .second_class = "source_second_class"};
	return (struct end){.address = NFT_FIELD_DADDR(v6),
			    .head = v6 ? NFT_FIELD_DADDR6_HEAD : NFT_FIELD_DADDR4_HEAD,
			    .type = NFT_FIELD_DADDR_TYPE,
			    .port = NFT_FIELD_DPORT,
			    .link = NFT_FIELD_OIF,
			    .link_index = NFT_FIELD_OIF_INDEX,
			    .gone = "target_gone",
			    .is_node = "target_is_node",
			    .second_class = "target_second_class"};
}

static void return_unless_bridged(struct chains *w, struct end pod)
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
static void want_gone(struct chains *w, struct end pod, bool v6)
{
	struct nft_value head = {{0}};

	memcpy(head.b, nft_value_ip(&w->conf->subnet[v6].ip).b, LIVENESS_ROUTE_HEAD_BYTES(v6));
	chains_begin_optional(w, pod.gone); /* some kernels let no user namespace change packets */
	if (!w->conf->ptp) /* with ptp, only pods with a known interface have a marker route */
		return_unless_bridged(w, pod);
	RULE(w, .action = NFT_DO_SET, .field = pod.head, .value = {{LIVENESS_ROUTE_HEAD(v6)}});
	RULE(w, NFT_MATCHES(nft_match_is(pod.type, nft_value_number(LIVENESS_ROUTE_GONE(v6)))),
	     .action = NFT_DO_SET, .field = NFT_FIELD_PRIORITY, .value = nft_value_number(GONE));
	RULE(w, .action = NFT_DO_SET, .field = pod.head, .value = head);
}

/* Adds a rule that sets the packet's class if the map t->peers[i] has the peer's prefix. */
static void find_class(struct chains *w, const struct tables_ip *t, size_t i, struct end peer,
		       bool v6)
{
	const struct cidr prefix = {w->conf->subnet[v6].ip, (uint8_t)((i + 1) * BLOCKS_STEP)};
	struct nft_match m = {{peer.address}, NFT_TEST_MAP, .set = t->peers[i].name};

	m.other = nft_match_saddr(&prefix).other;
	RULE(w, NFT_MATCHES(m), .action = NFT_DO_SET_FOUND, .field = NFT_FIELD_PRIORITY);
}

/* Adds the chain that sets the class for the second lookup of a cell: CLASSES_ANY if the peer's own
 * address has a class, and otherwise the class of the peer's longest matching prefix. */
static void want_second_class(struct chains *w, const struct tables_ip *t, struct end peer, bool v6)
{
	const struct nft_match is_any =
		nft_match_is(NFT_FIELD_PRIORITY, nft_value_number(CLASSES_ANY));

	chains_begin(w, peer.second_class);
	RULE(w, NFT_MATCHES(nft_match_not(is_any)), GOTO("any_class"));
	for (size_t i = 0; i < tables_n_peer_maps(v6); i++)
		find_class(w, t, i, peer, v6);
}

static void allow_if(struct chains *w, struct nft_match m)
{
	RULE(w, NFT_MATCHES(m), GOTO("allowed"));
}

/* Adds a rule that looks up the packet's port range of this width. `m` must end with the port. */
static void allow_piece(struct chains *w, struct nft_match m, size_t width)
{
	m.other = nft_value_port((uint16_t)(blocks_port_sizes[width] - 1));
	allow_if(w, m);
}

static void allow_other_protocols(struct chains *w, struct nft_match m)
{
	RULE(w,
	     NFT_MATCHES(nft_match_not(nft_match_protocol(IPPROTO_TCP)),
			 nft_match_not(nft_match_protocol(IPPROTO_UDP)),
			 nft_match_not(nft_match_protocol(IPPROTO_SCTP)), m),
	     GOTO("allowed"));
}

static void try_class(struct chains *w, const struct tables_ip *t, enum netpol_direction d,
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
static void try_portset(struct chains *w, const struct tables_ip *t, enum netpol_direction d,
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

/* Adds the rules that accept a connection from the node. kubelet's probes come from the pods'
 * gateway address, so they also pass if the kernel refuses the chain of want_is_node(). */
static void accept_node(struct chains *w, struct end client, bool v6)
{
	const struct ip gateway = ip_add(&w->conf->subnet[v6].ip, 1);

	RULE(w, NFT_MATCHES(nft_match_is(client.address, nft_value_ip(&gateway))), ACCEPT,
	     .comment = "a node reaches its own pods");
	RULE(w, .action = NFT_DO_JUMP, .chain = client.is_node);
}

static void want_is_node(struct chains *w, struct end client)
{
	chains_begin_optional(w, client.is_node); /* the lookup needs the module nft_fib */
	RULE(w, NFT_MATCHES(nft_match_is(client.type, nft_value_number(ROUTE_LOCAL))), ACCEPT,
	     .comment = "a node reaches its own pods");
}

/* Adds the chain that judges one direction. With `answer`, the packet's sender is the server. */
static void want_side(struct chains *w, const struct tables_ip *t, enum netpol_direction d,
		      bool answer, bool v6)
{
	const struct end client = end_of(!answer, v6), server = end_of(answer, v6),
			 pod = d == NETPOL_IN ? server : client,
			 peer = d == NETPOL_IN ? client : server;
	const char *reason = d == NETPOL_IN ? "no NetworkPolicy allows this ingress"
					    : "no NetworkPolicy allows this egress";

	chains_begin(w, answer ? answers[d] : tables_sides[d]);
	set_class(w, CLASSES_ANY);
	find_class(w, t, tables_n_peer_maps(v6) - 1, peer, v6);
	try_class(w, t, d, pod.address, server.port);
	RULE(w, .action = NFT_DO_JUMP, .chain = peer.second_class);
	try_class(w, t, d, pod.address, server.port);
	find_class(w, t, tables_n_peer_maps(v6) - 1, peer,
		   v6); /* lookup 2 may have reset the class */
	try_portset(w, t, d, pod.address, server.port);
	set_class(w, 0);
	accept_node(w, client, v6);
	if (tables_has_liveness_routes(w->conf, v6)) {
		RULE(w, .action = NFT_DO_JUMP, .chain = pod.gone);
		RULE(w, NFT_MATCHES(nft_match_is(NFT_FIELD_PRIORITY, nft_value_number(GONE))),
		     GOTO("allowed"), .comment = "the isolated pod is gone");
	}
	if (answer) {
		RULE(w, GOTO(chains_counters[NETPOL_DROP_ENDED]));
		return;
	}
	RULE(w, .action = NFT_DO_JUMP, .chain = probes[d]);
	RULE(w, .action = NFT_DO_JUMP, .chain = "logging");
	RULE(w, GOTO(chains_counters[d]));
	chains_begin(w, chains_counters[d]);
	chains_deny(w, reason);
	chains_begin_optional(w, probes[d]); /* denies our own probes, without count or log */
	RULE(w, NFT_MATCHES(own_rules_match(OWN_TRAFFIC_PROVEN)), .action = chains_denial(w),
	     .comment = reason);
}

/* Adds the jumps for isolated pods to the current chain, and then the chains that they jump to. */
static void want_sides(struct chains *w, const struct tables_ip *t, bool answer, bool v6)
{
	const char *const *chains = answer ? answers : tables_sides;

	RULE(w,
	     NFT_MATCHES(NFT_MATCH_IN(t->selected[NETPOL_OUT].name, end_of(!answer, v6).address)),
	     .action = NFT_DO_JUMP, .chain = chains[NETPOL_OUT]);
	RULE(w, NFT_MATCHES(NFT_MATCH_IN(t->selected[NETPOL_IN].name, end_of(answer, v6).address)),
	     .action = NFT_DO_JUMP, .chain = chains[NETPOL_IN]);
	want_side(w, t, NETPOL_IN, answer, v6);
	want_side(w, t, NETPOL_OUT, answer, v6);
	want_is_node(w, end_of(!answer, v6));
}

/* Adds the rule that detects a TCP reply without SYN by its ports: see local_pods_is_answer(). */
static void jump_if_answer(struct chains *w, bool v6)
{
	const struct nft_value low = nft_value_port(NETPOL_CLIENT_PORTS - 1);

	RULE(w,
	     NFT_MATCHES(nft_match_protocol(IPPROTO_TCP), nft_match_syn(false),
			 {{NFT_FIELD_SPORT}, NFT_TEST_RANGE, .other = low},
			 {{NFT_FIELD_DPORT}, NFT_TEST_RANGE, true, .other = low},
			 nft_match_saddr(&w->conf->subnet[v6]),
			 nft_match_daddr(&w->conf->subnet[v6])),
	     .action = NFT_DO_JUMP, .chain = "answer");
}

static struct nft_match has_ct_state(uint32_t states)
{
	return nft_match_not(nft_match_bits(NFT_FIELD_CT_STATE, 0, states));
}

/* Adds the chain that drops an isolated pod's connections that have the mark NETPOL_ENDED. */
static void want_marked(struct chains *w, const struct tables_ip *t, bool v6)
{
	chains_begin(w, "marked");
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		RULE(w, NFT_MATCHES(NFT_MATCH_IN(t->selected[d].name, NFT_FIELD_SADDR(v6))),
		     GOTO(chains_counters[NETPOL_DROP_ENDED]));
		RULE(w, NFT_MATCHES(NFT_MATCH_IN(t->selected[d].name, NFT_FIELD_DADDR(v6))),
		     GOTO(chains_counters[NETPOL_DROP_ENDED]));
	}
}

/* Adds a base chain. Its first two rules accept most packets, to keep the cost low. */
static void want_hook(struct chains *w, const char *name, enum fw_hook hook, int32_t priority,
		      bool v6)
{
	const struct cidr *subnet = &w->conf->subnet[v6];
	const struct nft_match known[] = {
		nft_match_protocol(IPPROTO_TCP), nft_match_not(nft_match_first_segment()),
		has_ct_state(CT_ESTABLISHED), nft_match_bits(NFT_FIELD_CT_MARK, 0, NETPOL_ENDED)};

	chains_begin_hook(w, name, hook, priority);
	RULE(w, .matches = known, .n_matches = ARRAY_SIZE(known) - w->conf->audit, ACCEPT);
	RULE(w,
	     NFT_MATCHES(nft_match_not(nft_match_saddr(subnet)),
			 nft_match_not(nft_match_daddr(subnet))),
	     ACCEPT);
	RULE(w, GOTO("judge"));
}

/* Adds the chain that selects the packets that need a verdict. Conntrack reports a new connection
 * as established if it has an old entry with the same ports. So each SYN gets a verdict. In other
 * protocols, any packet of the client may be the first, so each gets a verdict. An audit judges
 * only the first of those, because it counts connections. */
static void want_judge(struct chains *w)
{
	chains_begin(w, "judge");
	if (!w->conf->audit)
		RULE(w, NFT_MATCHES(nft_match_bits(NFT_FIELD_CT_MARK, NETPOL_ENDED, NETPOL_ENDED)),
		     .action = NFT_DO_JUMP, .chain = "marked");
	RULE(w, NFT_MATCHES(nft_match_protocol(IPPROTO_TCP), nft_match_first_segment()),
	     GOTO("verdict"));
	RULE(w, NFT_MATCHES(nft_match_byte(NFT_FIELD_CT_DIRECTION, CT_REPLY)), ACCEPT);
	RULE(w, NFT_MATCHES(has_ct_state(CT_RELATED | (w->conf->audit ? CT_ESTABLISHED : 0))),
	     ACCEPT);
	RULE(w, GOTO("verdict"));
}

void chains_want_ip(struct chains *w, const struct tables_ip *t, bool v6)
{
	want_hook(w, "post", FW_HOOK_POSTROUTING, PRIORITY_POST, v6);
	want_hook(w, "input", FW_HOOK_INPUT, PRIORITY_INPUT, v6);
	want_judge(w);
	chains_begin_optional(w, "repeated_probe"); /* no nat chain sees a repeated probe */
	own_rules_keep_hops(w->chain, &w->conf->subnet[v6], w->a);
	chains_begin(w, "verdict");
	RULE(w, .action = NFT_DO_JUMP, .chain = "repeated_probe");
	if (v6)
		chains_accept_icmp6(w, UINT8_MAX, NFT_NEIGHBOUR_SOLICIT, NFT_NEIGHBOUR_ADVERT);
	if (!w->conf->audit)
		jump_if_answer(w, v6);
	want_sides(w, t, false, v6);
	if (!w->conf->audit) {
		chains_begin(w, "answer");
		want_sides(w, t, true, v6);
		want_marked(w, t, v6);
	}
	want_second_class(w, t, end_of(true, v6), v6);
	want_second_class(w, t, end_of(false, v6), v6);
	chains_begin(w, "any_class");
	set_class(w, CLASSES_ANY);
	if (tables_has_liveness_routes(w->conf, v6)) {
		want_gone(w, end_of(true, v6), v6);
		want_gone(w, end_of(false, v6), v6);
	}
	chains_want_logging(w, "logging",
			    NFT_MATCH_IN(t->logged.name, NFT_FIELD_SADDR(v6), NFT_FIELD_DADDR(v6)));
	chains_begin(w, "allowed");
	set_class(w, 0);
	chains_begin(w, chains_counters[NETPOL_DROP_ENDED]);
	chains_deny(w, "a NetworkPolicy has ended this connection");
}
