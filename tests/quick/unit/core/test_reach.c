/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/reach.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "core/reach/cut_off.h"
#include "core/reach/forward_probe.h"

#define NODES 200

static struct netconf net;
static struct peer nodes[NODES];

static int setup(void **state _unused_)
{
	net = netconf_defaults();
	backend_choose(&net, BACKEND_VXLAN);
	for (uint32_t i = 0; i < NODES; i++) {
		struct lease_half *half = &nodes[i].lease.half[IPV4];

		half->subnet = (struct cidr){ip_from_v4(0x0af40000 + (i << 8)), 24};
		half->public_ip = ip_from_v4(0xc0a80001 + i);
	}
	return 0;
}

/* As node `self` sees a cluster of `n`. */
static void choose(struct reach *p, size_t self, size_t n)
{
	for (size_t i = 0; i < NODES; i++)
		nodes[i].state[IPV4] = i == self ? PEER_OURS : PEER_OK;
	reach_choose_peers(p, &net, &nodes[self].lease, nodes, n);
}

static bool watches(const struct reach *p, size_t node)
{
	for (size_t i = 0; i < p->n; i++) {
		if (ip_eq(&p->peers[i].node, &nodes[node].lease.half[IPV4].public_ip))
			return true;
	}
	return false;
}

static void both_sides_choose_each_other(void **state _unused_)
{
	static struct reach all[NODES];

	for (size_t i = 0; i < NODES; i++)
		choose(&all[i], i, NODES);
	for (size_t i = 0; i < NODES; i++) {
		assert_int_equal(all[i].n, 2 * REACH_EACH_SIDE);
		for (size_t j = 0; j < NODES; j++)
			assert_int_equal(watches(&all[i], j), watches(&all[j], i));
	}
}

static void a_small_cluster_is_watched_whole(void **state _unused_)
{
	struct reach p = {.n = 0};

	choose(&p, 2, 5);
	assert_int_equal(p.n, 4);
	choose(&p, 0, 1);
	assert_int_equal(p.n, 0);
}

static void only_linux_gets_probes(void **state _unused_)
{
	const struct mac hyper_v = {{0x00, 0x15, 0x5d, 1, 2, 3}};
	struct reach_probe probes[REACH_MAX_PROBES];
	struct reach p = {.n = 0};
	char text[400] = "";

	for (size_t i = 1; i < NODES - 2; i++) {
		nodes[i].lease.windows = i % 2;
		nodes[i].lease.half[IPV4].mac = i % 2 ? (struct mac){0} : hyper_v;
	}
	choose(&p, 0, NODES);
	assert_true(watches(&p, NODES - 1) && watches(&p, NODES - 2));
	choose(&p, 0, 3);
	assert_int_equal(p.n, 2);
	for (uint64_t now_ms = 1; now_ms < 10; now_ms++) {
		reach_begin_round(&p);
		assert_int_equal(
			reach_list_probes(&p, 0, probes) + reach_list_probes(&p, 1, probes), 0);
		reach_end_round(&p, now_ms);
	}
	assert_int_equal(reach_wait_ms(&p), REACH_EVERY_MS);
	assert_false(reach_is_lossy(&p.peers[0], 10));
	reach_format(&p.peers[0], 10, false, &TEXT(text));
	assert_non_null(strstr(text, "not measured"));
	assert_null(strstr(text, "loden why"));
	memset(nodes, 0, sizeof(nodes));
	setup(NULL);
}

static void the_address_depends_on_the_backend(void **state _unused_)
{
	struct reach p = {.n = 0};
	char buf[IP_STRLEN];

	choose(&p, 0, 2);
	assert_string_equal(ip_format(&p.peers[0].to, buf), "10.244.1.0");
	backend_choose(&net, BACKEND_HOST_GW);
	choose(&p, 0, 2);
	assert_string_equal(ip_format(&p.peers[0].to, buf), "10.244.1.1");
	backend_choose(&net, BACKEND_VXLAN);
}

