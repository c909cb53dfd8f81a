/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/dirs.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "os/dirwatch.h"
#include "os/file.h"

/* The delay between a change and the check, because rm removes a directory only after its files. */
#define SOON_MS	 100
#define DIRS_MAX 5

struct dirs {
	struct loop *loop;
	uint64_t resync_ms;
	dirs_fn *fn;
	void *arg;
	struct loop_watch *timer, *watch;
	/* The directory watch; -1 = there is none, and only the timer finds changes. */
	int fd;
	bool has_news;
	char subnet_dir[FILE_PATH_SIZE];
	const char *paths[DIRS_MAX];
	size_t n;
};

static void check(void *arg)
{
	struct dirs *d = arg;
	const char *removed = NULL;

	for (size_t i = 0; i < d->n && !removed; i++) {
		if (d->fd >= 0)
			dirwatch_add(d->fd, d->paths[i]);
		if (dirwatch_is_removed(d->paths[i]))
			removed = d->paths[i];
	}
	d->has_news = false;
	loop_timer_about(d->timer, loop_now_ms(d->loop) + d->resync_ms, d->resync_ms / 2);
	d->fn(d->arg, removed);
}

static void on_news(void *arg, int fd)
{
	struct dirs *d = arg;

	dirwatch_read(fd);
	if (!d->has_news)
		loop_timer_at(d->timer, loop_now_ms(d->loop) + SOON_MS);
	d->has_news = true;
}

/* Adds a directory to watch. Skips a mount that is already unusable at the start, because another
 * restart would not fix it. */
static void add(struct dirs *d, const char *path)
{
	if (!dirwatch_is_removed(path))
		d->paths[d->n++] = path;
}

struct dirs *dirs_new(struct loop *loop, const struct opts *o, dirs_fn *fn, void *arg)
{
	const char *slash = strrchr(o->subnet_file, '/') ?: o->subnet_file;
	struct dirs *d = MUST(calloc(1, sizeof(*d)));

	*d = (struct dirs){loop, (uint64_t)o->audit_interval_s * 1000, fn, arg};
	text_add(&TEXT(d->subnet_dir), "%.*s", (int)(slash - o->subnet_file), o->subnet_file);
	if (o->install_cni) {
		/* Add the CNI configuration directory first, because its removal must be recorded
		 * for the next agent. */
		add(d, o->cni_conf_dir);
		add(d, o->cni_bin_dir);
	}
	add(d, d->subnet_dir);
	add(d, o->run_dir);
	add(d, o->state_dir);
	d->timer = loop_timer(loop, check, d);
	d->fd = dirwatch_open(NULL);
	if (d->fd >= 0)
		d->watch = loop_readable(loop, d->fd, on_news, d);
	check(d);
	return d;
}

void dirs_free(struct dirs *d)
{
	if (!d)
		return;
	loop_watch_free(d->watch);
	loop_watch_free(d->timer);
	file_close(&d->fd);
	free(d);
}
