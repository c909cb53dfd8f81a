/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cni/keep.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/cni/conflist.h"
#include "base/log.h"
#include "base/text.h"
#include "core/step.h"
#include "os/dirwatch.h"
#include "os/file.h"

/* syscalls: close */

#define EXIT_USAGE	2
#define PROBLEMS_MAX	2048
#define SOON_MS		100  /* after a change: other files may follow */
#define AFTER_PUT_MS	1000 /* after a repair: another program may undo it again and again */
/* After so many repairs of the configuration, each soon after the last one, we yield. */
#define CONTEST_REPAIRS 5
#define CONTEST_MS	10000

extern char **environ;

/* --- for as long as the agent runs ------------------------------------------------------------ */

struct cni_keep {
	struct loop *loop;
	struct front *front;
	const struct brain *brain;
	struct cni_files files;
	struct loop_watch *timer, *watch;
	int fd; /* -1 = no notifications: only the timer finds changes */
	bool is_ready, has_news;
	uint64_t not_before_ms, contested_ms;
	unsigned n_contested;
	char problems[PROBLEMS_MAX];
};

static unsigned n_put;

static void log_put(const char *path, const char *why, bool was_put)
{
	n_put += was_put;
	if (was_put)
		log_info("cni.installed", "file=%s why=\"it was %s\"", TEXT_VALUE(path), why);
	else
		log_info("cni.left", "file=%s why=\"it is %s. To replace it: --cni-replace\"",
			 TEXT_VALUE(path), why);
}

static void log_problems(const char *problems, const char *before)
{
	char text[PROBLEMS_MAX];

	if (!strcmp(problems, before))
		return;
	memcpy(text, problems, strlen(problems) + 1);
	for (char *rest, *line = strtok_r(text, "\n", &rest); line;
	     line = strtok_r(NULL, "\n", &rest))
		log_warn("cni.problem", "why=\"%s\"", line);
	if (!problems[0])
		log_info("cni.fine", "what=\"CNI plugins and configuration are correct now\"");
}

static void watch_dirs(struct cni_keep *k)
{
	const struct opts *o = k->files.opts;
	const char *slash = strrchr(o->cni_conf_file, '/');
	char dir[FILE_PATH_SIZE];

	if (k->fd < 0)
		return;
	dirwatch_add(k->fd, o->cni_bin_dir);
	dirwatch_add(k->fd, o->cni_conf_dir);
	if (slash && slash - o->cni_conf_file < (ptrdiff_t)sizeof(dir)) {
		text_add(&TEXT(dir), "%.*s", (int)(slash - o->cni_conf_file) + 1, o->cni_conf_file);
		dirwatch_add(k->fd, dir);
	}
}

static void put_conflist(struct cni_keep *k, uint64_t now_ms, struct text *problems)
{
	const enum cni_conflist_how how = !k->is_ready			     ? CNI_CONFLIST_CHECK
					  : k->n_contested < CONTEST_REPAIRS ? CNI_CONFLIST_PUT
									     : CNI_CONFLIST_YIELD;
	const enum cni_conflist_outcome outcome = cni_conflist_put(&k->files, how, problems);

	if (outcome != CNI_CONFLIST_LEFT && now_ms - k->contested_ms > CONTEST_MS)
		k->n_contested = 0;
	if (outcome != CNI_CONFLIST_UNTOUCHED)
		k->contested_ms = now_ms;
	k->n_contested += outcome == CNI_CONFLIST_REPAIRED;
}

static void pass(void *arg)
{
	struct cni_keep *k = arg;
	const uint64_t now_ms = loop_now_ms(k->loop);
	const uint64_t audit_ms = (uint64_t)k->files.opts->audit_interval_s * 1000;
	const bool lacked_routes = k->files.lacks_routes;
	char problems[PROBLEMS_MAX] = "", lack[sizeof(k->files.lack)];
	struct text t = TEXT(problems);

	memcpy(lack, k->files.lack, sizeof(lack));
	n_put = 0;
	k->files.pods_run = brain_has_pods(k->brain);
	k->has_news = false;
	watch_dirs(k);
	cni_files_put_plugins(&k->files, &t);
	put_conflist(k, now_ms, &t);
	if (n_put) /* this may have created directories */
		watch_dirs(k);
	log_problems(problems, k->problems);
	memcpy(k->problems, problems, sizeof(problems));
	k->not_before_ms = now_ms + (n_put ? AFTER_PUT_MS : SOON_MS);
	loop_timer_about(k->timer, now_ms + audit_ms, audit_ms / 2);
	if (strcmp(lack, k->files.lack) || lacked_routes != k->files.lacks_routes)
		front_changed(k->front);
}

static void soon(struct cni_keep *k)
{
	const uint64_t now_ms = loop_now_ms(k->loop);

	if (k->has_news)
		return;
	k->has_news = true;
	loop_timer_at(k->timer, MAX(now_ms + SOON_MS, k->not_before_ms));
}

