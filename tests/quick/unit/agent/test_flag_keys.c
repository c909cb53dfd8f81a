/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/options/flag_keys.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "os/file.h"

#define KEY "FLANNELD_IFACE"

enum key_state {
	NOTHING,
	PENDING,
	IGNORED
};

/* NULL = absent. */
struct row {
	const char *variable, *key_at_start, *key_later;
	bool env_from, flag, volume_lost;
	enum key_state wanted;
};

static const struct row rows[] = {
	{.env_from = true, .variable = "a", .key_at_start = "a", .key_later = "a"},
	/* A key is changed, added or removed. */
	{.variable = "a", .key_at_start = "a", .key_later = "b", .wanted = PENDING},
	{.env_from = true, .key_later = "b", .wanted = PENDING},
	{.env_from = true, .variable = "a", .key_at_start = "a", .wanted = PENDING},
	/* A restart would change nothing. */
	{.key_later = "b", .wanted = IGNORED},
	{.env_from = true, .variable = "a", .key_later = "b", .wanted = IGNORED},
	{.env_from = true, .variable = "a"},
	{.env_from = true, .flag = true, .key_later = "b"},
	{.env_from = true, .key_later = ""},
	/* kubelet is late with the volume, or has removed it. */
	{.env_from = true, .variable = "b", .key_at_start = "a", .key_later = "b"},
	{.env_from = true, .variable = "a", .key_at_start = "a", .volume_lost = true},
};

static void set_key(const char *name, const char *value)
{
	if (value)
		assert_int_equal(file_replace(name, value, NULL), 0);
	else
		unlink(name);
}

static void set_variable(const char *name, const char *value)
{
	assert_int_equal(value ? setenv(name, value, 1) : unsetenv(name), 0);
}

static struct flag_keys run(const struct row *row)
{
	char name[] = "x", path[] = "--net-config-path=./net-conf.json", flag[] = "--iface=c";
	char *argv[] = {name, path, flag}, complaints[100];
	struct flag_keys k = {0};
	struct opts o;

	set_variable("net-conf.json", row->env_from ? "{}" : NULL);
	set_variable(KEY, row->variable);
	assert_int_equal(opts_parse(2 + row->flag, argv, &o, NULL), 0);
	opts_env(environ, &o, &TEXT(complaints));
	set_key("./net-conf.json", "{}");
	set_key("./" KEY, row->key_at_start);
	flag_keys_read(&k, &o);
	set_key("./net-conf.json", row->volume_lost ? NULL : "{}");
	set_key("./" KEY, row->key_later);
	flag_keys_read(&k, &o);
	set_key("./net-conf.json", NULL);
	set_key("./" KEY, NULL);
	return k;
}

static void only_keys_that_a_restart_applies_are_pending(void **state)
{
	char dir[] = "/tmp/loden-keys-XXXXXX";

	(void)state;
	assert_non_null(mkdtemp(dir));
	assert_int_equal(chdir(dir), 0);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct flag_keys k = run(&rows[i]);
		const enum key_state found = k.pending ? PENDING : k.ignored ? IGNORED : NOTHING;

		if (found != rows[i].wanted)
			fail_msg("row %zu: wanted %u, found %u", i, rows[i].wanted, found);
	}
	assert_int_equal(rmdir(dir), 0);
}

/* Returns the list of unknown keys for a ConfigMap with this key. */
static const char *verdict_on(const char *key, struct arena *a)
{
	char name[] = "x", flag[] = "--net-config-path=./mine.json", *argv[] = {name, flag};
	const char *path = arena_printf(a, "..data/%s", key);
	struct flag_keys k = {0};
	struct opts o;

	assert_int_equal(opts_parse(2, argv, &o, NULL), 0);
	set_key("./mine.json", "{}");
	set_key(path, "x");
	flag_keys_read(&k, &o);
	set_key(path, NULL);
	set_key("./mine.json", NULL);
	assert_int_equal(rmdir("..data"), 0);
	return arena_strdup(a, k.unknown);
}

static void an_unknown_key_is_named_with_the_nearest(void **state _unused_)
{
	static const char *const keys[][2] = {
		{"mine.json", ""},
		{"cni-conf.json", ""},
		{"network-policy", ""},
		{"FLANNELD_IFACE", ""},
		{"networkPolicy", "networkPolicy (did you mean network-policy?)"},
		{"loden.flowHistory", "loden.flowHistory (did you mean flow-history?)"},
		{"FLANNELD_IFAEC", "FLANNELD_IFAEC (did you mean FLANNELD_IFACE?)"},
		{"ip-masq", "ip-masq (did you mean FLANNELD_IP_MASQ?)"},
		{"README", "README"},
	};
	_cleanup_(arena_fini) struct arena a = {0};
	char dir[] = "/tmp/loden-keys-XXXXXX";

	assert_non_null(mkdtemp(dir));
	assert_int_equal(chdir(dir), 0);
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		assert_string_equal(verdict_on(keys[i][0], &a), keys[i][1]);
	assert_int_equal(rmdir(dir), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_keys_that_a_restart_applies_are_pending),
		cmocka_unit_test(an_unknown_key_is_named_with_the_nearest),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
