/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cli/fix.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/text.h"

#define EXIT_NOT_FOUND 127 /* of a shell */
#define N_LOOKS	       3
#define N_REMEDIES     8

static bool has_word(const char *list, const char *word)
{
	const size_t n = strlen(word);

	for (; *list; list += strcspn(list, ","), list += *list == ',') {
		if (strcspn(list, ",") == n && strncmp(list, word, n) == 0)
			return true;
	}
	return false;
}

static bool has_command(const char *remedy)
{
	while (*remedy == '#') {
		remedy += strcspn(remedy, "\n");
		remedy += *remedy == '\n';
	}
	return *remedy;
}

/* ---- running a remedy ---- */

/* `loden` means this program: a node whose agent is a pod has none in its PATH. */
static bool run_line(const char *line, size_t n)
{
	char *script;
	int status = -1;
	pid_t pid;

	if (access("/bin/sh", X_OK) < 0) {
		puts("  FAILED: there is no /bin/sh here. Run this on the node itself");
		return false;
	}
	if (asprintf(&script, "loden() { /proc/%d/exe \"$@\"; }; %.*s", getpid(), (int)n, line) < 0)
		abort();
	fflush(stdout);
	pid = fork();
	if (pid == 0) {
		execl("/bin/sh", "sh", "-c", script, (char *)NULL);
		_exit(EXIT_NOT_FOUND);
	}
	free(script);
	if (pid < 0 || waitpid(pid, &status, 0) < 0)
		printf("  FAILED: cannot start a shell: %s\n", strerror(errno));
	else if (WIFSIGNALED(status))
		printf("  FAILED: signal %d has ended this command\n", WTERMSIG(status));
	else if (WEXITSTATUS(status) == EXIT_NOT_FOUND)
		puts("  FAILED: a program of this command is not installed");
	else if (status)
		printf("  FAILED: this command has ended with code %d\n", WEXITSTATUS(status));
	return status == 0;
}

/* Prints each line, and with `yes` runs it. Stops at the first one that fails. */
static bool run(const struct finding *f, bool yes)
{
	const char *line = f->remedy;

	printf("%s %s:\n",
	       !has_command(line) ? "left to you:"
	       : yes		  ? "mending"
				  : "would mend",
	       f->id);
	for (size_t n; *line; line += n + (line[n] == '\n')) {
		n = strcspn(line, "\n");
		printf("  %.*s\n", (int)n, line);
		if (yes && line[0] != '#' && !run_line(line, n))
			return false;
	}
	return has_command(f->remedy);
}

/* ---- looking again ---- */

struct node {
	struct findings now;
	fix_check_fn *again;
	void *arg;
};

static const struct finding *find(const struct node *node, const char *id)
{
	for (size_t i = 0; i < node->now.n; i++) {
		if (strcmp(node->now.v[i].id, id) == 0)
			return &node->now.v[i];
	}
	return NULL;
}

/* Looks until the finding is gone, or has another remedy: services reload in the background. */
static bool has_changed(struct node *node, const struct finding *was)
{
	for (int i = 0; i < N_LOOKS; i++) {
		const struct finding *f;

		sleep(i > 0);
		node->again(node->arg, &node->now);
		f = find(node, was->id);
		if (!f || strcmp(f->remedy, was->remedy) != 0)
			return true;
	}
	return false;
}

static bool is_gone(const struct node *node, const char *id)
{
	const struct finding *f = find(node, id);

	if (f) {
		printf("  FAILED: the commands have run, but it is still so: %s\n", f->cause);
		for (const char *line = f->proof; *line; line += *line == '\n') {
			const size_t n = strcspn(line, "\n");

			printf("  seen: %.*s\n", (int)n, line);
			line += n;
		}
		return false;
	}
	for (size_t i = 0; i < node->now.n_unchecked; i++) {
		if (strcmp(node->now.unchecked[i].id, id) != 0)
			continue;
		printf("  FAILED: it is not known whether %s is mended: cannot read %s\n", id,
		       node->now.unchecked[i].missing);
		return false;
	}
	printf("mended %s\n", id);
	return true;
}

/* An earlier remedy may have mended it already. And a finding may need several remedies, such as
 * one for each chain that drops a packet. */
static bool mend(struct node *node, const char *id)
{
	const struct finding *f;

	for (int i = 0; i < N_REMEDIES && (f = find(node, id)); i++) {
		if (!run(f, true))
			return false;
		if (!has_changed(node, f))
			break;
	}
	return is_gone(node, id);
}

int fix_findings(const struct findings *f, const char *allowed, bool yes, fix_check_fn *again,
		 void *arg)
{
	struct node node = {*f, again, arg};
	int n = 0, n_failed = 0;

	for (size_t i = 0; i < f->n; i++) {
		const struct finding *one = &f->v[i];

		if (!one->fix || one->after)
			continue;
		n++;
		if (one->fix[0] && !has_word(allowed, one->fix))
			printf("not without --allow=%s: %s\n", one->fix, one->id);
		else if (yes)
			n_failed += !mend(&node, one->id);
		else
			run(one, false);
	}
	if (!n)
		puts("Nothing that could be mended without you.");
	else if (!yes)
		puts("To run this: loden doctor --fix --yes");
	if (f->n_unchecked)
		printf("%zu checks could not be made; loden doctor --all says why.\n",
		       f->n_unchecked);
	return n_failed;
}

void fix_remove_files(void)
{
	static const char *const patterns[] = {
		"/etc/sysctl.d/*-loden-*.conf",
		"/etc/modules-load.d/loden-*.conf",
		"/etc/systemd/network/*-loden-*.network",
		"/etc/NetworkManager/conf.d/loden-*.conf",
	};

	for (size_t i = 0; i < ARRAY_SIZE(patterns); i++) {
		glob_t found = {0};

		if (glob(patterns[i], 0, NULL, &found) == 0) {
			for (size_t j = 0; j < found.gl_pathc; j++) {
				if (unlink(found.gl_pathv[j]) == 0)
					printf("removed  %s\n", TEXT_VALUE(found.gl_pathv[j]));
			}
		}
		globfree(&found);
	}
}
