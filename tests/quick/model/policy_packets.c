/* SPDX-License-Identifier: Apache-2.0 */
/* For each pair of policies, and each packet: the rules of `on` drop what those of `audit` count,
 * the predicates of core/netpol/packets.h say the same, and the log names it. */
#include "policy_cases.h"

#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_log.h>
#include <netinet/tcp.h>

#include "core/netpol/counted.h"
#include "core/netpol/packets.h"
#include "core/netpol/say.h"
#include "core/netpol/senders.h"
#include "wire/nl/nflog.h"

#define PODS	       3 /* the last one is a router */
#define CT_ESTABLISHED 2

static const char *const specs[] = {
	NULL,
	"policyTypes: [Ingress, Egress]",
	"ingress: [{}]",
	"ingress: [{ports: [{port: 80}]}]",
	"ingress: [{}], egress: [{}]",
	"policyTypes: [Egress], egress: [{to: [{podSelector: {}}]}]",
	"ingress: [{from: [{ipBlock: {cidr: 'fe80::/10'}}, {ipBlock: {cidr: 10.8.0.0/24}}]}]",
};

/* The pods come first, and groups last. */
#define ADDRESSES   9
#define FIRST_GROUP 6
static const char *const addresses[IPV__COUNT][ADDRESSES] = {
	{"10.0.1.2", "10.0.1.3", "10.0.1.4", "10.0.1.99", "10.8.0.2", "169.254.0.1", "224.0.0.251",
	 "10.0.1.255", "255.255.255.255"},
	{"fd00:1::2", "fd00:1::3", "fd00:1::4", "fd00:1::99", "fd08::2", "fe80::1", "ff02::fb",
	 "ff02::1", "ff05::c"},
};
static const char *const spaces[PODS] = {"p0", "p1", "vpn"};

static struct node audit;
static struct nft_value field[NFT_FIELD__COUNT];
static size_t n_counted[NETPOL_DROP__COUNT + 1];

static void begin(struct node *node, enum netpol_mode mode)
{
	node_init(node, mode);
	node_tell(node, (struct netpol_news){NETPOL_NEWS_MODE, .mode = mode, .routers = "vpn\n"});
	node_put_policy(node, "other", "other", "{}");
	for (uint32_t i = 0; i < PODS; i++) {
		const struct node_pod pod = {spaces[i], "pod", .ip = addresses[IPV4][i],
					     .ip6 = addresses[IPV6][i],
					     .annotations = i ? NETPOL_ROUTER "=true" : NULL};

		node->ports[node->n_ports++] = (struct port){
			10 + i, .pod = true, .ip = {node_ip(pod.ip), node_ip(pod.ip6)},
			.owner = node_put_pod(node, &pod)};
	}
	node_list(node, ~0u);
	node_settle(node);
}

static void set_policy(size_t pod, const char *spec)
{
	struct node *const nodes[] = {&n, &audit};

	for (size_t i = 0; i < ARRAY_SIZE(nodes); i++) {
		const uint64_t id = node_put_policy(nodes[i], spaces[pod], "q",
						    arena_printf(&arena, "{%s}", spec ?: ""));

		if (!spec)
			node_delete(nodes[i], id, NETPOL_POLICY);
		node_settle(nodes[i]);
		node_list(nodes[i], netpol_missing(&nodes[i]->np));
		node_settle(nodes[i]);
	}
}

static int begin_both(void **state)
{
	(void)state;
	begin(&n, NETPOL_ON);
	begin(&audit, NETPOL_AUDIT);
	return 0;
}

static int end_both(void **state)
{
	node_fini(&audit);
	return teardown(state);
}

static void set_packet(const struct netpol_flow *f, uint16_t from_port)
{
	const bool v6 = !ip_is_v4(&f->from);

	memset(field, 0, sizeof(field));
	field[NFT_FIELD_ETHER_TYPE] = nft_value_port(v6 ? 0x86dd : 0x0800);
	field[NFT_FIELD_SADDR(v6)] = nft_value_ip(&f->from);
	field[NFT_FIELD_DADDR(v6)] = nft_value_ip(&f->to);
	field[NFT_FIELD_PROTO] = nft_value_byte(f->protocol);
	field[NFT_FIELD_SPORT] = nft_value_port(from_port);
	field[NFT_FIELD_DPORT] = nft_value_port(f->port);
	field[NFT_FIELD_TCP_FLAGS] = nft_value_byte(TH_SYN);
}

