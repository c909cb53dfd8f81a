/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/fix.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "os/shell.h"

#define N_LOOKS	   3
#define N_REMEDIES 8
#define NOTHING	   "Nothing that could be fixed automatically."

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

/* ---- running a fix ---- */

/* Runs one line of a fix in a shell. The shell function `loden` runs this program, because a node
 * whose agent is a pod has no `loden` in its PATH. */
static bool run_line(const char *line, size_t n)
{
	char *script;
	int status;

	if (access("/bin/sh", X_OK) < 0) {
		puts("  FAILED: there is no /bin/sh here. Run this on the node itself");
		return false;
	}
	if (asprintf(&script, "loden() { /proc/%d/exe \"$@\"; }; %.*s", getpid(), (int)n, line) < 0)
		abort();
	fflush(stdout);
	status = shell_run(script, NULL, NULL);
	free(script);
	if (status < 0)
		printf("  FAILED: cannot start a shell: %s\n", strerror(-status));
	else if (WIFSIGNALED(status))
		printf("  FAILED: signal %d killed this command\n", WTERMSIG(status));
	else if (WEXITSTATUS(status) == SHELL_NOT_FOUND)
		puts("  FAILED: a program of this command is not installed");
	else if (status)
		printf("  FAILED: this command exited with code %d\n", WEXITSTATUS(status));
	return status == 0;
}

/* Prints each line of the finding's fix, and runs the line if `yes` is set. Stops at the first line
 * that fails. */
static bool run(const struct finding *f, bool yes)
{
	const char *line = f->remedy;

	printf("%s %s:\n",
	       !has_command(line) ? "left to you:"
	       : yes		  ? "fixing"
				  : "would fix",
	       f->id);
	for (size_t n; *line; line += n + (line[n] == '\n')) {
		n = strcspn(line, "\n");
		printf("  %.*s\n", (int)n, line);
		if (yes && line[0] != '#' && !run_line(line, n))
			return false;
	}
	return has_command(f->remedy);
}

/* ---- checking again ---- */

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

/* Looks up `id` among the checks that could not run. Returns NULL if it is not one of them. */
static const struct unchecked *find_unchecked(const struct node *node, const char *id)
{
	for (size_t i = 0; i < node->now.n_unchecked; i++) {
		if (strcmp(node->now.unchecked[i].id, id) == 0)
			return &node->now.unchecked[i];
	}
	return NULL;
}

/* Repeats the checks a few times while the check with this id cannot run. After a fix, a firewall's
 * reload can keep a slow node so busy that doctor runs out of time. */
static void retry_unchecked(struct node *node, const char *id)
{
	for (int i = 1; i < N_LOOKS && find_unchecked(node, id); i++) {
		sleep(1);
		node->again(node->arg, &node->now);
	}
}

/* Repeats the checks until the finding is gone or has a different fix. Returns false if the finding
 * stays unchanged. Several tries are needed, because services reload in the background. */
static bool has_changed(struct node *node, const struct finding *was)
{
	for (int i = 0; i < N_LOOKS; i++) {
		const struct finding *f;

		sleep(i > 0);
		node->again(node->arg, &node->now);
		retry_unchecked(node, was->id);
		f = find(node, was->id);
		if (!f || strcmp(f->remedy, was->remedy) != 0)
			return true;
	}
	return false;
}

static bool is_gone(const struct node *node, const char *id)
{
	const struct unchecked *unchecked = find_unchecked(node, id);
	const struct finding *f = find(node, id);

	if (f) {
		printf("  FAILED: the commands have run, but the problem remains: %s\n", f->cause);
		for (const char *line = f->proof; *line; line += *line == '\n') {
			const size_t n = strcspn(line, "\n");

			printf("  seen: %.*s\n", (int)n, line);
			line += n;
		}
		return false;
	}
	if (unchecked) {
		printf("  FAILED: it is not known whether %s is fixed: cannot read %s\n", id,
		       unchecked->missing);
		return false;
	}
	printf("fixed %s\n", id);
	return true;
}

/* Fixes one finding, and returns whether the finding is gone. An earlier fix may have removed the
 * finding already. A finding may need several fixes, such as one for each chain that drops a
 * packet. */
static bool fix_one(struct node *node, const char *id)
{
	const struct finding *f;

	retry_unchecked(node, id);
	for (int i = 0; i < N_REMEDIES && (f = find(node, id)); i++) {
		if (!run(f, true))
			return false;
		if (!has_changed(node, f))
			break;
	}
	return is_gone(node, id);
}

/* ---- all findings ---- */

bool fix_is_possible(const struct finding *f)
{
	return f->fix && !f->after && has_command(f->remedy);
}

static bool is_allowed(const struct finding *f, const char *allowed)
{
	return !f->fix[0] || has_word(allowed, f->fix);
}

static void show(const struct finding *f, const char *allowed)
{
	if (!is_allowed(f, allowed))
		printf("not without --allow=%s: %s\n", f->fix, f->id);
	run(f, false);
}

static void add_flags(const struct findings *all, struct text *ret)
{
	char buf[64] = "";
	struct text words = TEXT(buf);

	for (const struct finding *f = all->v; f < all->v + all->n; f++) {
		if (fix_is_possible(f) && !is_allowed(f, buf))
			text_add(&words, "%s%s", words.len ? "," : "", f->fix);
	}
	text_add(ret, "--fix --yes%s%s", words.len ? " --allow=" : "", buf);
}

/* Prints the faults that this module cannot fix, and returns their number. */
static size_t print_rest(const struct findings *all)
{
	size_t n = 0;

	for (const struct finding *f = all->v; f < all->v + all->n; f++) {
		if (fix_is_possible(f) || f->after || (f->severity == SEVERITY_RISK && !f->fix))
			continue;
		printf("no automatic fix for %s: %s\n", f->id, f->cause);
		n++;
	}
	if (all->n_unchecked)
		printf("%zu checks could not run; loden doctor --all says why.\n",
		       all->n_unchecked);
	return n;
}

void fix_preview(const struct findings *all, const char *allowed, struct text *ret_flags)
{
	bool any = false;

	for (const struct finding *f = all->v; f < all->v + all->n; f++) {
		if (fix_is_possible(f))
			show(f, allowed);
		any |= fix_is_possible(f);
	}
	if (any)
		add_flags(all, ret_flags);
	else
		puts(NOTHING);
	print_rest(all);
}

bool fix_run(const struct findings *all, const char *allowed, fix_check_fn *again, void *arg,
	     struct text *ret_flags)
{
	struct node node = {*all, again, arg};
	size_t n_tried = 0, n_failed = 0, n_refused = 0, n_other;

	for (const struct finding *f = all->v; f < all->v + all->n; f++) {
		if (!fix_is_possible(f) || !is_allowed(f, allowed))
			continue;
		n_tried++;
		n_failed += !fix_one(&node, f->id);
	}
	for (const struct finding *f = node.now.v; f < node.now.v + node.now.n; f++) {
		if (!fix_is_possible(f) || is_allowed(f, allowed))
			continue;
		n_refused++;
		show(f, allowed);
	}
	if (n_refused)
		add_flags(&node.now, ret_flags);
	else if (!n_tried)
		puts(NOTHING);
	n_other = print_rest(&node.now);
	if (n_failed || n_refused)
		return false;
	/* Ignore the remaining findings if a fix has run, because the agent reports lost packets
	 * until its next probes get answers. */
	return n_tried || !n_other;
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
