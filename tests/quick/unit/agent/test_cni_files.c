/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cni/files.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

static const struct {
	enum install_found found;
	bool always_ours, replace, put;
} cases[] = {
	{INSTALL_NONE, false, false, true},   {INSTALL_NONE, true, false, true},
	{INSTALL_SAME, false, true, false},   {INSTALL_SAME, true, true, false},
	{INSTALL_OURS, false, false, true},   {INSTALL_OURS, true, false, true},
	{INSTALL_OTHER, false, false, false}, {INSTALL_OTHER, true, false, true},
	{INSTALL_OTHER, false, true, true},
};

static void test_is_to_put(void **state _unused_)
{
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		assert_int_equal(
			cni_files_is_to_put(cases[i].found, cases[i].always_ours, cases[i].replace),
			cases[i].put);
}

#define PROGRAM "#!ours " INSTALL_MARK
#define FOREIGN "#!foreign"
#define CONFLIST(builtin)                                                              \
	"{\"name\":\"n\",\"cniVersion\":\"1.0.0\",\"plugins\":[{\"type\":\"flannel\"," \
	"\"builtinPlugins\":" builtin "}]}"

/* A node with an empty plugin directory. */
static struct {
	char dir[64], conf_file[FILE_PATH_SIZE], flannel[FILE_PATH_SIZE];
	struct opts opts;
	struct cni_files files;
	/* Another program removes each plugin as soon as it is installed. */
	bool removes_at_once;
	unsigned n_put, n_left;
} node;

static void on_file(const char *path, const char *why _unused_, bool was_put)
{
	node.n_put += was_put;
	node.n_left += !was_put;
	if (was_put && node.removes_at_once)
		assert_int_equal(unlink(path), 0);
}

static int make_node(void **state _unused_)
{
	memset(&node, 0, sizeof(node));
	strcpy(node.dir, "/tmp/loden-test-XXXXXX");
	assert_non_null(mkdtemp(node.dir));
	file_in_dir(node.dir, "conf.json", node.conf_file);
	file_in_dir(node.dir, "flannel", node.flannel);
	file_in_dir(node.dir, "loden-cni", node.files.program);
	node.opts = (struct opts){.cni_bin_dir = node.dir, .cni_conf_file = node.conf_file};
	node.files.opts = &node.opts;
	node.files.fn = on_file;
	return file_replace(node.files.program, PROGRAM, NULL);
}

static int remove_node(void **state _unused_)
{
	char command[100];

	snprintf(command, sizeof(command), "rm -r %s", node.dir);
	return system(command);
}

/* Runs one pass, and returns whether it has reported a problem. */
static bool pass_has_problem(void)
{
	_cleanup_(conditions_clear) struct conditions problems = {0};

	node.n_put = node.n_left = 0;
	cni_files_put_plugins(&node.files, &problems);
	return problems.first;
}

static void assert_flannel_is(const char *expected)
{
	char text[100];

	assert_true(file_read(node.flannel, text, sizeof(text), NULL) >= 0);
	assert_string_equal(text, expected);
}

static void test_removed_during_the_pass(void **state _unused_)
{
	node.removes_at_once = true;
	assert_false(pass_has_problem());
	assert_int_equal(node.n_put, CNI_FILES_PLUGINS);

	node.removes_at_once = false;
	assert_false(pass_has_problem());
	assert_int_equal(node.n_put, CNI_FILES_PLUGINS);
	assert_flannel_is(PROGRAM);

	assert_false(pass_has_problem());
	assert_int_equal(node.n_put, 0);
	assert_int_equal(unlink(node.flannel), 0);
	assert_false(pass_has_problem());
	assert_int_equal(node.n_put, 1);
}

static void test_foreign_plugin_waits_for_the_configuration(void **state _unused_)
{
	assert_int_equal(file_replace(node.flannel, FOREIGN, NULL), 0);
	assert_int_equal(file_replace(node.conf_file, CONFLIST("\"yes\""), NULL), 0);
	assert_true(pass_has_problem());
	assert_int_equal(node.n_left, 1);

	/* The problem stays in the status, but the log does not repeat it. */
	assert_true(pass_has_problem());
	assert_int_equal(node.n_left, 0);
	assert_flannel_is(FOREIGN);

	assert_int_equal(file_replace(node.conf_file, CONFLIST("true"), NULL), 0);
	assert_false(pass_has_problem());
	assert_flannel_is(PROGRAM);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_is_to_put),
		cmocka_unit_test_setup_teardown(test_removed_during_the_pass, make_node,
						remove_node),
		cmocka_unit_test_setup_teardown(test_foreign_plugin_waits_for_the_configuration,
						make_node, remove_node),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
