/* SPDX-License-Identifier: Apache-2.0 */
/* The program loden: one program with several commands. Called as `flanneld` it is the agent;
 * called as `install-conf` it is the program of that name in flannel's image. */

#define PCRE2_CODE_UNIT_WIDTH 8

#include <ares.h>
#include <event2/event.h>
#include <jansson.h>
#include <nghttp2/nghttp2.h>
#include <openssl/crypto.h>
#include <pcre2.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <yaml.h>

#include "agent/cni/installer.h"
#include "base/commit.h"
#include "base/text.h"
#include "cli/bundle.h"
#include "cli/cluster.h"
#include "cli/commands.h"
#include "cli/flows.h"
#include "cli/history.h"
#include "cli/manual.h"
#include "cli/nodes.h"
#include "cli/preview.h"
#include "cli/uninstall.h"
#include "diag/cmd/doctor.h"
#include "diag/cmd/edit.h"
#include "diag/cmd/explain.h"
#include "diag/cmd/why.h"
#include "os/headroom.h"

static int help_main(int argc, char *argv[]);

static int version_main(int argc, char *argv[])
{
	(void)argc;
	(void)argv;
	printf("loden %s\ncommit %s\n", LODEN_VERSION, commit_id);
	printf("%s, libevent %s, nghttp2 %s, c-ares %s, jansson %s\n",
	       OpenSSL_version(OPENSSL_VERSION), event_get_version(),
	       nghttp2_version(0)->version_str, ares_version(NULL), jansson_version_str());
	printf("libyaml %s, PCRE2 %d.%d, glibc %d.%d\n", yaml_get_version_string(), PCRE2_MAJOR,
	       PCRE2_MINOR, __GLIBC__, __GLIBC_MINOR__);
	return 0;
}

/* Keeps a pod alive whose init container has done the work. The image has no sleep. */
static int pause_main(int argc, char *argv[])
{
	sigset_t ends;
	int got;

	(void)argc;
	(void)argv;
	sigemptyset(&ends);
	sigaddset(&ends, SIGTERM);
	sigaddset(&ends, SIGINT);
	sigprocmask(SIG_BLOCK, &ends, NULL);
	return sigwait(&ends, &got);
}

static const struct command {
	const char *name;
	int (*run)(int argc, char *argv[]);
	const char *help; /* NULL: not listed */
	int no_memory;	  /* exit code for headroom_claim(); 0 = it is never stopped */
} commands[] = {
	{"agent", commands_agent, "run this node's part of the network; takes flanneld's flags"},
	{"status", commands_status, "does this node's network work, and if not, why?"},
	{"doctor", doctor_main, "what is wrong on this node, and which command mends it?", 2},
	{"why", why_main, "why can these two pods, nodes or Services not talk?", 3},
	{"nodes", nodes_main, "do packets get to other nodes, and back?", 2},
	{"flows", flows_main, "who talks to whom, and what do NetworkPolicies say?", 3},
	{"policy", flows_policy_main,
	 "try FILE: which connections would these NetworkPolicies end?", 3},
	{"history", history_main, "what happened on this node, such as last night?", 2},
	{"explain", explain_main, "what does this line of a log mean, and what is to be done?", 2},
	{"bundle", bundle_main, "print all that is known about this node, to attach to a question",
	 2},
	{"plan", preview_main,
	 "show what the agent would change now, or with another configuration", 2},
	{"rotate-key", commands_rotate_key, "give this node a new WireGuard key"},
	{"alive", commands_alive, "does the agent answer? for liveness probes"},
	{"install-cni", cni_installer_main, "install the CNI plugins and their configuration"},
	{"uninstall", uninstall_main, "remove everything that Loden has set up on this node"},
	{"version", version_main, "print the versions of Loden and its libraries"},
	{"help", help_main, "print this list"},
	{"h", help_main, NULL},
	{"man", manual_main, NULL},
	{"cluster", cluster_main, NULL, 2},
	{"edit", edit_main, NULL},
	{"pause", pause_main, NULL},
};

#define N_COMMANDS (sizeof(commands) / sizeof(commands[0]))

/* The linker leads all allocations here, also those of libraries (--wrap). */
static const struct command *volatile running;

void *real_malloc(size_t bytes) __asm__("__real_malloc");
void *real_calloc(size_t n, size_t bytes) __asm__("__real_calloc");
void *real_realloc(void *old, size_t bytes) __asm__("__real_realloc");
void *main_malloc(size_t bytes) __asm__("__wrap_malloc") __attribute__((used));
void *main_calloc(size_t n, size_t bytes) __asm__("__wrap_calloc") __attribute__((used));
void *main_realloc(void *old, size_t bytes) __asm__("__wrap_realloc") __attribute__((used));

static void claim(size_t bytes)
{
	if (running && running->no_memory)
		headroom_claim(bytes, running->name, running->no_memory);
}

void *main_malloc(size_t bytes)
{
	claim(bytes);
	return real_malloc(bytes);
}

void *main_calloc(size_t n, size_t bytes)
{
	claim(n * bytes);
	return real_calloc(n, bytes);
}

void *main_realloc(void *old, size_t bytes)
{
	claim(bytes);
	return real_realloc(old, bytes);
}

static void help(FILE *out)
{
	fputs("Usage: loden COMMAND [FLAG]...\n\n", out);
	for (size_t i = 0; i < N_COMMANDS; i++) {
		if (commands[i].help)
			fprintf(out, "  %-12s %s\n", commands[i].name, commands[i].help);
	}
	fputs("\nPods cannot reach each other?  loden why POD POD\n"
	      "A node does not work?          loden doctor\n"
	      "Flags of a command:            loden COMMAND --help\n",
	      out);
}

static const struct command *find(const char *name)
{
	for (size_t i = 0; i < N_COMMANDS; i++) {
		if (!strcmp(commands[i].name, name))
			return &commands[i];
	}
	return NULL;
}

/* "loden help uninstall" is "loden uninstall --help". */
static int help_main(int argc, char *argv[])
{
	const struct command *command = argc > 1 ? find(argv[1]) : NULL;
	char flag[] = "--help", *words[] = {argc > 1 ? argv[1] : NULL, flag, NULL};

	if (command && command->help && command->run != help_main)
		return command->run(2, words);
	help(stdout);
	return 0;
}

/* A container without a command gives flanneld's flags to the entry point of the image. */
static bool are_agent_flags(int argc, char *argv[])
{
	struct opts o;

	return opts_parse_command(argc, argv, NULL, &o, &(struct err){0}) == 0;
}

int main(int argc, char *argv[])
{
	const char *name = argc > 0 ? argv[0] : "";
	const struct command *command;

	if (strrchr(name, '/'))
		name = strrchr(name, '/') + 1;
	if (!strcmp(name, "flanneld"))
		return commands_agent(argc, argv);
	if (!strcmp(name, "install-conf"))
		return cni_installer_conf_main(argc, argv);
	if (argc < 2) {
		help(stderr);
		return 2;
	}
	command = find(argv[1] + strspn(argv[1], "-")); /* --help, -h, --version */
	if (!command && are_agent_flags(argc, argv))
		return commands_agent(argc, argv);
	if (!command) {
		fprintf(stderr, "loden: there is no command \"%s\"\n\n", TEXT_ESCAPED(argv[1]));
		help(stderr);
		return 2;
	}
	running = command;
	return command->run(argc - 1, argv + 1);
}
