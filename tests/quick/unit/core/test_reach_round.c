/* SPDX-License-Identifier: Apache-2.0 */
/* What one round of probes sends and concludes. test_reach.c has whole scenarios. */
#include "core/reach/reach.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "running.h"

/* One peer that answers, in an odd round without large packets. */
static struct reach watching(void)
{
	const struct reach_peer peer = {.subnet = as_cidr("10.244.1.0/24"),
					.node = as_ip("192.168.0.2"),
					.to = as_ip("10.244.1.0"),
					.state = REACH_ANSWERS,
					.fits_bytes = 1450,
					.offload_passed = true};

	return (struct reach){{peer}, 1, .round = 5, .mtu_bytes = {1450}};
}

static bool sends(const struct reach *r, struct ip to, int packet, uint32_t size_bytes)
{
	struct reach_probe probes[REACH_MAX_PROBES];
	const size_t n = reach_list_probes(r, 0, probes);

	for (const struct reach_probe *a = probes; a < probes + n; a++) {
		if (ip_eq(&a->to, &to) && (int)a->packet == packet && a->size_bytes == size_bytes)
			return true;
	}
	return false;
}

static bool pings(const struct reach *r, struct ip to)
{
	return sends(r, to, REACH_ECHO, REACH_SMALL_BYTES);
}

static void test_a_peer_that_ignores_pings_gets_fewer_until_it_falls_silent(void **state _unused_)
{
	struct reach r = watching();
	struct reach_peer *p = r.peers;

	p->answers_only_udp = true;
	assert_unless(!pings(&r, p->to), r.round, 6);
	assert_unless(!pings(&r, p->to), p->n_lost, 1);
}

static void test_a_node_that_never_answered_is_pinged_in_even_rounds(void **state _unused_)
{
	struct reach r = watching();
	struct reach_peer *p = r.peers;

	p->state = REACH_UNKNOWN;
	p->n_lost = REACH_LOST;
	assert_unless(!pings(&r, p->node), r.round, 6);
	assert_unless(!pings(&r, p->node), p->n_lost, 1);
	assert_unless(!pings(&r, p->node), p->state, REACH_SILENT);
}

static void test_a_late_peer_gets_large_packets_at_once(void **state _unused_)
{
	struct reach r = watching();
	struct reach_peer *p = r.peers;

	p->fits_bytes = 0;
	assert_false(pings(&r, p->to));
	assert_unless(sends(&r, p->to, REACH_ECHO, 1450), r.round, 1);
	assert_unless(sends(&r, p->to, REACH_ECHO, 1450), p->state, REACH_UNKNOWN);
	assert_unless(!sends(&r, p->to, REACH_UDP_SOFTWARE, 1450), r.sums, LINK_SUMS_CARD);
	p->mtu_bytes = 1446;
	assert_false(sends(&r, p->to, REACH_ECHO, 1454));
}

static void test_any_loss_brings_the_next_round_sooner(void **state _unused_)
{
	struct reach r = watching();
	struct reach_peer *p = r.peers;

	assert_unless(reach_wait_ms(&r) == REACH_EVERY_MS, r.round, 1);
	assert_unless(reach_wait_ms(&r) == REACH_EVERY_MS, p->n_lost, 1);
	assert_unless(reach_wait_ms(&r) == REACH_EVERY_MS, p->state, REACH_UNKNOWN);
}

static void test_only_a_small_echo_measures_latency(void **state _unused_)
{
	struct reach r = watching();
	struct reach_peer *p = r.peers;

	reach_take_answer(&r, &(struct reach_probe){p->to, REACH_ECHO, REACH_SMALL_BYTES}, r.round,
			  7);
	reach_take_answer(&r, &(struct reach_probe){p->to, REACH_UDP, REACH_SMALL_BYTES}, r.round,
			  8);
	reach_take_answer(&r, &(struct reach_probe){p->to, REACH_ECHO, 1450}, r.round, 9);
	assert_int_equal(p->took_us, 7);
}

