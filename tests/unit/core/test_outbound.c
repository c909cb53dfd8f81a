/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/outbound.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static struct cidr cidr(const char *text)
{
	struct cidr c;

	assert_true(cidr_parse(text, &c));
	return c;
}

static struct ip ip(const char *text)
{
	struct ip a;

	assert_true(ip_parse(text, &a));
	return a;
}

static struct reach_peer peer(void)
{
	return (struct reach_peer){cidr("10.244.2.0/24"), .to = ip("10.244.2.0")};
}

static void a_plain_route_needs_a_peer_that_answers(void **state _unused_)
{
	struct reach_peer peers[] = {peer(), peer(), peer()};

	peers[1].state = peers[2].state = REACH_ANSWERS;
	peers[1].n_lost = 1;
	assert_ptr_equal(outbound_peer(peers, 3, false, true), &peers[0]);
	assert_ptr_equal(outbound_peer(peers, 3, false, false), &peers[2]);
	assert_null(outbound_peer(peers, 3, true, true));
}

static void all_addresses_of_pods_are_sources(void **state _unused_)
{
	static const struct {
		const char *subnet;
		unsigned last;
	} cases[] = {{"10.244.1.0/24", 254},
		     {"10.244.0.0/22", 254},
		     {"10.244.1.0/28", 14},
		     {"10.244.1.0/30", 2},
		     {"fd00::/64", 254}};
	const struct reach_peer p = peer();

	for (size_t c = 0; c < ARRAY_SIZE(cases); c++) {
		const struct cidr own = cidr(cases[c].subnet);
		bool used[256] = {0};

		for (size_t i = 0; i < OUTBOUND_SOURCES; i++)
			used[outbound_packet(&(struct outbound){.next = 7}, i, &own, &p)
				     .from.b[15]] = true;
		for (unsigned i = 0; i < 256; i++)
			assert_int_equal(used[i], i >= 2 && i <= cases[c].last);
	}
}

static enum outbound_seen sort(const char *from, const char *to, uint16_t port)
{
	const struct cidr own = cidr("10.244.1.0/24");
	const struct reach_peer p = peer();

	return outbound_sort(&(struct reach_syn){ip(from), ip(to), port}, &own, &p);
}

static void what_leaves(void **state _unused_)
{
	assert_int_equal(sort("10.244.1.0", "10.244.2.255", 80), OUTBOUND_OURS);
	assert_int_equal(sort("10.244.1.2", "10.244.2.7", 80), OUTBOUND_OTHERS);
	assert_int_equal(sort("192.168.0.1", "192.168.0.2", 0), OUTBOUND_OTHERS);
	assert_int_equal(sort("10.244.1.1", "10.244.2.7", 80), OUTBOUND_NOTHING);
	assert_int_equal(sort("192.168.0.1", "10.244.2.7", 80), OUTBOUND_NOTHING);
}

/* Returns how many packets it took. */
static size_t lose_round(struct outbound *o, enum outbound_seen first)
{
	size_t n = outbound_count(o);

	for (; outbound_end(o, first, 0); first = OUTBOUND_NOTHING)
		n += outbound_count(o);
	return n;
}

static void all_sources_are_tried_once(void **state _unused_)
{
	struct outbound o = {0};

	assert_int_equal(lose_round(&o, OUTBOUND_NOTHING), OUTBOUND_SOURCES + 2);
	assert_int_equal(o.state, REACH_OUTBOUND_LOST);
	assert_int_equal(lose_round(&o, OUTBOUND_NOTHING), 3);
	assert_false(outbound_end(&o, OUTBOUND_OURS, 5));
	assert_int_equal(o.state, REACH_OUTBOUND_PASSES);
	assert_int_equal(o.next, 5);
	assert_true(outbound_end(&o, OUTBOUND_NOTHING, 0));
	assert_int_equal(o.state, REACH_OUTBOUND_PASSES); /* one loss proves nothing */
	assert_int_equal(outbound_count(&o), OUTBOUND_SOURCES);
}

static void a_pod_that_gets_through_ends_the_alarm(void **state _unused_)
{
	struct outbound o = {0};

	lose_round(&o, OUTBOUND_NOTHING);
	lose_round(&o, OUTBOUND_OTHERS);
	assert_int_equal(o.state, REACH_OUTBOUND_UNKNOWN);
	lose_round(&o, OUTBOUND_NOTHING); /* it is quiet now */
	assert_int_equal(o.state, REACH_OUTBOUND_UNKNOWN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_plain_route_needs_a_peer_that_answers),
		cmocka_unit_test(all_addresses_of_pods_are_sources),
		cmocka_unit_test(what_leaves),
		cmocka_unit_test(all_sources_are_tried_once),
		cmocka_unit_test(a_pod_that_gets_through_ends_the_alarm),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