/* Returns the verdict in `on`. */
static struct node_verdict walk_both(enum fw_family family, const char *chain)
{
	const struct node_verdict on = node_walk(&n, family, chain, field),
				  would = node_walk(&audit, family, chain, field);

	assert_false(would.dropped);
	assert_int_equal(would.counted, on.counted);
	assert_int_equal(would.logged, on.counted != NETPOL_DROP__COUNT);
	assert_int_equal(would.logged, on.logged);
	n_counted[on.counted]++;
	return on;
}

/* "" = it passes. */
static const char *line_of(const struct netpol_packet *p)
{
	words[0] = '\0';
	say_bridge_denied(&(struct say_names){netpol_own(&audit.np)}, p, &TEXT(words));
	return words;
}

static bool check_port(const struct local_pods *own, const struct local_pod *p,
		       const struct netpol_flow *f, bool group, bool to_pod)
{
	const bool passes =
		to_pod ? packets_may_receive(p, own->subnet, f) : packets_may_send(p, f);
	const bool flooded =
		to_pod && !group && cidr_contains(&own->subnet[!ip_is_v4(&f->to)], &f->to);
	struct node_verdict verdict;

	set_packet(f, 40000);
	field[NFT_FIELD_MAC_DADDR].b[0] = group;
	field[to_pod ? NFT_FIELD_OIF : NFT_FIELD_IIF] = nft_value_name(p->port_name);
	verdict = walk_both(FW_BRIDGE, to_pod ? "to_pod" : "from_pod");
	assert_int_equal(verdict.dropped, !passes);
	assert_int_equal(verdict.logged, !passes && !flooded);
	if (verdict.logged) {
		assert_int_equal(verdict.counted,
				 group && to_pod ? NETPOL_DROP_MULTICAST : NETPOL_DROP_ADDRESS);
		line_of(&(struct netpol_packet){*f, 0, p->ifindex, to_pod});
		assert_has(words, p->pod.item->profile->namespace);
	}
	return passes;
}

static void check_bridge(const struct netpol_flow *f, bool group)
{
	const struct local_pods *own = netpol_own(&audit.np);
	bool forged = false, source_matters = false;

	for (const struct local_pod *p = own->v; p < own->v + own->n; p++) {
		forged |= check_port(own, p, f, group, false) && !p->routes &&
			  local_pods_at(own, &f->from) != p;
		source_matters |=
			check_port(own, p, f, group, true) && !judge_allows_all(&p->pod, NETPOL_IN);
	}
	assert_false(forged && source_matters);
}

static void check_connection(const struct netpol_flow *f)
{
	const enum fw_family family = ip_is_v4(&f->to) ? FW_IP : FW_IP6;
	const struct netpol_flow back = {f->to, f->from, f->protocol, 40000};
	const struct local_pods *own = netpol_own(&audit.np);
	const bool ends = packets_judge_established(own, f, back.port, false).verdict.denied;

	set_packet(f, back.port);
	assert_int_equal(walk_both(family, "post").dropped, ends);
	assert_true(!ends || packets_has_isolated_end(own, f));
	if (f->protocol == IPPROTO_TCP && local_pods_is_answer(own, &back, f->port))
		assert_int_equal(
			packets_judge_established(own, &back, f->port, true).verdict.denied,
			!node_passes_later(&n, &back, f->port));
	for (int reply = 0; reply < 2; reply++) {
		set_packet(reply ? &back : f, reply ? f->port : back.port);
		field[NFT_FIELD_CT_STATE] = nft_value_number(CT_ESTABLISHED);
		field[NFT_FIELD_CT_DIRECTION] = nft_value_byte(reply);
		if (f->protocol == IPPROTO_TCP) /* an old entry admits no SYN */
			assert_int_equal(walk_both(family, "post").dropped,
					 local_pods_judge(own, reply ? &back : f).denied);
		field[NFT_FIELD_TCP_FLAGS] = nft_value_byte(TH_ACK | (reply ? TH_SYN : 0));
		assert_int_equal(node_walk(&n, family, "post", field).dropped,
				 ends && !reply && f->protocol == IPPROTO_UDP);
		assert_int_equal(node_walk(&audit, family, "post", field).counted,
				 NETPOL_DROP__COUNT);
		field[NFT_FIELD_CT_MARK] = nft_value_number(NETPOL_ENDED);
		assert_int_equal(node_walk(&n, family, "post", field).dropped,
				 packets_has_isolated_end(own, f));
		assert_false(node_walk(&audit, family, "post", field).dropped);
	}
}

