/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/duplicate.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define OWN  ip_from_v4(0xc0000201)
#define PEER ip_from_v4(0xc0000202)

static bool is_due(struct duplicate *d, enum reach_state state, uint8_t n_lost, uint64_t now_ms)
{
	const struct reach_peer peer = {.node = PEER, .state = state, .n_lost = n_lost};
	const struct ip own = OWN;

	return duplicate_is_due(d, &own, &peer, 1, now_ms);
}

static void test_it_asks_seldom_and_only_during_a_loss(void **state _unused_)
{
	struct duplicate d = {0};

	assert_false(is_due(&d, REACH_ANSWERS, 1, 1000));
	assert_false(is_due(&d, REACH_UNKNOWN, REACH_LOST, 1000));
	assert_true(is_due(&d, REACH_ANSWERS, 2, 1000));
	assert_false(is_due(&d, REACH_SILENT, REACH_LOST, 2000));
	assert_true(is_due(&d, REACH_SILENT, REACH_LOST, 1000 + DUPLICATE_EVERY_MS));
}

static void test_a_proxy_is_no_duplicate(void **state _unused_)
{
	const struct mac host = {{2, 0, 0, 0, 0, 1}}, peer = {{2, 0, 0, 0, 0, 2}};
	const struct reach_arp_reply replies[] = {{host, OWN}, {peer, PEER}, {host, PEER}};
	struct duplicate d = {0};

	assert_true(is_due(&d, REACH_SILENT, REACH_LOST, 1000));
	duplicate_take_replies(&d, replies, 3);
	assert_false(mac_is_set(&d.found));
	duplicate_take_replies(&d, replies, 2);
	assert_true(mac_eq(&d.found, &host));
	assert_false(is_due(&d, REACH_ANSWERS, 0, 2000));
	assert_false(mac_is_set(&d.found));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_it_asks_seldom_and_only_during_a_loss),
		cmocka_unit_test(test_a_proxy_is_no_duplicate),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
