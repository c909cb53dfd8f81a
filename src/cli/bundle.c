/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/bundle.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "agent/options/opts.h"
#include "cli/commands.h"
#include "cli/history.h"
#include "cli/nodes.h"
#include "cli/preview.h"
#include "diag/cmd/doctor.h"
#include "diag/cmd/tags.h"
#include "diag/cmd/target.h"
#include "diag/os/node/agent.h"
#include "os/file.h"
#include "view/anonymize.h"

#define EXIT_CANNOT 2

static const struct part {
	int (*run)(int argc, char *argv[]);
	char name[8];
} parts[] = {
	{commands_status, "status"},
	{nodes_main, "nodes"},
	{preview_main, "plan"},
	{history_main, "history"},
};

static void run(struct part p, const struct opts *o)
{
	char run_dir[FILE_PATH_SIZE] = "", state_dir[FILE_PATH_SIZE] = "";
	char *argv[] = {p.name, run_dir, state_dir, NULL};

	text_add(&TEXT(run_dir), "--run-dir=%s", o->run_dir);
	text_add(&TEXT(state_dir), "--state-dir=%s", o->state_dir);
	printf("\n==== loden %s\n", p.name);
	fflush(stdout); /* so that error messages follow the heading */
	if (agent_place.is_another)
		puts("No agent with this --instance runs.");
	else
		p.run(ARRAY_SIZE(argv) - 1, argv);
}

/* Prints all parts to standard output, including their error messages. */
static void print_parts(const struct opts *o, const struct utsname *u)
{
	dup2(STDOUT_FILENO, STDERR_FILENO);
	printf("loden %s on %s, %s %s %s\n", LODEN_VERSION, u->nodename, u->sysname, u->release,
	       u->machine);
	doctor_bundle(o);
	for (size_t i = 0; i < ARRAY_SIZE(parts); i++)
		run(parts[i], o);
	fflush(stdout);
}

/* Collects the output of print_parts(). Returns 0 or -errno. */
static int capture_parts(const struct opts *o, const struct utsname *u, struct buffer *ret)
{
	_cleanup_(file_close) int captured = memfd_create("bundle", MFD_CLOEXEC);
	_cleanup_(file_close) int output = dup(STDOUT_FILENO);
	_cleanup_(file_close) int errors = dup(STDERR_FILENO);
	char chunk[BUFSIZ];
	ssize_t n;

	if (captured < 0 || output < 0 || errors < 0 || dup2(captured, STDOUT_FILENO) < 0)
		return -errno;
	print_parts(o, u);
	dup2(output, STDOUT_FILENO);
	dup2(errors, STDERR_FILENO);
	while ((n = pread(captured, chunk, sizeof(chunk), (off_t)ret->len)) > 0)
		buffer_add(ret, chunk, (size_t)n);
	return n < 0 ? -errno : 0;
}

static int print_anonymized(const struct opts *o, const struct utsname *u)
{
	_cleanup_(anonymize_fini) struct anonymize an = {0};
	_cleanup_(buffer_fini) struct buffer original = {0};
	_cleanup_(buffer_fini) struct buffer replaced = {0};
	const int r = capture_parts(o, u, &original);

	if (r < 0) {
		fprintf(stderr, "loden bundle: cannot collect the output: %s\n", strerror(-r));
		return EXIT_CANNOT;
	}
	anonymize_add_name(&an, u->nodename);
	anonymize_add_name(&an, getenv("NODE_NAME") ?: "");
	anonymize_learn(&an, ANONYMIZE_TEXT, buffer_text(&original));
	anonymize_write(&an, ANONYMIZE_TEXT, buffer_text(&original), &replaced);
	printf("%s\n" ANONYMIZE_NOTICE "\n", buffer_text(&replaced));
	return 0;
}

int bundle_main(int argc, char *argv[])
{
	/* The kubectl plugin replaces the names itself, so that they match on all nodes. */
	const bool keeps_names = opts_take(&argc, argv, "keep-names") || tags_node();
	struct utsname u = {0};
	struct opts o;
	struct err err;

	if (opts_parse_command(argc, argv, NULL, &o, &err) < 0) {
		fprintf(stderr, "loden bundle: %s\nSee: loden bundle --help\n", err.text);
		return EXIT_CANNOT;
	}
	if (o.help) {
		puts("Usage: loden bundle [--keep-names] [--run-dir DIR] [--state-dir DIR] "
		     "[--instance NAME] >FILE\n"
		     "Prints the output of all diagnostic commands, to attach to a bug report.\n"
		     "It replaces names and addresses, unless --keep-names is given.\n"
		     "It contains no keys, tokens or passwords.");
		return 0;
	}
	unsetenv(TAGS_VARIABLE); /* the parts are for people */
	target_choose(&o);
	uname(&u);
	if (!keeps_names)
		return print_anonymized(&o, &u);
	print_parts(&o, &u);
	return 0;
}