/* What lies between two nodes. */
struct path {
	uint32_t mtu_bytes, echo_max_bytes; /* 0 = no limit */
	bool cut, node_cut;		    /* the overlay; the node's own address */
	bool no_echo, no_udp;		    /* firewalls */
	bool only_pings;		    /* between the nodes */
	bool bad_sums;			    /* by the network card */
};

static bool passes(const struct path *w, const struct reach_probe *probe, const struct ip *node)
{
	if (ip_eq(&probe->to, node))
		return !w->node_cut;
	if (w->cut || (w->mtu_bytes && probe->size_bytes > w->mtu_bytes))
		return false;
	if (probe->packet == REACH_ECHO)
		return !w->no_echo && !(w->echo_max_bytes && probe->size_bytes > w->echo_max_bytes);
	if (w->only_pings || probe->packet == REACH_UDP_TTL)
		return !w->only_pings;
	return !w->no_udp && !(w->bad_sums && probe->packet == REACH_UDP);
}

#define MTU 1450

static const uint32_t mtu[IPV__COUNT] = {MTU, MTU - 20};

/* Time passes. Returns how many packets were sent. */
static size_t run(struct reach *p, const struct path *w, uint64_t *now_ms, uint64_t for_ms)
{
	const uint64_t end_ms = *now_ms + for_ms;
	size_t sent = 0;

	while (*now_ms < end_ms) {
		const uint16_t round = reach_begin_round(p);

		for (size_t i = 0; i < p->n; i++) {
			const struct ip node = p->peers[i].node;
			struct reach_probe probes[REACH_MAX_PROBES];
			const size_t n = reach_list_probes(p, i, probes);

			assert_in_range(n, 1, REACH_MAX_PROBES);
			sent += n;
			for (size_t k = 0; k < n; k++) {
				/* Too late: it does not count. */
				reach_take_answer(p, &probes[k], (uint16_t)(round - 1), 1);
				if (passes(w, &probes[k], &node))
					reach_take_answer(p, &probes[k], round, 300);
			}
		}
		*now_ms += reach_wait_ms(p);
		reach_end_round(p, *now_ms);
	}
	return sent;
}

#define MINUTE 60000

