/* SPDX-License-Identifier: Apache-2.0 */
#include "core/fast/levels.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define UNKNOWN	 FAST_LEVEL_UNKNOWN
#define UNSET	 FAST_LEVEL_UNSET
#define OFF	 FAST_LEVEL_OFF
#define SHORTCUT FAST_LEVEL_SHORTCUT
#define CACHE	 FAST_LEVEL_FLOW_CACHE

static void the_new_key_wins_unless_the_old_one_is_off(void **state _unused_)
{
	static const struct {
		enum fast_level acceleration, shortcut, wanted;
	} rows[] = {
		{UNSET, UNSET, UNSET},	      {UNSET, SHORTCUT, SHORTCUT}, {UNSET, OFF, OFF},
		{CACHE, UNSET, CACHE},	      {CACHE, SHORTCUT, CACHE},	   {OFF, SHORTCUT, OFF},
		{SHORTCUT, UNSET, SHORTCUT},  {CACHE, OFF, OFF},	   {UNKNOWN, OFF, OFF},
		{UNKNOWN, SHORTCUT, UNKNOWN}, {CACHE, UNKNOWN, UNKNOWN},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		assert_int_equal(levels_of_keys(rows[i].acceleration, rows[i].shortcut),
				 rows[i].wanted);
}

static void a_flag_overrides_its_own_level(void **state _unused_)
{
	static const struct {
		struct levels_flags flags;
		enum fast_level level;
		struct levels wanted;
	} rows[] = {
		{{0}, UNSET, {false, false}},
		{{0}, OFF, {false, false}},
		{{0}, SHORTCUT, {true, false}},
		{{0}, CACHE, {true, true}},
		{{.shortcut = LEVELS_GIVEN_ON}, OFF, {true, false}},
		{{.shortcut = LEVELS_GIVEN_ON}, CACHE, {true, true}},
		{{.shortcut = LEVELS_GIVEN_OFF}, CACHE, {false, false}},
		{{.flow_cache = LEVELS_GIVEN_OFF}, CACHE, {true, false}},
		{{.flow_cache = LEVELS_GIVEN_ON}, UNSET, {true, true}},
		{{.flow_cache = LEVELS_GIVEN_ON}, OFF, {false, true}},
		{{LEVELS_GIVEN_OFF, LEVELS_GIVEN_ON}, SHORTCUT, {false, true}},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct levels was = levels_choose(rows[i].flags, rows[i].level);

		assert_int_equal(was.shortcut, rows[i].wanted.shortcut);
		assert_int_equal(was.flow_cache, rows[i].wanted.flow_cache);
	}
}

static void only_the_default_yields_to_accounting(void **state _unused_)
{
	const struct levels_flags none = {0}, given = {.flow_cache = LEVELS_GIVEN_ON};

	assert_true(levels_yield_to_accounting(none, true));
	assert_false(levels_yield_to_accounting(none, false));
	assert_false(levels_yield_to_accounting(given, true));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_new_key_wins_unless_the_old_one_is_off),
		cmocka_unit_test(a_flag_overrides_its_own_level),
		cmocka_unit_test(only_the_default_yields_to_accounting),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
