/* SPDX-License-Identifier: Apache-2.0 */
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "diag/core/doctor/doctor.h"

#include "diag/core/why/ask.h"
#include "diag/core/why/why.h"

static const char known[] = "network/10.244.0.0/16 vxlan link flannel.1 port 8472\n"
			    "holder/10.244.1.5 ours subnet 10.244.1.0/24 node 192.168.0.1\n"
			    "holder/10.244.2.7 ok subnet 10.244.2.0/24 node 192.168.0.2\n"
			    "holder/192.168.0.1 ours subnet 10.244.1.0/24 node 192.168.0.1\n"
			    "local/192.168.0.1 yes\n"
			    "holder/192.168.0.2 ok subnet 10.244.2.0/24 node 192.168.0.2\n"
			    "holder/10.244.9.9 none\n";

static const char *with(const char *more)
{
	static char facts[2000];

	facts[0] = '\0';
	text_add(&TEXT(facts), "%s%s", known, more);
	return facts;
}

static void test_here(void **state)
{
	(void)state;
	assert_true(why_ask_is_here(known, "10.244.1.5"));
	assert_true(why_ask_is_here(known, "192.168.0.1"));
	assert_false(why_ask_is_here(known, "10.244.2.7"));
	assert_false(why_ask_is_here(known, "192.168.0.2"));
	assert_false(why_ask_is_here(known, "10.244.9.9"));
	assert_false(why_ask_is_here(known, "10.0.0.1"));
}

static void test_peer(void **state)
{
	struct why_ask_peer p;

	(void)state;
	why_ask_peer(with("way/from 10.244.1.5\nway/to 10.244.2.7\n"), &p);
	assert_true(ip_is_set(&p.node));
	assert_string_equal(p.link, "flannel.1");
	/* Packets to a node do not go through the overlay. */
	why_ask_peer(with("way/from 10.244.1.5\nway/to 192.168.0.2\n"), &p);
	assert_true(ip_is_set(&p.node));
	assert_string_equal(p.link, "");
	why_ask_peer(with("way/from 10.244.1.5\nway/to 10.244.9.9\n"), &p);
	assert_false(ip_is_set(&p.node));
}

#define TO_POD                                                     \
	"way/from 10.244.1.5\nway/to 10.244.2.7\nprobe/from pod\n" \
	"route/from unicast 10.244.1.0/24 dev cni0\n"              \
	"route/to unicast 10.244.2.0/24 dev flannel.1\n"           \
	"route/node unicast 192.168.0.0/24 dev eth0 src 192.168.0.1\n"

/* Rules are read only for what could not be watched. */
static void test_firewall(void **state)
{
	struct fw_question p[WHY_ASK_PASSES];

	(void)state;
	assert_int_equal(why_ask_firewall(known, p), 0);
	assert_int_equal(why_ask_firewall(with(TO_POD "probe/to answer 7\n"), p), 0);
	assert_int_equal(why_ask_firewall(with(TO_POD "probe/to silent\ntraced/node yes\n"), p), 0);
	assert_int_equal(why_ask_firewall(with(TO_POD "probe/to silent\n"), p), 4);
	assert_int_equal(p[0].packet.hook, FW_HOOK_FORWARD);
	assert_string_equal(p[0].packet.iif, "cni0");
	assert_string_equal(p[0].packet.oif, "flannel.1");
	assert_string_equal(p[1].packet.iif, "flannel.1");
	assert_true(ip_eq(&p[1].packet.saddr, &p[0].packet.daddr));
	assert_int_equal(fw_packet_port(&p[1].packet, true), p[0].packet.port);
	assert_int_equal(p[2].packet.hook, FW_HOOK_OUTPUT);
	assert_int_equal(p[2].packet.port, 8472);
	assert_string_equal(p[2].packet.oif, "eth0");
	assert_int_equal(p[3].packet.hook, FW_HOOK_INPUT);
	/* Nobody can look into the packets of this overlay. */
	assert_int_equal(why_ask_firewall(with(TO_POD "probe/to silent\ntraced/node yes\n"
						      "seen/there/node/out/flannel.1 which 1\n"),
					  p),
			 2);
	assert_int_equal(
		why_ask_firewall(with(TO_POD "probe/to answer 7\nway/turned port 53 udp\n"), p), 1);
	assert_int_equal(p[0].packet.port, 53);
	assert_int_equal(p[0].packet.protocol, 17);
	assert_string_equal(p[0].packet.oif, "cni0");
	assert_int_equal(why_ask_firewall(with("way/from 192.168.0.1\nway/to 192.168.0.2\n"
					       "probe/to silent\n"
					       "route/from local 192.168.0.1/32 dev lo\n"
					       "route/to unicast 192.168.0.0/24 dev eth0\n"),
					  p),
			 2);
	assert_int_equal(p[0].packet.hook, FW_HOOK_OUTPUT);
}