/* Each row: a minute before, then three with a fault, then three without. */
static void what_answers_say(void **state _unused_)
{
	static const struct {
		struct path before, fault;
		enum reach_state state;
		enum reach_cause cause;
		uint32_t mtu_bytes;
		bool sums;
	} rows[] = {
		{{0}, {0}, REACH_ANSWERS, REACH_FINE, 0, false},
		{{0}, {.cut = true}, REACH_SILENT, REACH_OVERLAY, 0, false},
		{{0}, {.cut = true, .node_cut = true}, REACH_SILENT, REACH_NODE, 0, false},
		{{.cut = true}, {.cut = true}, REACH_SILENT, REACH_BLOCKED, 0, false},
		{{.cut = true, .node_cut = true}, {.cut = true}, REACH_SILENT, REACH_BLOCKED},
		{{.no_echo = true, .no_udp = true}, {.cut = true}, REACH_SILENT, REACH_BLOCKED},
		/* It may ignore echo requests. */
		{{.cut = true}, {.cut = true, .node_cut = true}, REACH_UNKNOWN, REACH_NEVER},
		{{.cut = true}, {.no_echo = true, .no_udp = true}, REACH_UNKNOWN, REACH_NEVER},
		{{0}, {.mtu_bytes = 1350}, REACH_ANSWERS, REACH_NARROW, 1350, false},
		{{0}, {.mtu_bytes = 1449}, REACH_ANSWERS, REACH_NARROW, 1449, false},
		{{.mtu_bytes = 1400},
		 {.mtu_bytes = 1300},
		 REACH_ANSWERS,
		 REACH_NARROW,
		 1300,
		 false},
		{{.mtu_bytes = 1300},
		 {.mtu_bytes = 1400},
		 REACH_ANSWERS,
		 REACH_NARROW,
		 1400,
		 false},
		{{0},
		 {.mtu_bytes = 1350, .no_udp = true},
		 REACH_ANSWERS,
		 REACH_NARROW,
		 1350,
		 false},
		/* Firewalls against pings. No link carries as little as 1000 bytes. */
		{{0}, {.echo_max_bytes = 1400}, REACH_ANSWERS, REACH_FINE, 0, false},
		{{0}, {.echo_max_bytes = 1000, .no_udp = true}, REACH_SMALL, REACH_LARGE, 0, false},
		{{0}, {.no_echo = true}, REACH_ANSWERS, REACH_FINE, 0, false},
		{{.no_echo = true}, {.no_echo = true}, REACH_ANSWERS, REACH_FINE, 0, false},
		{{.no_echo = true}, {.cut = true}, REACH_SILENT, REACH_OVERLAY, 0, false},
		/* A firewall drops both UDP packets, a bad network card only one. */
		{{0}, {.no_udp = true}, REACH_ANSWERS, REACH_FINE, 0, false},
		{{0}, {.only_pings = true}, REACH_ANSWERS, REACH_PINGS, 0, false},
		{{.only_pings = true}, {.only_pings = true}, REACH_ANSWERS, REACH_FINE, 0, false},
		{{0}, {.bad_sums = true}, REACH_ANSWERS, REACH_NIC, 0, true},
		{{.bad_sums = true}, {.bad_sums = true}, REACH_ANSWERS, REACH_NIC, 0, true},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct reach p = {.n = 0};
		struct reach_needs needs;
		uint64_t now_ms = 1000;

		print_message("row %zu\n", i);
		reach_reset_sizes(&p, mtu);
		choose(&p, 0, 2);
		run(&p, &rows[i].before, &now_ms, MINUTE);
		run(&p, &rows[i].fault, &now_ms, 3 * MINUTE);
		assert_int_equal(p.peers[0].state, rows[i].state);
		assert_int_equal(reach_cause(&p.peers[0], now_ms), rows[i].cause);
		if (p.peers[0].state == REACH_ANSWERS && !p.peers[0].answers_only_udp)
			assert_int_equal(p.peers[0].fits_bytes,
					 rows[i].mtu_bytes ? rows[i].mtu_bytes : MTU);
		reach_find_needs(&p, &needs);
		assert_int_equal(reach_mtu(&needs, &p.peers[0].subnet, needs.link_mtu_bytes[IPV4]),
				 rows[i].mtu_bytes);
		assert_int_equal(needs.sums, rows[i].sums);
		run(&p, &(struct path){0}, &now_ms, 3 * MINUTE);
		assert_int_equal(reach_cause(&p.peers[0], now_ms), REACH_FINE);
		reach_find_needs(&p, &needs);
		assert_true(needs.measured);
		assert_int_equal(needs.n, 0);
		assert_int_equal(needs.sums, rows[i].sums); /* it cannot be seen any more */
	}
}

/* Whenever it begins, and for all peers. */
static void only_pings_are_noticed_within_a_minute(void **state _unused_)
{
	for (uint64_t begin_ms = MINUTE; begin_ms < 4 * MINUTE; begin_ms += 10000) {
		struct reach p = {.n = 0};
		uint64_t now_ms = 1000;

		reach_reset_sizes(&p, mtu);
		choose(&p, 0, NODES);
		run(&p, &(struct path){0}, &now_ms, begin_ms);
		/* A fault begins at most one round before a packet meets it. */
		run(&p, &(struct path){.only_pings = true}, &now_ms, 30000);
		for (size_t i = 0; i < p.n; i++)
			assert_int_equal(reach_cause(&p.peers[i], now_ms), REACH_PINGS);
		run(&p, &(struct path){0}, &now_ms, 23000);
		for (size_t i = 0; i < p.n; i++)
			assert_int_equal(reach_cause(&p.peers[i], now_ms), REACH_FINE);
	}
}

