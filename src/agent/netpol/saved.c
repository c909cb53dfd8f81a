/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/netpol/saved.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/log.h"
#include "os/child.h"
#include "os/file.h"
#include "wire/netpol_file.h"

/* syscalls: access faccessat */

#define RETRY_MS      5000
#define INCOMPLETE_MS 10000 /* how long an outdated file stays while no state can be saved */
#define SAVE_MS	      1000
/* A save is delayed by 1 ms for each SAVE_ITEMS objects. */
#define SAVE_ITEMS    5
#define SAVE_BYTES    8192 /* the buffer size of one write */

enum job {
	JOB_WRITE_ALL,
	JOB_WRITE_PODS,
	JOB_DELETE,
};

struct netpol_saved {
	struct loop *loop;
	const struct netpol *np;
	char path[FILE_PATH_SIZE], pods_path[FILE_PATH_SIZE], mark_path[FILE_PATH_SIZE];
	struct loop_watch *timer;
	bool armed;
	struct child *child;
	enum job job; /* the last job that was started */
	/* The versions that the files contain, or are about to get; 0 = none. */
	uint64_t version, relevant_version;
	bool is_marked;
	/* When the file that is marked as outdated will be deleted; UINT64_MAX = already
	 * deleted. */
	uint64_t delete_ms;
	struct err problem;
};

/* ---- writing ---- */

struct saving {
	struct file_new file;
	struct arena arena; /* memory for encoding one item */
	uint8_t bytes[SAVE_BYTES];
	size_t n;
};

static int flush(struct saving *s)
{
	const size_t n = s->n;

	s->n = 0;
	return file_new_write(&s->file, s->bytes, n);
}

static int put(struct saving *s, struct pb_bytes bytes)
{
	int r = s->n + bytes.n > SAVE_BYTES ? flush(s) : 0;

	if (bytes.n <= SAVE_BYTES) {
		memcpy(s->bytes + s->n, bytes.p, bytes.n);
		s->n += bytes.n;
	} else if (r == 0) {
		r = file_new_write(&s->file, bytes.p, bytes.n);
	}
	arena_reset(&s->arena);
	return r;
}

static int write_file(const struct netpol *np, const char *path, bool only_pods, struct err *err)
{
	const struct netpol_item *(*next)(const struct netpol *, size_t *) =
		only_pods ? netpol_next_running : netpol_next_to_save;
	const unsigned kinds = netpol_needs(np) & (only_pods ? NETPOL_BIT(NETPOL_OWN_POD) : ~0u);
	const struct netpol_item *item;
	struct saving s = {0};
	int r;

	if (!kinds)
		return file_discard(path, err);
	r = file_new_open_secret(path, 0600, &s.file, err);
	if (r < 0)
		return r;
	r = put(&s, netpol_file_head(&s.arena));
	for (size_t at = 0; r == 0 && (item = next(np, &at));)
		r = put(&s, netpol_file_item(item, &s.arena));
	if (r == 0)
		r = put(&s, netpol_file_tail(kinds, &s.arena));
	if (r == 0)
		r = flush(&s);
	arena_fini(&s.arena);
	if (r == 0)
		return file_new_commit(&s.file, err);
	file_new_drop(&s.file);
	return err_set(err, r, "cannot write %s: %s", path, strerror(-r));
}

static int replace_or_delete(const struct netpol_saved *s, bool only_pods, struct err *err)
{
	const char *path = only_pods ? s->pods_path : s->path;
	const int r = write_file(s->np, path, only_pods, err);

	if (r < 0)
		file_discard(path, NULL);
	return r;
}

/* Writes or deletes the saved files, as s->job says. Runs in the child process, or in the agent
 * when it exits. */
static int do_job(void *arg, struct err *err)
{
	const struct netpol_saved *s = arg;

	if (s->job == JOB_DELETE)
		return file_discard(s->path, err);
	if (replace_or_delete(s, true, err) == 0 && s->job == JOB_WRITE_PODS)
		return 0;
	return replace_or_delete(s, false, err);
}

/* ---- the mark ---- */

static bool is_current(const struct netpol_saved *s)
{
	return s->version && s->version == netpol_version(s->np);
}

static bool can_save(const struct netpol_saved *s)
{
	return netpol_version(s->np) && !is_current(s);
}

static void mark(struct netpol_saved *s)
{
	s->is_marked = true;
	s->delete_ms = loop_now_ms(s->loop) + INCOMPLETE_MS;
	if (file_replace(s->mark_path, "", NULL) == 0)
		return;
	file_discard(s->path, NULL);
	s->version = s->relevant_version = 0;
}

static void unmark(struct netpol_saved *s)
{
	s->is_marked = false;
	file_remove(s->mark_path, NULL);
}

/* ---- jobs ---- */

static void wake_in(struct netpol_saved *s, uint64_t ms)
{
	s->armed = true;
	loop_timer_at(s->timer, loop_now_ms(s->loop) + ms);
}

static void on_job_done(void *arg, int code, const struct err *err)
{
	struct netpol_saved *s = arg;

	s->problem = code ? *err : (struct err){""};
	/* Deletes the outdated file if the child was killed or never ran. Each retry may end the
	 * same way, for example if the child runs out of memory. */
	if (code == -ECHILD && s->is_marked)
		file_discard(s->path, NULL);
	if (code) {
		s->version = s->relevant_version = s->delete_ms = 0;
		wake_in(s, RETRY_MS);
	} else if (is_current(s)) {
		unmark(s);
	} else {
		s->delete_ms =
			s->job == JOB_DELETE ? UINT64_MAX : loop_now_ms(s->loop) + INCOMPLETE_MS;
	}
	netpol_saved_follow(s);
}