static void check_all(bool v6, uint8_t protocol)
{
	for (size_t from = 0; from < FIRST_GROUP; from++) {
		for (size_t to = 0; to < ADDRESSES; to++) {
			const struct netpol_flow f = {node_ip(addresses[v6][from]),
						      node_ip(addresses[v6][to]), protocol, 80};

			check_bridge(&f, to >= FIRST_GROUP);
			check_connection(&f);
		}
	}
}

static void rules_audit_and_predicates_agree(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(specs) * ARRAY_SIZE(specs); i++) {
		set_policy(0, specs[i / ARRAY_SIZE(specs)]);
		set_policy(2, specs[i % 2]);
		set_policy(1, specs[i % ARRAY_SIZE(specs)]);
		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			check_all(v6, IPPROTO_TCP);
			check_all(v6, IPPROTO_UDP);
		}
	}
	for (size_t why = 0; why <= NETPOL_DROP__COUNT; why++)
		assert_true(why == NETPOL_DROP_ENDED || n_counted[why] > 100);
}

static const char *udp(const char *from, const char *to, uint32_t pod, bool to_pod)
{
	return line_of(&(struct netpol_packet){
		{node_ip(from), node_ip(to), IPPROTO_UDP, 5353}, 0, 10 + pod, to_pod});
}

static void the_log_names_cause_and_fix(void **state)
{
	(void)state;
	assert_string_equal(udp("fe80::1", "ff02::fb", 0, false), "");
	assert_string_equal(udp("10.8.0.2", "10.0.1.3", PODS, false), "");
	assert_has(udp("10.8.0.2", "10.0.1.3", 0, false),
		   "from=p0/pod to=p1/pod port=5353/udp direction=egress policies=- "
		   "why=\"its source 10.8.0.2 is not");
	assert_has(words,
		   "loden-router, and its namespace in the ConfigMap key network-policy-routers");
	assert_has(udp("10.0.1.2", "10.8.0.2", 1, true), "its destination 10.8.0.2 is not");
	assert_has(words, "network-policy-routers lists the namespace p1\"");
	assert_has(udp(NULL, NULL, 0, false), "from=p0/pod to=- port=- direction=egress");
	assert_has(udp(NULL, NULL, 0, true), "from=- to=p0/pod port=- direction=ingress");
	set_policy(0, "policyTypes: [Ingress, Egress]");
	set_policy(1, "ingress: [{}]");
	assert_has(udp("fe80::1", "ff02::fb", 0, false), "is link-local");
	assert_string_equal(udp("10.0.1.4", "224.0.0.251", 1, true), "");
	set_policy(1, "");
	assert_has(udp("10.0.1.4", "224.0.0.251", 1, true),
		   "from=vpn/pod to=p1/pod port=5353/udp direction=ingress policies=q "
		   "why=\"multicast");
	assert_has(words, "Also affected: p0/pod\"");
}

static const char *senders_text(const struct senders *s, uint64_t now_ms)
{
	words[0] = '\0';
	CONDITIONS_AS_TEXT(&TEXT(words),
			   senders_conditions(s, netpol_own(&n.np), true, now_ms, found));
	return words;
}

