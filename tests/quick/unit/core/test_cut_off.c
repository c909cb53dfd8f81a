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
		.request_ms = c == 's' ? 0 : 1000,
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
		cut_off_take_round(&c, peers, n);
		for (size_t j = 0; j < n; j++) {
			if (cases[i].peers[j] != 'S')
				cut_off_set_readiness(&c, j, REACH_READY);
		}
		for (size_t j = 0, n_ready = 0; j < n; j++) {
			cut_off_set_readiness(&c, j, REACH_READY);
			n_ready += cases[i].peers[j] == 'S';
			if (cut_off_is_proven(&c) != (cases[i].n && n_ready >= CUT_OFF_NODES))
				fail_msg("%s: wrong after node %zu", cases[i].peers, j);
		}
	}
}

static void only_silent_and_not_ready_is_down(void **state _unused_)
{
	struct reach_peer peers[] = {peer('S', 1), peer('a', 1), peer('u', 2), peer('a', 3)};
	struct cut_off c = {0};

	peers[2].n_lost = REACH_LOST;
	assert_true(cut_off_take_round(&c, peers, ARRAY_SIZE(peers)));
	assert_false(cut_off_is_peer_down(&c, &peers[0]));
	for (uint64_t id = 1; id <= 3; id++)
		cut_off_set_readiness(&c, id, REACH_NOT_READY);
	assert_false(cut_off_take_round(&c, peers, ARRAY_SIZE(peers)));
	for (size_t i = 0; i < ARRAY_SIZE(peers); i++)
		assert_int_equal(cut_off_is_peer_down(&c, &peers[i]),
				 peers[i].state != REACH_ANSWERS);

	/* It answers, and later falls silent again. */
	cut_off_take_round(&c, &peers[1], 1);
	cut_off_take_round(&c, &peers[0], 1);
	assert_false(cut_off_is_peer_down(&c, &peers[0]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(who_shows_it),
		cmocka_unit_test(only_silent_and_not_ready_is_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