static void test_path(void **state)
{
	struct probe_path path;

	(void)state;
	why_ask_path("network/10.244.0.0/16 vxlan link flannel.1 port 8472 overhead 50\n"
		     "way/from 10.244.1.5\nway/to 10.244.2.7\nway/port 53 udp\n",
		     &path);
	assert_true(path.protocol == 17 && path.port == 53);
	assert_true(path.wrap.protocol == 17 && path.wrap.port == 8472 && path.wrap.bytes == 50);
	why_ask_path("network/10.244.0.0/16 wireguard port 51820 encrypted overhead 80\n"
		     "way/from 10.244.1.5\nway/to 10.244.2.7\n",
		     &path);
	assert_true(!path.protocol && !path.wrap.bytes);
	assert_int_equal(why_ask_next("seen/there/node/prerouting-end packets 3 mark 7\n").mark, 7);
	assert_int_equal(why_ask_next(known).mark, 0);
}

/* "name address port size packets", a line each */
static const char *probes(const char *more)
{
	static char said[1000];
	struct probe p[PROBES_MAX];
	struct text t = TEXT(said);
	char buf[IP_STRLEN];
	size_t n = why_ask_probes(with(more), true, p);

	said[0] = '\0';
	for (size_t i = 0; i < n; i++)
		text_add(&t, "%s %s %u %u %u\n", p[i].name, ip_format(&p[i].to, buf), p[i].port,
			 p[i].size_bytes, p[i].n_packets);
	return said;
}

static void test_probes(void **state)
{
	(void)state;
	assert_string_equal(
		probes("way/from 10.244.1.5\nway/to 10.244.2.7\nlink/flannel.1 up mtu 1450\n"
		       "route/to unicast 10.244.2.0/24 via 10.244.2.0 dev flannel.1\n"),
		"probe/to 10.244.2.7 0 0 24\nprobe/full 10.244.2.0 0 1450 3\n"
		"probe/overlay 10.244.2.0 0 0 3\nprobe/node 192.168.0.2 0 0 3\n"
		"probe/port 192.168.0.2 8472 0 3\n");
	/* As many as there can be. */
	assert_string_equal(probes(TO_POD "way/port 80\nway/turned port 81\n"),
			    "connect/to 10.244.2.7 80 0 24\nprobe/full 10.244.2.0 0 0 3\n"
			    "probe/overlay 10.244.2.0 0 0 3\nprobe/node 192.168.0.2 0 0 3\n"
			    "probe/like 10.244.2.0 9 0 3\nprobe/port 192.168.0.2 8472 0 3\n"
			    "probe/to 10.244.2.7 0 0 3\nprobe/own 10.244.1.5 81 0 3\n");
	/* Nothing is sent where it could go anywhere. */
	assert_string_equal(probes("way/from 10.244.1.5\nway/to 10.244.2.7\n"
				   "route/to unicast default via 192.168.0.254 dev eth0\n"),
			    "");
	assert_string_equal(probes("way/from 10.244.1.5\nway/to 10.244.1.6\n"
				   "holder/10.244.1.6 ours subnet 10.244.1.0/24\n"
				   "route/to unicast 10.244.1.0/24 dev cni0\n"),
			    "probe/to 10.244.1.6 0 0 24\nprobe/near 10.244.1.6 0 0 3\n"
			    "probe/beside 10.244.1.6 0 0 3\n");
	assert_string_equal(probes("way/from 10.244.1.5\nway/to 192.168.0.2\n"
				   "route/to unicast 192.168.0.0/24 dev eth0\n"),
			    "probe/to 192.168.0.2 0 0 3\n");
	/* Outside, others may know the node, but not the pod. */
	assert_string_equal(probes("way/from 10.244.1.5\nway/to 203.0.113.9\n"
				   "holder/203.0.113.9 none\n"
				   "route/to unicast default via 192.168.0.254 dev eth0\n"),
			    "probe/to 203.0.113.9 0 0 3\nprobe/near 203.0.113.9 0 0 3\n"
			    "probe/gateway 192.168.0.254 0 0 3\n");
}