static void sends(struct senders *s, uint32_t ifindex, const char *from, bool to_pod,
		  uint64_t now_ms)
{
	senders_see(s, netpol_own(&n.np),
		    &(struct netpol_packet){flow(from, "10.0.1.9", 80), 1, ifindex, to_pod},
		    now_ms);
}

static void the_status_names_each_pod_with_a_foreign_source(void **state _unused_)
{
	_cleanup_(senders_fini) struct senders s = {0};

	sends(&s, 10, "10.0.1.2", false, 1);
	sends(&s, 10, "10.8.0.2", true, 1);
	sends(&s, 12, "10.8.0.2", false, 1); /* a router */
	sends(&s, 99, "10.8.0.2", false, 1);
	assert_string_equal(senders_text(&s, 1), "");
	sends(&s, 10, "10.8.0.2", false, 1);
	sends(&s, 11, NULL, false, 2);
	sends(&s, 10, "10.8.0.3", false, 3);
	assert_has(senders_text(&s, 3), "Loden drops: p0/pod (10.8.0.2), p1/pod (no address)");
	assert_has(senders_text(&s, 2 + SENDERS_SHOWN_MS), "Loden drops: p0/pod (10.8.0.2). ");
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_ON, .routers = "p1\n"});
	n.ports[0].ifindex = 20; /* a new sandbox */
	node_settle(&n);
	assert_string_equal(senders_text(&s, 3), "");
}

static void many_senders_share_conditions(void **state _unused_)
{
	_cleanup_(senders_fini) struct senders s = {0};

	for (uint32_t i = 0; i < 30; i++) {
		const char *name = arena_printf(&arena, "%060u", i);

		add_port(arena_printf(&arena, "10.0.1.%u", 10 + i),
			 node_put_pod(&n, &(struct node_pod){"shop", name}));
		node_settle(&n);
		sends(&s, 10 + i, "10.8.0.2", false, 1);
	}
	assert_has(senders_text(&s, 1), "023 (10.8.0.2) and 6 more");
}

/* A recheck finds the connections from `first` to before `end`. */
static size_t count_new(struct counted *c, uint16_t first, uint16_t end)
{
	struct netpol_packet p = {flow("10.0.2.2", "10.0.1.2", 80)};
	size_t n_new = 0;

	counted_rotate(c);
	for (p.from_port = first; p.from_port < end; p.from_port++)
		n_new += counted_is_new(c, &p);
	return n_new;
}

static void an_audit_counts_each_connection_once(void **state)
{
	_cleanup_(counted_fini) struct counted c = {0};

	(void)state;
	counted_add(&c, &(struct netpol_packet){flow("10.0.2.2", "10.0.1.2", 80), 1});
	counted_add(&c, &(struct netpol_packet){flow("10.0.2.2", "10.0.1.2", 0)});
	assert_false(
		counted_is_new(&c, &(struct netpol_packet){flow("10.0.2.2", "10.0.1.2", 0), 7}));
	assert_int_equal(count_new(&c, 0, 10), 9);
	assert_int_equal(count_new(&c, 5, 12), 2);
	assert_int_equal(count_new(&c, 0, 12), 5);
	assert_int_equal(count_new(&c, 0, 50000), 50000 - 12);
	assert_int_equal(count_new(&c, 0, 50000), 0);
	assert_int_equal(count_new(&c, 0, 50003), 3);
	assert_int_equal(c.now.n, LIMIT_NETPOL_COUNTED);
}

/* The kernel refuses these chains. */
static const char *refused(struct node *node, enum fw_family family, bool optional)
{
	const struct netstate *rules = &node->np.rules;
	struct retry retry;

	retry_init(&retry);
	for (size_t i = 0; i < rules->of[OBJECT_NFT_CHAIN].n; i++) {
		const struct op op = {OP_ADD, netstate_at(rules, OBJECT_NFT_CHAIN, i)};

		if (op.object.nft_chain->table.family != family ||
		    op.object.nft_chain->optional != optional)
			continue;
		retry_refused(&retry, &op, &(struct devmap){0}, "no module", 1, 1);
		support_refused(&node->np.support, &op, "no module");
	}
	words[0] = '\0';
	CONDITIONS_AS_TEXT(&TEXT(words), support_conditions(&node->np.support, rules, &retry,
							    &node->np.conf, found));
	return words;
}

