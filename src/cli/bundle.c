/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/bundle.h"

#include <stdio.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "agent/options/opts.h"
#include "cli/commands.h"
#include "cli/history.h"
#include "cli/nodes.h"
#include "cli/preview.h"
#include "diag/cmd/doctor.h"
#include "diag/cmd/target.h"
#include "diag/os/node/agent.h"
#include "os/file.h"

#define EXIT_USAGE 2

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

int bundle_main(int argc, char *argv[])
{
	struct utsname u;
	struct opts o;
	struct err err;

	if (opts_parse_command(argc, argv, NULL, &o, &err) < 0) {
		fprintf(stderr, "loden bundle: %s\nSee: loden bundle --help\n", err.text);
		return EXIT_USAGE;
	}
	if (o.help) {
		puts("Usage: loden bundle [--run-dir DIR] [--state-dir DIR] [--instance NAME] "
		     ">FILE\n"
		     "Prints the output of all diagnostic commands, to attach to a bug report.\n"
		     "It contains names and addresses of nodes, but no keys, tokens or passwords.");
		return 0;
	}
	target_choose(&o);
	dup2(STDOUT_FILENO, STDERR_FILENO); /* error messages are part of the bundle */
	if (uname(&u) == 0)
		printf("loden %s on %s, %s %s %s\n", LODEN_VERSION, u.nodename, u.sysname,
		       u.release, u.machine);
	doctor_bundle(&o);
	for (size_t i = 0; i < ARRAY_SIZE(parts); i++)
		run(parts[i], &o);
	return 0;
}