static void a_late_peer_gets_large_packets_at_once(void **state _unused_)
{
	struct reach p = {.n = 0};
	uint64_t now_ms = 1000;

	reach_reset_sizes(&p, mtu);
	choose(&p, 0, 2);
	run(&p, &(struct path){.cut = true}, &now_ms, 12000);
	run(&p, &(struct path){.mtu_bytes = 1350}, &now_ms, MINUTE);
	assert_int_equal(p.peers[0].mtu_bytes, 1350);
}

/* By WireGuard the kernel sends no errors to the first address of an IPv6 subnet. */
static void another_backend_need_not_report_expired_packets(void **state _unused_)
{
	struct reach p = {.n = 0};
	uint64_t now_ms = 1000;

	reach_reset_sizes(&p, mtu);
	choose(&p, 0, 2);
	run(&p, &(struct path){0}, &now_ms, MINUTE);
	reach_reset_sizes(&p, mtu);
	run(&p, &(struct path){.only_pings = true}, &now_ms, 3 * MINUTE);
	assert_int_equal(reach_cause(&p.peers[0], now_ms), REACH_FINE);
}

static void a_wall_is_noticed_within_a_minute_and_takes_no_readiness(void **state _unused_)
{
	struct reach p = {.n = 0};
	struct cut_off c = {.n = 0};
	uint64_t now_ms = 1000;

	reach_reset_sizes(&p, mtu);
	choose(&p, 0, NODES);
	/* A new peer is chosen at most one round after its lease has come. */
	run(&p, &(struct path){.cut = true}, &now_ms, 15000);
	assert_int_equal(now_ms, 16000);
	run(&p, &(struct path){.cut = true}, &now_ms, 1);
	for (size_t i = 0; i < p.n; i++) {
		assert_int_equal(reach_cause(&p.peers[i], now_ms), REACH_BLOCKED);
		reach_take_request(&p, &p.peers[i].to, now_ms);
		p.peers[i].id = i + 1;
	}
	cut_off_take_round(&c, p.peers, p.n);
	for (size_t i = 0; i < p.n; i++)
		cut_off_set_readiness(&c, p.peers[i].id, REACH_READY);
	assert_false(cut_off_is_proven(&c));
	/* A packet that this node cannot send proves nothing. */
	reach_not_sent(&p, &(struct reach_probe){p.peers[0].to, REACH_UDP_TTL});
	reach_end_round(&p, now_ms);
	assert_int_equal(p.peers[0].state, REACH_UNKNOWN);
}

#define DAY (24ull * 60 * MINUTE)

/* Time passes with a network card that damages checksums. Returns for how long packets got lost
 * because of that. */
static uint64_t run_bad_card(struct reach *p, uint64_t *now_ms, uint64_t for_ms)
{
	const uint64_t end_ms = *now_ms + for_ms;
	uint64_t lost_ms = 0;

	while (*now_ms < end_ms) {
		const bool software = p->sums == LINK_SUMS_SOFTWARE;
		const uint64_t before_ms = *now_ms;

		run(p, &(struct path){.bad_sums = !software}, now_ms, 1);
		lost_ms += software ? 0 : *now_ms - before_ms;
	}
	return lost_ms;
}

static void the_card_is_tried_again(void **state _unused_)
{
	struct reach p = {.n = 0};
	struct reach_needs needs;
	uint64_t now_ms = 1000;

	reach_reset_sizes(&p, mtu);
	choose(&p, 0, 5);
	assert_in_range(run_bad_card(&p, &now_ms, 3 * MINUTE), 1000, 2 * MINUTE);
	reach_find_needs(&p, &needs);
	assert_int_equal(needs.sums, LINK_SUMS_SOFTWARE);
	assert_int_equal(run_bad_card(&p, &now_ms, DAY), 0);
	assert_int_equal(p.sums, LINK_SUMS_SOFTWARE);
	assert_int_equal(reach_cause(&p.peers[0], now_ms), REACH_FINE);
	/* Another card. */
	reach_reset_sizes(&p, mtu);
	run(&p, &(struct path){0}, &now_ms, MINUTE);
	reach_find_needs(&p, &needs);
	assert_int_equal(needs.sums, LINK_SUMS_ANY);
	/* It is no better. */
	run_bad_card(&p, &now_ms, 3 * MINUTE);
	reach_reset_sizes(&p, mtu);
	assert_in_range(run_bad_card(&p, &now_ms, DAY), 250, 500);
	/* Nobody answers: that proves nothing. */
	reach_reset_sizes(&p, mtu);
	run(&p, &(struct path){.no_udp = true}, &now_ms, MINUTE);
	assert_int_equal(p.sums, LINK_SUMS_SOFTWARE);
}