static void refused_rules_are_reported(void **state)
{
	(void)state;
	assert_has(refused(&n, FW_IP6, false),
		   "no new pod can start, because the kernel refuses their rules: no module");
	assert_has(refused(&n, FW_BRIDGE, false), "is incomplete");
	assert_string_equal(refused(&n, FW_BRIDGE, true), "");
	assert_has(refused(&audit, FW_BRIDGE, false), "would be incomplete");
	assert_has(refused(&audit, FW_IP, false), "not audited");
}

static struct netpol_packet from_bridge_log(uint16_t port_attr, uint16_t ether_type, bool tagged)
{
	const uint8_t udp4[] = {0x45, [9] = IPPROTO_UDP, [12] = 10, 0, 1, 2, 10, 0, 1, 3, 0, 7, 0,
				53};
	const struct nfgenmsg head = {AF_BRIDGE};
	struct nl_buf b = NL_REQUEST;
	struct netpol_packet p;
	struct nl_msg m;

	nl_begin(&b, NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_PACKET, 0, 0, &head, sizeof(head));
	nl_put_be32(&b, NFULA_PACKET_HDR, (uint32_t)ether_type << 16);
	nl_put_be32(&b, port_attr, 10);
	if (tagged)
		nl_nest_end(&b, nl_nest(&b, NFULA_VLAN));
	nl_put(&b, NFULA_PAYLOAD, udp4, sizeof(udp4));
	nl_end(&b);
	assert_true(nl_msg_next(&(struct nl_bytes){b.bytes, b.len}, &m));
	assert_true(nl_nflog_decode(&m, &p));
	assert_int_equal(p.ifindex, 10);
	return p;
}

static void the_bridge_logs_port_and_direction(void **state)
{
	(void)state;
	assert_true(from_bridge_log(NFULA_IFINDEX_PHYSOUTDEV, 0x0800, false).to_pod);
	assert_false(from_bridge_log(NFULA_IFINDEX_PHYSINDEV, 0x0800, false).to_pod);
	assert_int_equal(from_bridge_log(NFULA_IFINDEX_OUTDEV, 0x0800, false).from_port, 7);
	assert_int_equal(from_bridge_log(NFULA_IFINDEX_INDEV, 0x0800, true).flow.port, 0);
	assert_int_equal(from_bridge_log(NFULA_IFINDEX_INDEV, 0x88cc, false).flow.port, 0);
}

static void prerouting_logs_the_interface(void **state)
{
	const uint8_t udp4[20] = {0x45};
	const struct nfgenmsg head = {AF_INET};
	struct netpol_packet p;
	struct nl_msg m;

	(void)state;
	for (uint32_t hook = 0; hook < 2; hook++) {
		struct nl_buf b = NL_REQUEST;

		nl_begin(&b, NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_PACKET, 0, 0, &head, sizeof(head));
		nl_put_be32(&b, NFULA_PACKET_HDR, 0x0800u << 16 | hook << 8);
		nl_put_be32(&b, NFULA_IFINDEX_INDEV, 10);
		nl_put(&b, NFULA_PAYLOAD, udp4, sizeof(udp4));
		nl_end(&b);
		assert_true(nl_msg_next(&(struct nl_bytes){b.bytes, b.len}, &m));
		assert_true(nl_nflog_decode(&m, &p));
		assert_int_equal(p.ifindex, hook ? 0 : 10);
	}
}

static void check_ptp(const struct local_pod *p, const struct netpol_flow *f)
{
	set_packet(f, 40000);
	field[NFT_FIELD_FAMILY] = nft_value_byte(ip_is_v4(&f->from) ? AF_INET : AF_INET6);
	field[NFT_FIELD_IIF] = nft_value_name(p->port_name);
	assert_int_equal(walk_both(FW_INET, "from_pod").dropped, p->ptp && !packets_may_send(p, f));
	assert_int_equal(walk_both(FW_BRIDGE, "from_pod").dropped,
			 !p->ptp && !packets_may_send(p, f));
}