static const char *kubelet(const char *more)
{
	static char buf[IP_STRLEN];
	const struct ip to = why_ask_next(with(more)).kubelet;

	return ip_is_set(&to) ? ip_format(&to, buf) : "";
}

#define TO_HOST \
	"way/from 10.244.1.5\nway/to 203.0.113.9\nholder/203.0.113.9 none\nway/port 53 udp\n"
#define SILENT TO_HOST "probe/from pod\nconnect/to silent\n"
#define PASSED SILENT "seen/there/node/postrouting-end which 1 to "

static void test_node_follows_only_passed_packets(void **state _unused_)
{
	struct probe p[PROBES_MAX];
	const size_t n = why_ask_probes(with(TO_HOST), false, p);

	assert_true(n > 0);
	for (size_t i = 0; i < n; i++)
		assert_true(p[i].inside);
	assert_non_null(strstr(probes(TO_HOST), "probe/near"));
	assert_false(why_ask_next(with(SILENT)).lost_outside);
	assert_true(why_ask_next(with(PASSED "203.0.113.9\n")).lost_outside);
	/* The pod has redirected them to an address that it may reach. */
	assert_false(why_ask_next(with(PASSED "203.0.113.8\n")).lost_outside);
}

static void test_connections(void **state)
{
	(void)state;
	assert_true(why_ask_next(with(TO_POD "way/port 80\nconnect/to answer 7\n")).connects);

	assert_false(why_ask_next(with(TO_POD "way/port 80\nconnect/to silent\n")).connects);
	assert_true(why_ask_next(with(TO_POD "way/port 80\nway/service yes\nconnect/to silent\n"))
			    .connects);
	assert_false(why_ask_next(with(TO_POD "way/port 53 udp\nconnect/to answer 7\n")).connects);
	assert_false(why_ask_next(with(TO_POD "probe/to answer 7\n")).connects);
	assert_string_equal(kubelet("way/from 10.244.1.5\nway/to 192.168.0.2\n"), "192.168.0.2");
	assert_string_equal(kubelet(TO_POD "probe/to silent\nseen/there/node/out/eth0 which 1\n"),
			    "192.168.0.2");
	assert_string_equal(kubelet(TO_POD "probe/to silent\n"), ""); /* they have not left */
	/* Not if all is well, and no other machine. */
	assert_string_equal(kubelet("way/from 10.244.1.5\nway/to 10.244.2.7\nprobe/from pod\n"
				    "probe/to answer 7\n"),
			    "");
	assert_string_equal(kubelet("way/from 10.244.1.5\nway/to 10.244.1.6\n"), "");
	assert_string_equal(kubelet("way/from 10.244.1.5\nway/to 10.0.0.1\n"
				    "holder/10.0.0.1 none\n"),
			    "");
}

#define SERVER "agent/source/unreached address 10.96.0.1 port 443\n"

