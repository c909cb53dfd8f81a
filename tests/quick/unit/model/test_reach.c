/* SPDX-License-Identifier: Apache-2.0 */
#include "model/reach.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "../vary.h"

static bool shows(const struct reach_peer *p, const char *part)
{
	char line[500];

	reach_format(p, 9000, true, &TEXT(line));
	return strstr(line, part);
}

static void test_the_line_of_a_peer_has_its_mtu_handshake_and_relay(void **state _unused_)
{
	struct reach_peer p = {.state = REACH_ANSWERS};

	assert_unless(shows(&p, "start"), p.since_ms, 1000);
	assert_unless(!shows(&p, "1300 bytes"), p.mtu_bytes, 1300);
	assert_unless(!shows(&p, "relay"), p.handshake.relayed, true);
	assert_unless(!shows(&p, "loden why"), p.n_offload_lost, REACH_OFFLOAD_STILL_LOST);
	p.handshake.state = REACH_HANDSHAKE_NEVER;
	assert_true(shows(&p, "never"));
	assert_unless(!shows(&p, "no handshake"), p.state, REACH_SILENT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_line_of_a_peer_has_its_mtu_handshake_and_relay),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