/* The first pod and the router are of ptp, and the second is on the bridge. */
static void ptp_pods_have_the_same_source_check(void **state)
{
	(void)state;
	n.ports[0].place = n.ports[2].place = PORT_PTP;
	audit.ports[0].place = audit.ports[2].place = PORT_PTP;
	for (size_t spec = 0; spec < 2; spec++) {
		const struct local_pods *own;

		set_policy(0, specs[spec]);
		own = netpol_own(&n.np);
		for (size_t i = 0; i < (size_t)IPV__COUNT * FIRST_GROUP * ADDRESSES; i++) {
			const char *const *of = addresses[i % IPV__COUNT];
			const size_t pair = i / IPV__COUNT;
			const struct netpol_flow f = {node_ip(of[pair / ADDRESSES]),
						      node_ip(of[pair % ADDRESSES]), IPPROTO_UDP,
						      80};

			for (size_t pod = 0; pod < own->n; pod++)
				check_ptp(&own->v[pod], &f);
		}
	}
}

static void the_first_ptp_pod_waits_for_its_table(void **state)
{
	char why[200] = "";

	(void)state;
	add_port("10.0.1.2", db);
	node_settle(&n);
	assert_true(netpol_admits(&n.np, db, &TEXT(why)));
	n.ports[0].place = n.np.ports.v[0].place = PORT_PTP;
	assert_false(netpol_admits(&n.np, db, &TEXT(why)));
	node_settle(&n);
	assert_true(netpol_admits(&n.np, db, &TEXT(why)));
}

static void static_pods_may_share_a_uid(void **state)
{
	struct node_pod pod = {"shop", "static", "app=web",
			       .annotations = "kubernetes.io/config.mirror=1"};
	struct netpol_item told = {node_put_pod(&n, &pod), .ip = {node_ip("10.0.2.7")}};
	struct netpol_news news = {NETPOL_NEWS_EARLY, NETPOL_POD, &told, .node = "far"};

	(void)state;
	node_tell(&n, news); /* before its Pod */
	pod.far = true;
	node_put_pod(&n, &pod);
	assert_true(passes("10.0.2.7", "10.0.1.2", 80));
	assert_int_equal(netpol_find_pod(&n.np, &(struct netpol_pod_name){"shop", "static", "1"}),
			 told.id);
	told.ip[IPV4] = node_ip("10.0.3.7");
	news.node = "third";
	node_tell(&n, news);
	assert_false(passes("10.0.3.7", "10.0.1.2", 80));
	node_delete(&n, told.id, NETPOL_OWN_POD);
	assert_true(passes("10.0.2.7", "10.0.1.2", 80));
}

static void a_node_announces_only_its_own_pods(void **state)
{
	const struct node_pod job = {"shop", "job", "app=web", .far = true};
	struct netpol_item forged = {netpol_id("shop", "job"), .ip = {node_ip("10.0.3.7")}};
	struct netpol_item told = {forged.id, .ip = {node_ip("10.0.2.7")}};
	const struct netpol_news of_third = {NETPOL_NEWS_EARLY, NETPOL_POD, &forged,
					     .node = "third"};

	(void)state;
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_EARLY, NETPOL_POD, &told, .node = "far"});
	node_tell(&n, of_third); /* before the Pod, and after it */
	node_put_pod(&n, &job);
	node_tell(&n, of_third);
	assert_true(passes("10.0.2.7", "10.0.1.2", 80));
	assert_false(passes("10.0.3.7", "10.0.1.2", 80));
}