/* Whatever is wrong, once it is known: per minute at most 15 rounds, and 60 packets to and from all
 * peers. That includes those on a pod's way, each of which causes one between the nodes. */
static void the_cost_is_limited(void **state _unused_)
{
	static const struct path paths[] = {
		{0},
		{.cut = true},
		{.mtu_bytes = 1350},
		{.echo_max_bytes = 1000},
		{.no_udp = true},
		{.no_echo = true},
		{.bad_sums = true},
		{.only_pings = true},
		{.no_echo = true, .no_udp = true},
	};

	for (size_t i = 0; i < 2 * ARRAY_SIZE(paths); i++) {
		const struct path *path = &paths[i / 2];
		struct reach p = {.n = 0};
		uint64_t now_ms = 1000;
		uint16_t before;
		size_t sent;

		reach_reset_sizes(&p, mtu);
		choose(&p, 0, NODES);
		run(&p, i % 2 ? path : &(struct path){0}, &now_ms, MINUTE);
		run(&p, path, &now_ms, 3 * MINUTE);
		before = p.round;
		sent = run(&p, path, &now_ms, 10 * MINUTE);
		print_message("row %zu: %d rounds, %zu packets\n", i, p.round - before, sent);
		assert_in_range(p.round - before, 30, 45);
		sent = sent * REACH_PEERS / p.n;
		if (forward_probe_peer(p.peers, p.n, false, true, now_ms))
			sent += (size_t)(p.round - before) / 2 * 2 * IPV__COUNT;
		assert_in_range(sent, 1, 600);
	}
}

/* If no way is wide, those that nobody has measured are as narrow. */
static void the_rest_follows(void **state _unused_)
{
	struct reach p = {.n = 0};
	struct reach_needs needs;
	uint64_t now_ms = 1000;

	reach_reset_sizes(&p, mtu);
	choose(&p, 0, NODES);
	reach_find_needs(&p, &needs);
	assert_false(needs.measured);
	run(&p, &(struct path){.mtu_bytes = 1350}, &now_ms, MINUTE);
	reach_find_needs(&p, &needs);
	assert_int_equal(needs.n, 2 * REACH_EACH_SIDE);
	for (size_t i = 1; i < NODES; i++)
		assert_int_equal(reach_mtu(&needs, &nodes[i].lease.half[IPV4].subnet,
					   needs.link_mtu_bytes[IPV4]),
				 1350);
	p.peers[0].mtu_bytes = 0;
	reach_find_needs(&p, &needs);
	assert_int_equal(needs.rest_mtu_bytes[IPV4], 0);
	/* Another uplink. */
	reach_reset_sizes(&p, (uint32_t[]){MTU + 50, MTU + 30});
	reach_find_needs(&p, &needs);
	assert_int_equal(needs.n, 0);
}

