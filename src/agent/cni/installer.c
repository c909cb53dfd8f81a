/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cni/installer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/cni/conflist.h"
#include "agent/cni/restore.h"
#include "agent/cni/writer.h"
#include "base/hash.h"
#include "base/log.h"
#include "base/text.h"
#include "core/planner/step.h"
#include "os/child.h"
#include "os/dirwatch.h"
#include "os/file.h"

/* syscalls: close */

#define EXIT_USAGE	2
#define COMPLAINTS_MAX	2048
#define OS_RELEASE_MAX	4096
/* The delay between a change of a file and the check, because more files may change. */
#define SOON_MS		100
/* The delay of the next check after a repair, because another program may keep undoing repairs. */
#define AFTER_PUT_MS	1000
/* The agent gives up after this many repairs of the configuration in quick succession. */
#define CONTEST_REPAIRS 5
#define CONTEST_MS	10000

extern char **environ;

/* --- for as long as the agent runs ------------------------------------------------------------ */

struct cni_installer {
	struct loop *loop;
	struct control *control;
	const struct planner *planner;
	const struct opts *opts;
	struct cni_writer writer;
	struct loop_watch *timer, *watch;
	/* The directory watch; -1 = there is none, and only the timer finds changes. */
	int fd;
	bool is_ready, has_news;
	bool has_worked; /* the writer has completed a pass while the node was ready */
	uint64_t not_before_ms, contested_ms;
	unsigned n_contested;
	struct conditions problems;
};

static void log_problems(const struct conditions *problems)
{
	char line[CONDITION_LINE_SIZE];

	for (const struct condition *c = problems->first; c; c = c->next) {
		condition_format(c, &TEXT(line));
		log_warn("cni.problem", "why=\"%s\"", line);
	}
	if (!problems->first)
		log_info("cni.fine", "what=\"CNI plugins and configuration are correct now\"");
}

