/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/fix.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* Two findings whose fixes are commands without an effect. */
static struct finding findings[] = {
	{.id = "first", .cause = "", .proof = "", .remedy = "true", .fix = ""},
	{.id = "second", .cause = "", .proof = "", .remedy = "true", .fix = ""},
};
static struct unchecked second_unchecked = {"second", "firewall/"};

static const struct findings both = {.v = findings, .n = 2};
static const struct findings second = {.v = &findings[1], .n = 1};
static const struct findings out_of_time = {.unchecked = &second_unchecked, .n_unchecked = 1};
static const struct findings healthy;

/* The results of doctor's next runs. */
struct script {
	const struct findings *results[4];
	size_t n_used;
};

static void check_again(void *arg, struct findings *ret)
{
	struct script *script = arg;

	assert_true(script->n_used < ARRAY_SIZE(script->results));
	assert_non_null(script->results[script->n_used]);
	*ret = *script->results[script->n_used++];
}

static bool fixes(const struct findings *found, struct script *script)
{
	char flags[100] = "";

	return fix_run(found, "", check_again, script, &TEXT(flags));
}

static void test_next_fix_waits_for_its_check(void **state _unused_)
{
	struct script script = {{&out_of_time, &second, &healthy}};

	assert_true(fixes(&both, &script));
	assert_int_equal(script.n_used, 3);
}

static void test_result_waits_for_its_check(void **state _unused_)
{
	struct script script = {{&out_of_time, &healthy}};

	assert_true(fixes(&second, &script));
}

static void test_check_that_never_runs_is_no_success(void **state _unused_)
{
	struct script script = {{&out_of_time, &out_of_time, &out_of_time}};

	assert_false(fixes(&second, &script));
	assert_int_equal(script.n_used, 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_next_fix_waits_for_its_check),
		cmocka_unit_test(test_result_waits_for_its_check),
		cmocka_unit_test(test_check_that_never_runs_is_no_success),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
