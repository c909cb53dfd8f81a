/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/survey.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

/* Measures a node that answers packets up to this size, and loses every packet with a number in
 * `lost`. Returns how many were sent. */
static unsigned measure(struct survey_node *n, uint32_t carries_bytes, unsigned lost)
{
	unsigned i = 0;

	for (uint32_t size; (size = survey_next_size(n)); i++) {
		assert_true(i < 30);
		n->answered = size <= carries_bytes && !(lost & 1u << i);
		if (n->answered && size == REACH_SMALL_BYTES)
			n->took_us = 312;
		survey_end_pass(n);
	}
	return i;
}

static void sizes(void **state _unused_)
{
	struct survey_node n[5];
	struct reach_peer found[ARRAY_SIZE(n)];
	char text[2000];
	struct text t = TEXT(text);

	for (size_t i = 0; i < ARRAY_SIZE(n); i++)
		assert_true(survey_read("10.244.2.0/24 192.168.0.2 10.244.2.0 1450\n", &n[i]));
	assert_true(survey_read("10.244.2.0/24 192.168.0.2 10.244.2.0 1450 0.2.0\n", &n[0]));
	assert_int_equal(measure(&n[0], 1500, 0), 2);
	/* Each packet may get lost once. */
	assert_int_equal(measure(&n[1], 1500, 1 | 1 << 2), 4);
	assert_int_equal(measure(&n[2], 0, 0), 2);
	measure(&n[3], 1400, 0);
	assert_true(n[3].passed_bytes <= 1400 && n[3].passed_bytes >= 1396);
	measure(&n[4], 500, 0);
	survey_results(n, ARRAY_SIZE(n), found);
	for (size_t i = 0; i < ARRAY_SIZE(n); i++)
		reach_format(&found[i], 0, false, &t);
	assert_string_equal(
		text,
		"192.168.0.2        10.244.2.0/24      unknown     -         -     -        no "
		"answer yet: the node may be down, or ignore pings; try: loden why 10.244.2.0\n"
		"192.168.0.2        10.244.2.0/24      small only  0.31 ms   1398  -        large "
		"packets are lost. The path has a smaller MTU, or a firewall drops "
		"them; try: loden why 10.244.2.0\n"
		"192.168.0.2        10.244.2.0/24      small only  0.31 ms   -     -        large "
		"packets are lost. The path has a smaller MTU, or a firewall drops "
		"them; try: loden why 10.244.2.0\n"
		"192.168.0.2        10.244.2.0/24      yes         0.31 ms   1450  0.2.0\n"
		"192.168.0.2        10.244.2.0/24      yes         0.31 ms   1450  -\n");
}

static void lines(void **state _unused_)
{
	struct netconf net = {.enabled = {true}, .backend = BACKEND_VXLAN};
	struct peer peer = {.state = {PEER_OK}};
	struct lease_half *half = &peer.lease.half[IPV4];
	struct survey_node n;
	char line[200] = "";

	cidr_parse("10.244.2.0/24", &half->subnet);
	ip_parse("192.168.0.2", &half->public_ip);
	assert_true(survey_write(&net, &peer, false, 1450, "", &TEXT(line)));
	assert_string_equal(line, "10.244.2.0/24 192.168.0.2 10.244.2.0 1450\n");
	assert_true(survey_write(&net, &peer, false, 1450, "0.2.0", &TEXT(line)));
	assert_string_equal(line, "10.244.2.0/24 192.168.0.2 10.244.2.0 1450 0.2.0\n");
	/* Without an overlay, the pods' bridge answers. */
	net.backend = BACKEND_HOST_GW;
	assert_true(survey_write(&net, &peer, false, 1500, "", &TEXT(line)));
	assert_string_equal(line, "10.244.2.0/24 192.168.0.2 10.244.2.1 1500\n");
	peer.state[IPV6] = PEER_OK;
	peer.state[IPV4] = PEER_ABSENT;
	cidr_parse("fd00:2::/64", &peer.lease.half[IPV6].subnet);
	ip_parse("fd77::2", &peer.lease.half[IPV6].public_ip);
	assert_true(survey_write(&net, &peer, true, 1500, "", &TEXT(line)));
	assert_string_equal(line, "fd00:2::/64 fd77::2 fd00:2::1 1500\n");
	assert_false(survey_write(&net, &peer, false, 1500, "", &TEXT(line)));
	peer.lease.windows = true;
	assert_true(survey_write(&net, &peer, true, 1500, "", &TEXT(line)));
	assert_true(survey_read(line, &n) && n.not_linux && !n.version[0]);
	assert_int_equal(survey_next_size(&n), 0);
	assert_false(survey_read("", &n));
	assert_false(survey_read("10.244.2.0/24 192.168.0.2 10.244.2.1\n", &n));
	assert_false(survey_read("x 192.168.0.2 10.244.2.1 1500\n", &n));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(sizes),
		cmocka_unit_test(lines),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
