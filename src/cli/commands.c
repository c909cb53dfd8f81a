/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/commands.h"

#include <errno.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/agent.h"
#include "agent/control/control.h"
#include "agent/options/opts.h"
#include "agent/options/opts_notes.h"
#include "agent/state/recorder.h"
#include "base/log.h"
#include "cli/help.h"
#include "os/agent_socket.h"
#include "os/net/serve.h"

#define EXIT_USAGE 2

extern char **environ;

static int usage(const char *command, const char *complaint)
{
	fprintf(stderr, "loden %s: %s\nSee: loden %s --help\n", command, complaint, command);
	return EXIT_USAGE;
}

/* --- agent ------------------------------------------------------------------------------------ */

static void warn_about(const struct opts_row *row)
{
	switch (row->effect) {
	case OPTS_WORKS:
		return;
	case OPTS_NO_EFFECT:
		log_info("flag.no_effect", "flag=--%s why=\"%s\"", row->name, row->help);
		return;
	case OPTS_EFFECT__COUNT:
		break;
	}
	abort();
}

/* Makes malloc() return free memory to the kernel early. This costs a system call for each large
 * allocation. */
static void tune_malloc(void)
{
	mallopt(M_MMAP_THRESHOLD, 64 << 10);
	mallopt(M_TRIM_THRESHOLD, 64 << 10);
	mallopt(M_TOP_PAD, 16 << 10);
}

int commands_agent(int argc, char *argv[])
{
	char given[2048] = "", ignored[600] = "", variables[600] = "";
	struct text flags = TEXT(given), bad = TEXT(variables);
	struct opts o;
	struct err err;
	int r;

	if (opts_parse(argc, argv, &o, &err) < 0)
		return usage("agent", err.text);
	if (o.help) {
		help_agent(stdout);
		return 0;
	}
	if (o.version) {
		/* Prints the version on standard error, as flanneld does. */
		fprintf(stderr, "%s\n", LODEN_VERSION);
		return 0;
	}
	opts_env(environ, &o, &bad);
	opts_notes_variables(environ, &o, &bad);
	opts_notes_arguments(argc, argv, &o, &TEXT(ignored));
	text_add(&TEXT(o.notes), "%s%s", ignored, variables);
	log_init(recorder_log, o.verbosity > 0 ? LOG_LEVEL_DEBUG : LOG_LEVEL_INFO);
	opts_format(&o, &flags);
	log_info("agent.start", "version=%s pid=%d flags=\"%s\"", LODEN_VERSION, (int)getpid(),
		 given);
	if (ignored[0])
		log_warn("flag.ignored", "why=\"%.*s\"", (int)strcspn(ignored, "\n"), ignored);
	for (char *rest, *line = strtok_r(variables, "\n", &rest); line;
	     line = strtok_r(NULL, "\n", &rest))
		log_error("flag.bad_variable", "why=\"%s\"", line);
	for (size_t i = 0; i < opts_table_n; i++) {
		if (o.given & 1ull << i)
			warn_about(&opts_table[i]);
	}
	tune_malloc();
	r = agent_run(&o, &err);
	if (r == AGENT_BAD_OPTION)
		return usage("agent", err.text);
	if (r != 0) {
		log_error("agent.cannot_start", "why=\"%s%s\"", err.text,
			  r == -EPERM ? ". Changing the network needs root, or in a container the "
					"capability NET_ADMIN. Try: sudo loden agent"
				      : "");
		return EXIT_FAILURE;
	}
	return 0;
}

/* --- asking the agent ------------------------------------------------------------------------- */

int commands_relay(const char *command, const char *request, const char *run_dir)
{
	struct err err;
	char buf[4096];
	int code;
	size_t n;
	FILE *answer = agent_socket_ask(run_dir, request, &code, &err);

	if (answer) {
		while ((n = fread(buf, 1, sizeof(buf), answer)) > 0)
			fwrite(buf, 1, n, stdout);
		if (agent_socket_close(answer, &err) == 0)
			return code;
	}
	fprintf(stderr, "loden %s: %s\n", command, err.text);
	return CONTROL_NO_AGENT;
}

static int ask_agent(const char *command, const char *request, const char *help, int argc,
		     char *argv[])
{
	struct opts o;
	struct err err;

	if (opts_parse_command(argc, argv, NULL, &o, &err) < 0)
		return usage(command, err.text);
	if (!o.help)
		return commands_relay(command, request, o.run_dir);
	puts(help);
	return 0;
}

int commands_status(int argc, char *argv[])
{
	const bool json = opts_take(&argc, argv, "json");

	return ask_agent("status", json ? "status json\n" : "status\n",
			 "Usage: loden status [--json] [--run-dir DIR]\n"
			 "Shows whether this node's pod network works, and if not, why.\n"
			 "  --json  print the status as JSON\n"
			 "Exit code: 0 ready, 1 not ready, 2 no agent answers.",
			 argc, argv);
}

int commands_rotate_key(int argc, char *argv[])
{
	return ask_agent(
		"rotate-key", "rotate-key\n",
		"Usage: loden rotate-key [--run-dir DIR]\n"
		"Gives this node a new WireGuard key. Pod traffic pauses until the other nodes "
		"have learned it.\n"
		"Exit code: 0 done, 1 the key is not changed, 2 no agent answers.",
		argc, argv);
}

int commands_alive(int argc, char *argv[])
{
	return ask_agent(
		"alive", "alive\n",
		"Usage: loden alive [--run-dir DIR]\n"
		"Checks that the agent answers, for liveness probes. Prints nothing if it does.\n"
		"Exit code: 0 it answers, 2 it does not.",
		argc, argv);
}
