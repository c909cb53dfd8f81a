/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/cut_off.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

/* A letter for each peer: S runs Loden and is silent, s is silent and may run flannel, a answers,
 * m answers small packets, u has never answered. */
static const struct {
	const char *peers;
	size_t n;
} cases[] = {
	{"", 0},	 {"SS", 0}, /* in a cluster of three, the other two may be at fault */
	{"SSS", 3},	 {"SSSSSSSS", 8}, {"SSSSSSSa", 0}, /* packets do get out */
	{"SSSm", 0},	 {"Saaaaaaa", 0},		   /* one bad node */
	{"SSsss", 0},	 {"sSSsS", 3},	  {"SSSuu", 3},	   /* they may ignore echo requests */
	{"uuuuuuuu", 0},
};

static struct reach_peer peer(char c, uint64_t id)
{
	return (struct reach_peer){
		.id = id,
		.state = c == 'a'   ? REACH_ANSWERS
			 : c == 'm' ? REACH_SMALL
			 : c == 'u' ? REACH_UNKNOWN
				    : REACH_SILENT,
		.heard_ms = c == 's' ? 0 : 1000,
	};
}

static void who_shows_it(void **state _unused_)
{
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct reach_peer peers[REACH_PEERS];
		struct cut_off c = {0};
		size_t n = strlen(cases[i].peers);

		for (size_t j = 0; j < n; j++)
			peers[j] = peer(cases[i].peers[j], j);
		cut_off_measured(&c, peers, n);
		n = c.n;
		if (n != cases[i].n)
			fail_msg("%s: %zu, not %zu", cases[i].peers, n, cases[i].n);
		for (size_t j = 0; j < n; j++)
			assert_int_equal(cases[i].peers[c.nodes[j]], 'S');
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(who_shows_it)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