static void test_doctor(void **state)
{
	static const char facts[] = "network/10.244.0.0/16 vxlan link flannel.1\n"
				    "lease/192.168.0.2 10.244.2.0/24\n"
				    "lease/192.168.0.22 10.244.22.0/24\n";
	struct finding v[] = {{"disk-full", FAULT_DISK_FULL, SEVERITY_BROKEN, "The disk is full",
			       "disk/\n", .remedy = "df\n"},
			      {"agent-partly-ready", FAULT_AGENT_PARTLY_READY, SEVERITY_FAULT,
			       "192.168.0.22 is silent", "/ip/filter/INPUT\n",
			       .remedy = "# wait\n"}};
	struct why w = {"A to B",
			{{HOP_ENDS, "lost", "it gets lost", "tc", .cause = FAULT_KERNEL_DROP}},
			1,
			HOP_ENDS};
	struct findings found = {v, 2};
	_cleanup_(arena_fini) struct arena a = {0};
	char buf[IP_STRLEN];
	uint16_t port;
	struct ip to;
	const char *service = "service/kubernetes 10.43.0.1 port 8443\n";

	assert_true(ip_parse("192.168.0.22", &v[1].peer));
	(void)state;
	assert_false(why_needs_doctor(&w));
	assert_ptr_equal(why_find_silence(facts, &found, &to, &port), &v[1]);
	assert_string_equal(ip_format(&to, buf), "10.244.22.0");
	w.hops[w.n - 1].headline = "it is lost";
	why_explain_finding(&w, &found, &v[1], &a);
	assert_string_equal(v[1].cause, "192.168.0.22 is silent. A packet trace shows: it is lost");
	assert_string_equal(v[1].remedy, "tc\n");
	assert_int_equal(v[1].fault, FAULT_KERNEL_DROP);
	assert_false(v[1].needs_trace);
	v[1].fault = FAULT_AGENT_PARTLY_READY;
	w.hops[w.n - 1].open = true;
	why_explain_finding(&w, &found, &v[1], &a);
	assert_false(v[1].needs_trace);
	w.advises_both = true;
	why_explain_finding(&w, &found, &v[1], &a);
	assert_true(v[1].needs_trace);
	assert_int_equal(v[1].fault, FAULT_AGENT_PARTLY_READY); /* an open cause is no name */
	w.hops[w.n - 1].open = false;
	v[1].cause = "TCP of pods reaches no other node";
	v[1].peer = (struct ip){0};
	assert_non_null(why_find_silence(facts, &found, &to, &port));
	assert_true(!port && strcmp(ip_format(&to, buf), "10.244.2.0") == 0);
	assert_non_null(why_find_silence(SERVER "agent/source none\n", &found, &to, &port));
	assert_true(port == 443 && strcmp(ip_format(&to, buf), "10.96.0.1") == 0);
	/* An agent that runs has a finding for its source. */
	assert_null(why_find_silence(SERVER "agent/source timed out\n", &found, &to, &port));
	v[1].fault = FAULT_SOURCE_UNAVAILABLE;
	assert_non_null(why_find_silence(SERVER "agent/source timed out\n", &found, &to, &port));
	assert_null(why_find_silence(facts, &found, &to, &port));
	why_explain_finding(&(struct why){"A to B", .n = 1}, &found, &v[1], &a);
	assert_string_equal(v[1].remedy, "tc\n# doctor's own probes get replies: A to B\n");
	v[1].remedy = "tc";
	why_explain_finding(&(struct why){"A to B", .n = 1}, &found, &v[1], &a);
	assert_string_equal(v[1].remedy, "tc\n# doctor's own probes get replies: A to B\n");
	assert_null(doctor_find_symptom(service, &found, FAULT_SERVICE_ADDRESS_DEAD, &to, &port));
	v[1].fault = FAULT_SERVICE_ADDRESS_DEAD;
	assert_ptr_equal(
		doctor_find_symptom(service, &found, FAULT_SERVICE_ADDRESS_DEAD, &to, &port),
		&v[1]);
	assert_true(port == 8443 && strcmp(ip_format(&to, buf), "10.43.0.1") == 0);
	v[1].fault = FAULT_CLUSTER_DNS_SILENT;
	assert_null(doctor_find_symptom(service, &found, v[1].fault, &to, &port));
	assert_ptr_equal(
		doctor_find_symptom("service/dns 10.43.0.10\n", &found, v[1].fault, &to, &port),
		&v[1]);
	assert_true(port == 53 && strcmp(ip_format(&to, buf), "10.43.0.10") == 0);
	v[1].after = "all-nodes-lost";
	assert_null(
		doctor_find_symptom("service/dns 10.43.0.10\n", &found, v[1].fault, &to, &port));
	v[1].fault = FAULT_AGENT_PARTLY_READY;
	v[1].after = "no-handshake";
	assert_null(why_find_silence(facts, &found, &to, &port));

	w.hops[0].doctor = (struct hop_query){.fault = FAULT_FIREWALL_DROP, .chain = "/inet/x/y"};
	why_add_findings(&w, &found, &a);
	assert_string_equal(w.hops[0].remedy, "tc");
	w.hops[0].unexplained = "why";
	why_add_findings(&w, &found, &a);
	assert_string_equal(w.hops[0].unexplained,
			    "why\n# doctor's checks of this node find no cause");
	w.hops[0].doctor.any = true; /* the disk counts only as the cause of another finding */
	why_add_findings(&w, &found, &a);
	assert_string_equal(w.hops[0].remedy, "tc\n# The disk is full [disk-full]\ndf\n");
	assert_int_equal(why_fault(&w.hops[0]), FAULT_KERNEL_DROP); /* no row links the two */
	v[1].after = NULL;
	w.hops[0].unexplained = "why";
	why_add_findings(&w, &found, &a);
	assert_non_null(strstr(w.hops[0].remedy, "[agent-partly-ready]"));
}