static void start_job(struct netpol_saved *s, enum job job)
{
	s->job = job;
	s->version = job == JOB_DELETE ? 0 : netpol_version(s->np);
	s->relevant_version = job == JOB_DELETE ? 0 : s->np->relevant_version;
	child_run(&(struct child_conf){s->loop, do_job, on_job_done, s}, &s->child);
}

static void on_timer(void *arg)
{
	struct netpol_saved *s = arg;
	const bool only_pods = s->relevant_version == s->np->relevant_version;

	s->armed = false;
	if (is_current(s))
		unmark(s);
	else if (can_save(s))
		start_job(s, only_pods ? JOB_WRITE_PODS : JOB_WRITE_ALL);
	else if (s->is_marked && loop_now_ms(s->loop) >= s->delete_ms)
		start_job(s, JOB_DELETE);
	else
		netpol_saved_follow(s);
}

void netpol_saved_follow(struct netpol_saved *s)
{
	bool has_work;

	if (!s->is_marked && s->np->has_news && !is_current(s))
		mark(s);
	has_work = can_save(s) || (s->is_marked && s->delete_ms != UINT64_MAX);
	if (has_work && !s->armed && !s->child)
		wake_in(s, SAVE_MS + s->np->store.n / SAVE_ITEMS);
}

/* ---- reading ---- */

struct loading {
	const struct netpol *np;
	source_event_fn *fn;
	void *arg;
};

static void report(const struct loading *l, struct netpol_news news)
{
	l->fn(l->arg, &(struct event){.type = EVENT_NETPOL, .netpol = &news});
}

static void on_item(void *arg, const struct netpol_item *item)
{
	const struct loading *l = arg;

	if (!store_find(&l->np->store, item->id))
		report(l, (struct netpol_news){NETPOL_NEWS_PUT, item->kind, item});
}

static void log_unused(const char *path, const char *why)
{
	log_warn("policy.saved_unused", "file=%s why=\"%s\"", TEXT_VALUE(path), why);
}

/* Reads a saved file, and returns the kinds of objects in it. The file is mapped, because it has
 * the labels of each replica, and so can be larger than the agent's memory. */
static unsigned read_file(const char *path, struct loading *l)
{
	struct err err = {"it is damaged, or of a later version"};
	struct pb_bytes bytes;
	unsigned kinds = 0;
	const int r = file_map(path, LIMIT_NETPOL_FILE_BYTES, &bytes.p, &bytes.n, &err);

	if (r == 0) {
		kinds = netpol_file_read(bytes, on_item, l);
		file_unmap(bytes.p, bytes.n);
	}
	if (!kinds && r != -ENOENT)
		log_unused(path, err.text);
	return kinds;
}

/* Returns whether an empty file can be created beside `path`. That succeeds even on a full disk. */
static bool is_writable(const char *path)
{
	struct file_new file;

	if (file_new_open_secret(path, 0600, &file, NULL) < 0)
		return false;
	file_new_drop(&file);
	return true;
}

/* Returns why the file does not count as current, or NULL. */
static const char *find_doubt(const struct netpol_saved *s, bool is_first_start)
{
	if (s->is_marked)
		return "the last agent knew of changes that it could not save";
	if (is_first_start && !is_writable(s->path))
		return "it cannot be replaced, so it may lack changes from before the reboot";
	return NULL;
}

void netpol_saved_load(struct netpol_saved *s, bool is_first_start, source_event_fn *fn, void *arg)
{
	struct loading l = {s->np, fn, arg};
	const char *doubt;
	unsigned kinds;

	if (access(s->path, F_OK) < 0 && errno == ENOENT)
		return;
	doubt = find_doubt(s, is_first_start);
	if (doubt)
		log_unused(s->path, doubt);
	/* With policies off, the file would become outdated. */
	if (doubt || s->np->mode == NETPOL_OFF) {
		if (file_discard(s->path, NULL) < 0)
			mark(s);
		s->delete_ms = 0;
		return;
	}
	kinds = read_file(s->path, &l);
	if (!kinds)
		return;
	read_file(s->pods_path, &l);
	report(&l, (struct netpol_news){NETPOL_NEWS_SAVED, .kinds = kinds});
}

/* ---- lifecycle ---- */

struct netpol_saved *netpol_saved_new(struct loop *loop, const struct opts *o,
				      const struct netpol *np)
{
	struct netpol_saved *s = MUST(calloc(1, sizeof(*s)));

	s->loop = loop;
	s->np = np;
	s->timer = loop_timer(loop, on_timer, s);
	file_in_dir(o->state_dir, NETPOL_SAVED_NAME, s->path);
	file_in_dir(o->run_dir, NETPOL_PODS_NAME, s->pods_path);
	file_in_dir(o->run_dir, NETPOL_OUTDATED_NAME, s->mark_path);
	s->is_marked = access(s->mark_path, F_OK) == 0;
	return s;
}

void netpol_saved_free(struct netpol_saved *s)
{
	struct err err;

	if (s->child || s->job == JOB_WRITE_PODS)
		s->version = 0;
	child_wait(s->child); /* the child's older file must not replace ours */
	s->job = JOB_WRITE_ALL;
	if (!netpol_version(s->np)) {
		if (s->is_marked)
			file_discard(s->path, NULL);
	} else if (is_current(s) || do_job(s, &err) == 0) {
		unmark(s);
	} else {
		log_warn("policy.not_saved", "why=\"%s\"", err.text);
	}
	loop_watch_free(s->timer);
	free(s);
}

const char *netpol_saved_problem(const struct netpol_saved *s)
{
	return s->problem.text;
}