static void watch_dirs(struct cni_installer *k)
{
	const struct opts *o = k->opts;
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

static enum cni_conflist_how choose_how(const struct cni_installer *k)
{
	if (!k->is_ready)
		return CNI_CONFLIST_CHECK;
	return k->n_contested < CONTEST_REPAIRS ? CNI_CONFLIST_PUT : CNI_CONFLIST_YIELD;
}

static void count_contests(struct cni_installer *k, enum cni_conflist_outcome outcome,
			   uint64_t now_ms)
{
	if (outcome != CNI_CONFLIST_LEFT && now_ms - k->contested_ms > CONTEST_MS)
		k->n_contested = 0;
	if (outcome != CNI_CONFLIST_UNTOUCHED)
		k->contested_ms = now_ms;
	k->n_contested += outcome == CNI_CONFLIST_REPAIRED;
}

/* Reports that the writer has ended, and stops the agent, so that kubelet or systemd restarts both.
 * A writer forked now would inherit the agent's restrictions. The agent keeps running while the
 * lease source is down. It also keeps running if the writer has never worked, to avoid a crash
 * loop. */
static void on_writer_ended(struct cni_installer *k)
{
	struct condition *c = conditions_add(
		&k->problems, FAULT_CNI_OUTDATED,
		"CNI files are no longer repaired: the agent's process loden-installer has ended");

	condition_advise(c, "Restart the agent");
	if (k->has_worked && planner_source_is_up(k->planner))
		child_restart_for(k->loop, "loden-installer");
}

static void pass(void *arg)
{
	struct cni_installer *k = arg;
	const uint64_t now_ms = loop_now_ms(k->loop);
	const uint64_t audit_ms = (uint64_t)k->opts->audit_interval_s * 1000;
	const uint64_t before = conditions_hash(&k->problems, HASH_SEED);
	const struct cni_writer_order order = {.how = choose_how(k),
					       .pods_run = planner_has_pods(k->planner)};
	struct cni_writer_result result;

	conditions_clear(&k->problems);
	k->has_news = false;
	watch_dirs(k);
	if (cni_writer_install(&k->writer, &order, &result, &k->problems))
		k->has_worked = k->is_ready;
	else
		on_writer_ended(k);
	count_contests(k, result.conflist, now_ms);
	if (result.has_written) /* the writer may have created directories */
		watch_dirs(k);
	k->not_before_ms = now_ms + (result.has_written ? AFTER_PUT_MS : SOON_MS);
	loop_timer_about(k->timer, now_ms + audit_ms, audit_ms / 2);
	if (conditions_hash(&k->problems, HASH_SEED) == before)
		return;
	log_problems(&k->problems);
	control_changed(k->control);
}

static void soon(struct cni_installer *k)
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

struct cni_installer *cni_installer_new(struct loop *loop, const struct opts *o,
					struct control *control, const struct planner *planner)
{
	struct cni_installer *k;
	struct err err;

	if (!o->install_cni)
		return NULL;
	k = calloc(1, sizeof(*k));
	if (!k)
		abort();
	k->loop = loop;
	k->control = control;
	k->planner = planner;
	k->opts = o;
	k->timer = loop_timer(loop, pass, k);
	k->fd = dirwatch_open(&err);
	if (k->fd < 0)
		log_warn("cni.unheard", "why=\"%s\"", err.text);
	else
		k->watch = loop_readable(loop, k->fd, on_news, k);
	if (cni_writer_start(o, &k->writer, &err) == 0)
		pass(k);
	else
		conditions_add(&k->problems, FAULT_CNI_OUTDATED, "CNI plugins: %s", err.text);
	return k;
}

void cni_installer_free(struct cni_installer *k)
{
	if (!k)
		return;
	loop_watch_free(k->watch);
	loop_watch_free(k->timer);
	file_close(&k->fd);
	cni_writer_stop(&k->writer);
	conditions_clear(&k->problems);
	free(k);
}

void cni_installer_ready(struct cni_installer *k)
{
	if (!k || k->is_ready)
		return;
	k->is_ready = true;
	if (k->writer.pid)
		loop_timer_at(k->timer, loop_now_ms(k->loop));
}

void cni_installer_tell(const struct cni_installer *k, struct conditions *ret)
{
	if (k)
		conditions_append(ret, &k->problems);
}

bool cni_installer_has_replaced(const struct cni_installer *k)
{
	return k && cni_restore_is_needed(k->opts);
}

void cni_installer_roll_back(struct cni_installer *k)
{
	if (cni_installer_has_replaced(k))
		cni_writer_restore(&k->writer);
}

/* --- once ------------------------------------------------------------------------------------- */

static void print_put(const char *path, const char *why, bool was_put)
{
	if (was_put)
		printf("installed %s (it was %s)\n", path, why);
	else
		printf("left %s: it is %s. To replace it: --cni-replace\n", path, why);
}

void cni_installer_print_restored(const char *path, const char *problem)
{
	if (problem)
		printf("left     %s: %s\n", TEXT_VALUE(path), problem);
	else
		printf("restored %s\n", TEXT_VALUE(path));
}

/* Returns whether the system is based on Debian, by ID and ID_LIKE in os-release. That file is read
 * from the parent of `dir_in_lib`, such as /usr/lib. */
static bool is_like_debian(const char *dir_in_lib)
{
	const char *slash = strrchr(dir_in_lib, '/');
	char path[FILE_PATH_SIZE], text[OS_RELEASE_MAX];

	text_add(&TEXT(path), "%.*s/os-release", (int)(slash - dir_in_lib), dir_in_lib);
	if (file_read(path, text, sizeof(text), NULL) < 0)
		return false;
	for (char *rest, *line = strtok_r(text, "\n", &rest); line;
	     line = strtok_r(NULL, "\n", &rest)) {
		const bool is_id = text_begins(line, "ID=") || text_begins(line, "ID_LIKE=");

		if (is_id && strstr(line, "debian"))
			return true;
	}
	return false;
}

/* Installs the plugins in a directory that this node's runtime may or may not read. Debian's
 * containerd reads /usr/lib/cni, but the containerd package does not create that directory. This
 * function creates the directory only on systems based on Debian. */
static void add_optional(const struct cni_files *files)
{
	const char *dir = files->opts->cni_bin_dir;
	struct err err = {0};
	struct stat st;
	const bool exists = lstat(dir, &st) == 0;

	if (exists && !S_ISDIR(st.st_mode))
		printf("left %s: it is a link or a file, not a directory\n", dir);
	else if (!exists && text_ends(dir, CNI_FILES_DEBIAN_DIR) && !is_like_debian(dir))
		printf("left %s: it does not exist, and this system is not based on Debian\n", dir);
	else if (cni_files_add_plugins(files, &err) < 0)
		printf("left %s: %s. That matters only if the container runtime reads it\n", dir,
		       err.text);
}

static int usage(const char *complaint)
{
	fprintf(stderr, "loden install-cni: %s\nSee: loden install-cni --help\n", complaint);
	return EXIT_USAGE;
}

int cni_installer_main(int argc, char *argv[])
{
	char complaints[COMPLAINTS_MAX] = "", line[CONDITION_LINE_SIZE];
	_cleanup_(conditions_clear) struct conditions problems = {0};
	struct text bad = TEXT(complaints);
	struct cni_files files = {.fn = print_put};
	const bool optional = opts_take(&argc, argv, "optional");
	const bool undo = opts_take(&argc, argv, "undo");
	struct opts o;
	struct err err;

	if (optional && undo)
		return usage("give either --optional or --undo");
	if (opts_parse_command(argc, argv, NULL, &o, &err) < 0)
		return usage(err.text);
	if (o.help) {
		puts("Usage: loden install-cni [--cni-bin-dir DIR] [--cni-conf-dir DIR]\n"
		     "                         [--cni-conf-file FILE] [--cni-replace]\n"
		     "                         [--optional | --undo]\n"
		     "Copies the CNI plugins and the CNI configuration to where the container\n"
		     "runtime looks for them. Does not touch files that are already right. With\n"
		     "the flag --install-cni the agent does this itself.\n"
		     "  --optional  the runtime may not read --cni-bin-dir: only add and update\n"
		     "              Loden's plugins, and exit with 0 even if that is impossible\n"
		     "  --undo      restore the files that Loden has replaced, for a rollback\n"
		     "For the other flags, see: loden agent --help");
		return 0;
	}
	if (opts_env(environ, &o, &bad) > 0)
		fprintf(stderr, "loden install-cni: %s", complaints);
	if (undo)
		return cni_restore_all(&o, cni_installer_print_restored) ? 0 : EXIT_FAILURE;
	if (!cni_files_init(&files, &o, &err)) {
		fprintf(stderr, "loden install-cni: %s\n", err.text);
		return EXIT_FAILURE;
	}
	if (optional) {
		add_optional(&files);
		return 0;
	}
	cni_files_put_plugins(&files, &problems);
	cni_conflist_put(&files, CNI_CONFLIST_PUT, &problems);
	json_decref(files.extended);
	for (const struct condition *c = problems.first; c; c = c->next) {
		condition_format(c, &TEXT(line));
		fprintf(stderr, "loden install-cni: %s\n", line);
	}
	return problems.first ? EXIT_FAILURE : 0;
}

int cni_installer_conf_main(int argc, char *argv[])
{
	struct stat st = {0};
	struct err err;
	int r;

	if (argc != 3) {
		fprintf(stderr, "usage: %s <src> <dest>\n", argc > 0 ? argv[0] : "install-conf");
		return EXIT_FAILURE;
	}
	(void)stat(argv[1], &st); /* if stat() fails, install_look() reports why */
	r = install_look(argv[2], argv[1], st.st_mode & 07777, &err);
	if (r >= 0 && r != INSTALL_SAME)
		r = install_copy(argv[2], argv[1], st.st_mode & 07777, &err);
	if (r < 0)
		fprintf(stderr, "error installing \"%s\": %s\n", argv[1], err.text);
	return r < 0 ? EXIT_FAILURE : 0;
}
