/* SPDX-License-Identifier: Apache-2.0 */
/* The files in histories/ open whole. The releases wrote them, in policy/saved-histories. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "agent/flows/store.h"
#include "core/status/history.h"
#include "os/file.h"

#define FILE_SIZE 8192

static const char *const releases[] = {"32796390", "0fb26e20", "b8396331",
				       "21b3fc63", "360f85c2", "8797412c"};
static const size_t first_with_flows = 2;

static const char *folder_of(size_t release, struct arena *a)
{
	return arena_printf(a, "tests/quick/unit/agent/histories/%s", releases[release]);
}

static char *read_saved(size_t release, const char *name, struct arena *a)
{
	char *text = arena_array(a, char, FILE_SIZE);

	assert_true(file_read(arena_printf(a, "%s/%s", folder_of(release, a), name), text,
			      FILE_SIZE, NULL) >= 0);
	assert_in_range(strlen(text), 100, FILE_SIZE - 2);
	return text;
}

static void each_event_is_read_and_written_alike(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};

	for (size_t release = 0; release < ARRAY_SIZE(releases); release++) {
		const char *saved = read_saved(release, "history", &a);
		char again[FILE_SIZE] = "";
		struct text t = TEXT(again);
		struct history h = {0};

		history_read(arena_strdup(&a, saved), strlen(saved), &h, &a);
		text_add(&t, HISTORY_FIRST_LINE);
		for (size_t i = 0; i < h.n; i++)
			history_format(&h.v[i], &t);
		assert_string_equal(again, saved);
	}
}

static void each_flow_is_read_and_written_alike(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};

	for (size_t release = first_with_flows; release < ARRAY_SIZE(releases); release++) {
		_cleanup_(ledger_fini) struct ledger l = {0};
		char again[FILE_SIZE] = "";
		FILE *out = fmemopen(again, sizeof(again), "w");

		flows_store_load(&l, folder_of(release, &a));
		flows_store_print(&l, out);
		fclose(out);
		assert_string_equal(again, read_saved(release, FLOWS_STORE_NAME, &a));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_event_is_read_and_written_alike),
		cmocka_unit_test(each_flow_is_read_and_written_alike),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