static void test_doctor_names_the_special_case(void **state _unused_)
{
	struct finding v[] = {
		{"kubelet-port-closed", FAULT_KUBELET_PORT_CLOSED, SEVERITY_FAULT, "K",
		 "firewall/kubelet/ip/filter/INPUT: drops\n", .remedy = "open 10250\n"},
		{"vxlan-port-closed", FAULT_VXLAN_PORT_CLOSED, SEVERITY_BROKEN, "V",
		 "firewall/vxlan-in/ip/filter/INPUT: drops\n", .remedy = "open 8472\n"},
	};

	static const struct {
		struct hop_query query;
		const char *node, *fix;
		enum fault fault;
	} cases[] = {
		{{.fault = FAULT_VXLAN_PORT_CLOSED, .chain = "/ip/filter/INPUT"},
		 NULL,
		 "open 8472\n# V [vxlan-port-closed]",
		 FAULT_VXLAN_PORT_CLOSED},
		{{.fault = FAULT_VXLAN_PORT_CLOSED, .keeps_fix = true},
		 NULL,
		 "own",
		 FAULT_VXLAN_PORT_CLOSED},
		{{.fault = FAULT_VXLAN_PORT_CLOSED, .chain = "/inet/x/y"},
		 NULL,
		 "own",
		 FAULT_FIREWALL_DROP},
		{{.fault = FAULT_API_PORT_CLOSED}, NULL, "own", FAULT_FIREWALL_DROP},
		{{.fault = FAULT_VXLAN_PORT_CLOSED, .peer = {{1}}},
		 NULL,
		 "own",
		 FAULT_FIREWALL_DROP},
		{{.fault = FAULT_VXLAN_PORT_CLOSED}, "b", "own", FAULT_FIREWALL_DROP},
	};
	_cleanup_(arena_fini) struct arena a = {0};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct why w = {.n = 1, .result = HOP_ENDS};

		w.hops[0] = (struct hop){HOP_ENDS, .remedy = "own", .doctor = cases[i].query,
					 .cause = FAULT_FIREWALL_DROP, .node = cases[i].node};
		assert_int_equal(why_needs_doctor(&w), !cases[i].node);
		why_add_findings(&w, &(struct findings){v, 2}, &a);
		assert_int_equal(why_fault(w.hops), cases[i].fault);
		assert_string_equal(w.hops[0].remedy, cases[i].fix);
	}
}