static void on_news(void *arg, int fd)
{
	dirwatch_read(fd);
	soon(arg);
}

struct cni_keep *cni_keep_new(struct loop *loop, const struct opts *o, struct front *front,
			      const struct brain *brain)
{
	struct cni_keep *k;
	struct err err;

	if (!o->install_cni)
		return NULL;
	k = calloc(1, sizeof(*k));
	if (!k)
		abort();
	k->loop = loop;
	k->front = front;
	k->brain = brain;
	k->files.fn = log_put;
	k->timer = loop_timer(loop, pass, k);
	k->fd = dirwatch_open(&err);
	if (k->fd < 0)
		log_warn("cni.unheard", "why=\"%s\"", err.text);
	else
		k->watch = loop_readable(loop, k->fd, on_news, k);
	if (cni_files_init(&k->files, o, &err))
		pass(k);
	else
		text_add(&TEXT(k->problems), "CNI plugins: %s\n", err.text);
	return k;
}

void cni_keep_free(struct cni_keep *k)
{
	if (!k)
		return;
	loop_watch_free(k->watch);
	loop_watch_free(k->timer);
	file_close(&k->fd);
	json_decref(k->files.extended);
	free(k);
}

void cni_keep_ready(struct cni_keep *k)
{
	if (!k || k->is_ready)
		return;
	k->is_ready = true;
	if (k->files.opts)
		loop_timer_at(k->timer, loop_now_ms(k->loop));
}

void cni_keep_tell(const struct cni_keep *k, struct conditions *ret)
{
	if (!k)
		return;
	conditions_add_lines(ret, CONDITION_CNI_OUTDATED, k->problems);
	conditions_add_lines(ret, CONDITION_CNI_UNUSABLE, k->files.lack);
	if (k->files.lacks_routes && k->files.opts->kube_subnet_mgr)
		conditions_add(ret, CONDITION_POD_ROUTE_MISSING,
			       "new pods get no default route from " CNI_FILES_CONFLIST
			       ", so they reach no Service");
}

/* --- once ------------------------------------------------------------------------------------- */

static void print_put(const char *path, const char *why, bool was_put)
{
	if (was_put)
		printf("installed %s (it was %s)\n", path, why);
	else
		printf("left %s: it is %s. To replace it: --cni-replace\n", path, why);
}

static int usage(const char *complaint)
{
	fprintf(stderr, "loden install-cni: %s\nSee: loden install-cni --help\n", complaint);
	return EXIT_USAGE;
}

int cni_keep_main(int argc, char *argv[])
{
	char complaints[PROBLEMS_MAX] = "", problems[PROBLEMS_MAX] = "";
	struct text bad = TEXT(complaints), t = TEXT(problems);
	struct cni_files files = {.fn = print_put};
	struct opts o;
	struct err err;

	if (opts_parse_command(argc, argv, NULL, &o, &err) < 0)
		return usage(err.text);
	if (o.help) {
		puts("Usage: loden install-cni [--cni-bin-dir DIR] [--cni-conf-dir DIR]\n"
		     "                         [--cni-conf-file FILE] [--cni-replace]\n"
		     "Copies the CNI plugins and the CNI configuration to where the container\n"
		     "runtime looks for them. Does not touch files that are already right. With\n"
		     "the flag --install-cni the agent does this itself.\n"
		     "What the flags mean: loden agent --help");
		return 0;
	}
	if (opts_env(environ, &o, &bad) > 0)
		fprintf(stderr, "loden install-cni: %s", complaints);
	if (!cni_files_init(&files, &o, &err)) {
		fprintf(stderr, "loden install-cni: %s\n", err.text);
		return EXIT_FAILURE;
	}
	cni_files_put_plugins(&files, &t);
	cni_conflist_put(&files, CNI_CONFLIST_PUT, &t);
	json_decref(files.extended);
	for (char *rest, *line = strtok_r(problems, "\n", &rest); line;
	     line = strtok_r(NULL, "\n", &rest))
		fprintf(stderr, "loden install-cni: %s\n", line);
	return t.len > 0 ? EXIT_FAILURE : 0;
}

int cni_keep_conf_main(int argc, char *argv[])
{
	struct stat st = {0};
	struct err err;
	int r;

	if (argc != 3) {
		fprintf(stderr, "usage: %s <src> <dest>\n", argc > 0 ? argv[0] : "install-conf");
		return EXIT_FAILURE;
	}
	(void)stat(argv[1], &st); /* if it fails, install_look() reports why */
	r = install_look(argv[2], argv[1], st.st_mode & 07777, &err);
	if (r >= 0 && r != INSTALL_SAME)
		r = install_copy(argv[2], argv[1], st.st_mode & 07777, &err);
	if (r < 0)
		fprintf(stderr, "error installing \"%s\": %s\n", argv[1], err.text);
	return r < 0 ? EXIT_FAILURE : 0;
}