/* Each way has the size of its family, and both are measured at once. */
static void both_families_are_measured(void **state _unused_)
{
	struct reach p = {.n = 0};
	struct reach_needs needs;
	uint64_t now_ms = 1000;
	size_t n6 = 0;

	net.enabled[IPV6] = true;
	for (size_t i = 0; i < NODES; i++) {
		struct lease_half *half = &nodes[i].lease.half[IPV6];

		half->subnet = (struct cidr){nodes[i].lease.half[IPV4].subnet.ip, 64};
		memcpy(half->subnet.ip.b, "\xfd\0\0\0\0\0\0", 7);
		half->subnet.ip.b[7] = (uint8_t)i;
		memset(half->subnet.ip.b + 8, 0, 8);
		half->public_ip = half->subnet.ip;
		half->public_ip.b[1] = 1;
		nodes[i].state[IPV6] = i == 1 ? PEER_OTHER : PEER_OK;
	}
	reach_reset_sizes(&p, mtu);
	choose(&p, 0, 3); /* node 1 has no IPv6 */
	assert_int_equal(p.n, 3);
	nodes[1].state[IPV6] = PEER_OK;
	choose(&p, 0, NODES);
	assert_int_equal(p.n, REACH_PEERS);
	run(&p, &(struct path){.mtu_bytes = MTU - 10}, &now_ms, MINUTE);
	for (size_t i = 0; i < p.n; i++) {
		const bool v6 = !ip_is_v4(&p.peers[i].to);

		n6 += v6;
		assert_int_equal(p.peers[i].state, REACH_ANSWERS);
		assert_int_equal(p.peers[i].mtu_bytes, v6 ? 0 : MTU - 10);
	}
	assert_int_equal(n6, 4);
	reach_find_needs(&p, &needs);
	assert_int_equal(needs.rest_mtu_bytes[IPV4], MTU - 10);
	assert_int_equal(needs.rest_mtu_bytes[IPV6], 0);
	net.enabled[IPV6] = false;
}

static void what_is_known_stays(void **state _unused_)
{
	struct reach p = {.n = 0};
	uint64_t now_ms = 1000;

	choose(&p, 0, 2);
	run(&p, &(struct path){0}, &now_ms, 1);
	choose(&p, 0, 5);
	assert_int_equal(p.n, 4);
	for (size_t i = 0; i < p.n; i++)
		assert_int_equal(p.peers[i].state, watches(&(struct reach){{p.peers[i]}, 1, 0}, 1)
							   ? REACH_ANSWERS
							   : REACH_UNKNOWN);
}

static void the_table(void **state _unused_)
{
	const struct path cut = {.cut = true};
	char text[2000] = "";
	struct reach p = {.n = 0};
	uint64_t now_ms = 1000;

	choose(&p, 0, 2);
	run(&p, &(struct path){0}, &now_ms, 1);
	text_copy(p.peers[0].version, REACH_VERSION_SIZE, "0.2.0");
	reach_format(&p.peers[0], now_ms + 300000, false, &TEXT(text));
	assert_string_equal(text,
			    "192.168.0.2        10.244.1.0/24      yes         0.30 ms   -     "
			    "0.2.0    5 min\n");
	run(&p, &cut, &now_ms, MINUTE);
	reach_take_request(&p, &p.peers[0].node, now_ms); /* it asks our own address */
	reach_format(&p.peers[0], now_ms, false, &TEXT(text));
	assert_non_null(strstr(text, "the node answers pings, its pod network does not. A"));
	assert_non_null(strstr(text, "; try: loden why 10.244.1.0\n"));
	reach_take_request(&p, &p.peers[0].to, now_ms); /* after the first loss */
	reach_format(&p.peers[0], now_ms, false, &TEXT(text));
	assert_non_null(strstr(text, "its packets arrive here, but not the reverse"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(both_sides_choose_each_other),
		cmocka_unit_test(a_small_cluster_is_watched_whole),
		cmocka_unit_test(only_linux_gets_probes),
		cmocka_unit_test(the_address_depends_on_the_backend),
		cmocka_unit_test(what_answers_say),
		cmocka_unit_test(only_pings_are_noticed_within_a_minute),
		cmocka_unit_test(a_late_peer_gets_large_packets_at_once),
		cmocka_unit_test(another_backend_need_not_report_expired_packets),
		cmocka_unit_test(a_wall_is_noticed_within_a_minute_and_takes_no_readiness),
		cmocka_unit_test(the_card_is_tried_again),
		cmocka_unit_test(the_cost_is_limited),
		cmocka_unit_test(the_rest_follows),
		cmocka_unit_test(both_families_are_measured),
		cmocka_unit_test(what_is_known_stays),
		cmocka_unit_test(the_table),
	};

	return cmocka_run_group_tests(tests, setup, NULL);
}