static void test_doctor_of_the_other_node(void **state _unused_)
{
	static const char facts[] =
		"network/10.244.0.0/16 vxlan link flannel.1 port 8472\n"
		"doctor/firewall/vxlan-in/ip/filter/INPUT drops port 8472 from 192.168.0.1 "
		"to 192.168.0.2 by policy of UFW\n"
		"doctor/firewall/vxlan-in/ 1\n";
	struct why w = {.hops = {{HOP_ENDS, .remedy = "own", .cause = FAULT_FIREWALL_DROP}},
			.n = 1,
			.result = HOP_ENDS};
	_cleanup_(arena_fini) struct arena a = {0};

	assert_true(why_sees_firewall_drop("met/there/ip/filter/INPUT drops\n"));
	assert_false(why_sees_firewall_drop("met/there/ip/loden_peers/input drops\n"));
	w.hops[0].doctor =
		(struct hop_query){.fault = FAULT_VXLAN_PORT_CLOSED, .chain = "/ip/filter/INPUT"};
	why_add_peer_findings(&w, facts, &a); /* the rule is on this node */
	assert_string_equal(w.hops[0].remedy, "own");
	w.hops[0].node = "b";
	why_add_peer_findings(&w, facts, &a);
	assert_int_equal(why_fault(w.hops), FAULT_VXLAN_PORT_CLOSED);
	assert_true(text_begins(w.hops[0].remedy, "ufw allow 8472/udp\n"));
}

static void test_trace_adopts_a_duplicate(void **state _unused_)
{
	struct finding v[] = {
		{"agent-partly-ready", FAULT_ALL_NODES_LOST, SEVERITY_FAULT, "Lost", ""},
		{"swap-on", FAULT_SWAP_ON},
		{"strangers-dropped", FAULT_UNKNOWN_TUNNEL_SOURCE},
	};
	const struct why w = {"A to B",
			      {{HOP_ENDS, "guard", "", "fix", .cause = FAULT_UNKNOWN_TUNNEL_SOURCE,
				.headline = "dropped", .node = "b"}},
			      1,
			      HOP_ENDS};
	_cleanup_(arena_fini) struct arena a = {0};

	why_explain_finding(&w, &(struct findings){v, 3}, v, &a);
	assert_string_equal(v[0].remedy, "# on node b:\nfix\n");
	assert_string_equal(v[1].id, "strangers-dropped");
	assert_string_equal(v[1].after, "agent-partly-ready");
	assert_true(v[2].fault == FAULT_SWAP_ON && !v[2].after);
}

static void test_unmask(void **state)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct why w = {.hops = {{HOP_OK, "there", "seen", ""},
				 {HOP_ENDS, "policy", "b1: NAT. Then: policies drop them", "no NAT",
				  .cause = FAULT_POLICY_DENIED}},
			.n = 2};

	(void)state;
	why_unmask(&w, &a);
	assert_string_equal(w.hops[1].remedy, "no NAT");
	w.masked = "b1: policies drop them";
	why_unmask(&w, &a);
	assert_string_equal(w.hops[0].remedy, "");
	assert_string_equal(w.hops[1].text, "b1: policies drop them");
	assert_non_null(strstr(w.hops[1].remedy, "fix the policies"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_here),
		cmocka_unit_test(test_peer),
		cmocka_unit_test(test_firewall),
		cmocka_unit_test(test_probes),
		cmocka_unit_test(test_connections),
		cmocka_unit_test(test_node_follows_only_passed_packets),
		cmocka_unit_test(test_path),
		cmocka_unit_test(test_doctor),
		cmocka_unit_test(test_doctor_names_the_special_case),
		cmocka_unit_test(test_doctor_of_the_other_node),
		cmocka_unit_test(test_trace_adopts_a_duplicate),
		cmocka_unit_test(test_unmask),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