static void test_an_expiring_probe_concerns_only_its_peer(void **state _unused_)
{
	struct reach r = watching();
	struct reach_peer *p = r.peers;
	const struct reach_probe other = {as_ip("10.244.2.9"), REACH_UDP_TTL};

	p->answers_ttl = true;
	reach_take_answer(&r, &other, r.round, 1);
	assert_false(p->got_ttl);
	reach_not_sent(&r, &other);
	reach_not_sent(&r, &(struct reach_probe){p->to, REACH_ECHO});
	assert_true(p->answers_ttl);
	reach_not_sent(&r, &(struct reach_probe){as_ip("10.244.1.9"), REACH_UDP_TTL});
	assert_false(p->answers_ttl);
}

static void test_only_the_first_echo_of_a_silent_peer_is_a_return(void **state _unused_)
{
	struct reach r = watching();
	struct reach_peer *p = r.peers;
	const struct ip other = as_ip("10.244.2.0");

	p->state = REACH_ANSWERS;
	assert_false(reach_has_silent_peer(&r));
	assert_null(reach_find_returning(&r, &p->to, true, 1000));
	p->state = REACH_SILENT;
	assert_true(reach_has_silent_peer(&r));
	for (int is_request = 0; is_request < 2; is_request++) {
		assert_ptr_equal(reach_find_returning(&r, &p->to, is_request, 1000), p);
		assert_null(reach_find_returning(&r, &other, is_request, 1000));
	}
	reach_take_request(&r, &p->to, 1000);
	assert_null(reach_find_returning(&r, &p->to, true, 21000));
	reach_take_answer(&r, &(struct reach_probe){p->to, REACH_ECHO, REACH_SMALL_BYTES}, r.round,
			  1);
	assert_null(reach_find_returning(&r, &p->to, false, 21000));
}

static bool is_heard(uint8_t backend, const char *from)
{
	struct peer peer = {running_lease("10.244.1.0/24", "192.168.0.2"), {PEER_OK}};
	const struct lease own = running_lease("10.244.0.0/24", "192.168.0.1");
	struct netconf net = netconf_defaults();
	const struct ip ip = as_ip(from);
	struct reach r = {0};

	backend_choose(&net, backend);
	peer.lease.backend = backend;
	reach_choose_peers(&r, &net, &own, &peer, 1);
	reach_take_request(&r, &ip, 1000);
	return r.peers[0].request_ms;
}

static void test_a_node_address_proves_a_path_only_without_an_overlay(void **state _unused_)
{
	assert_true(is_heard(BACKEND_HOST_GW, "192.168.0.2"));
	assert_true(is_heard(BACKEND_EXTENSION, "192.168.0.2"));
	assert_false(is_heard(BACKEND_HOST_GW, "192.168.0.3"));
	assert_false(is_heard(BACKEND_VXLAN, "192.168.0.2"));
}

static struct reach_needs needs_after(struct reach r)
{
	struct reach_needs needs;

	reach_end_round(&r, 1000);
	reach_find_needs(&r, &needs);
	return needs;
}

static void test_needs_wait_for_a_complete_measurement(void **state _unused_)
{
	struct reach r = watching();
	struct reach_peer *p = r.peers;

	p->got_bytes = REACH_SMALL_BYTES;
	assert_unless(needs_after(r).measured, r.n, 0);
	assert_unless(needs_after(r).measured, r.round, 1);
	assert_unless(needs_after(r).measured, p->n_large_lost, 1);
	assert_int_equal(needs_after(r).link_mtu_bytes[IPV4], 1450);
	p->mtu_bytes = 1300; /* one narrow path says nothing about the others */
	assert_int_equal(needs_after(r).rest_mtu_bytes[IPV4], 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_peer_that_ignores_pings_gets_fewer_until_it_falls_silent),
		cmocka_unit_test(test_a_node_that_never_answered_is_pinged_in_even_rounds),
		cmocka_unit_test(test_a_late_peer_gets_large_packets_at_once),
		cmocka_unit_test(test_any_loss_brings_the_next_round_sooner),
		cmocka_unit_test(test_only_a_small_echo_measures_latency),
		cmocka_unit_test(test_an_expiring_probe_concerns_only_its_peer),
		cmocka_unit_test(test_only_the_first_echo_of_a_silent_peer_is_a_return),
		cmocka_unit_test(test_a_node_address_proves_a_path_only_without_an_overlay),
		cmocka_unit_test(test_needs_wait_for_a_complete_measurement),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