static void a_pod_may_have_several_interfaces(void **state)
{
	const struct netpol_flow f = flow("10.0.1.4", "10.0.2.2", 80);

	(void)state;
	add_port("10.0.1.2", db);
	add_port("10.0.1.3", 0); /* no plugin has told, and no status names it */
	n.ports[0].netns = n.ports[1].netns = 7;
	assert_false(passes("10.0.2.2", "10.0.1.3", 81));
	assert_true(passes("10.0.2.2", "10.0.1.3", 80));
	add_port("10.0.1.4", db);
	set_packet(&f, 1);
	field[NFT_FIELD_IIF] = nft_value_name("veth10");
	for (uint32_t netns = 7; netns <= 8; netns++) { /* the same sandbox, and then a new one */
		n.ports[2].netns = netns;
		node_settle(&n);
		assert_int_equal(node_walk(&n, FW_BRIDGE, "from_pod", field).dropped, netns == 8);
		assert_int_equal(
			packets_may_send(local_pods_at(netpol_own(&n.np), n.ports[0].ip), &f),
			netns == 7);
		early_write(&n.np.early, netpol_own(&n.np));
		assert_int_equal(strstr(n.np.early.text, "10.0.1.4") != NULL, netns == 8);
	}
}

static void isolated_pods_may_discover_neighbours_on_the_link(void **state _unused_)
{
	/* Type and hop limit: RFC 4861, 2710 and 3810. */
	static const uint8_t rows[][2] = {{133, 255}, {135, 255}, {136, 255},
					  {130, 1},   {132, 1},	  {143, 1}};

	set_policy(0, "policyTypes: [Ingress, Egress]");
	set_packet(&(struct netpol_flow){node_ip("fe80::1"), node_ip("ff02::1"), IPPROTO_ICMPV6},
		   0);
	field[NFT_FIELD_IIF] =
		nft_value_name(local_pods_find(netpol_own(&n.np), n.ports[0].owner, 10)->port_name);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		field[NFT_FIELD_ICMP_TYPE] = nft_value_byte(rows[i][0]);
		field[NFT_FIELD_HOP_LIMIT] = nft_value_byte(rows[i][1]);
		assert_false(node_walk(&n, FW_BRIDGE, "from_pod", field).dropped);
		field[NFT_FIELD_HOP_LIMIT] = nft_value_byte(64);
		assert_true(node_walk(&n, FW_BRIDGE, "from_pod", field).dropped);
	}
}

static void igmp_is_dropped_without_a_record(void **state _unused_)
{
	const struct netpol_flow report = {node_ip("10.0.1.1"), node_ip("224.0.0.22"),
					   IPPROTO_IGMP};

	for (int isolated = 0; isolated < 2; isolated++) {
		struct node_verdict verdict;

		set_policy(0, isolated ? "policyTypes: [Ingress]" : NULL);
		set_packet(&report, 0);
		field[NFT_FIELD_MAC_DADDR].b[0] = 1;
		field[NFT_FIELD_OIF] = nft_value_name(
			local_pods_find(netpol_own(&n.np), n.ports[0].owner, 10)->port_name);
		verdict = walk_both(FW_BRIDGE, "to_pod");
		assert_int_equal(verdict.dropped, isolated);
		assert_int_equal(verdict.counted, NETPOL_DROP__COUNT);
		assert_false(verdict.logged);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(a_pod_may_have_several_interfaces),
		CASE(static_pods_may_share_a_uid),
		CASE(many_senders_share_conditions),
		cmocka_unit_test_setup_teardown(the_status_names_each_pod_with_a_foreign_source,
						begin_both, end_both),
		CASE(a_node_announces_only_its_own_pods),
		CASE(the_first_ptp_pod_waits_for_its_table),
		cmocka_unit_test(prerouting_logs_the_interface),
		cmocka_unit_test_setup_teardown(ptp_pods_have_the_same_source_check, begin_both,
						end_both),
		cmocka_unit_test(the_bridge_logs_port_and_direction),
		cmocka_unit_test_setup_teardown(refused_rules_are_reported, begin_both, end_both),
		cmocka_unit_test(an_audit_counts_each_connection_once),
		cmocka_unit_test_setup_teardown(rules_audit_and_predicates_agree, begin_both,
						end_both),
		cmocka_unit_test_setup_teardown(the_log_names_cause_and_fix, begin_both, end_both),
		cmocka_unit_test_setup_teardown(isolated_pods_may_discover_neighbours_on_the_link,
						begin_both, end_both),
		cmocka_unit_test_setup_teardown(igmp_is_dropped_without_a_record, begin_both,
						end_both),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
