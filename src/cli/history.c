/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/history.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "agent/options/opts.h"
#include "agent/state/recorder.h"
#include "core/status/history.h"
#include "os/file.h"
#include "wire/status/history.h"

#define EXIT_USAGE    2
#define SINCE_DEFAULT "24h"
#define LINE_MAX_SIZE 1000
#define FILE_LIMIT    (4 * RECORDER_FILE_BYTES)

static const char usage[] =
	"Usage: loden history [--since=8h] [--json] [--state-dir DIR]\n"
	"Shows past repairs and their causes, outages of nodes and servers, and agent restarts on "
	"this node. Needs no running agent.\n"
	"  --since=TIME  how far back, such as 30m, 8h or 7d; default " SINCE_DEFAULT
	"\n  --json        print the entries as JSON\n"
	"Exit code: 0 success, 1 the history cannot be read, 2 usage error.\n";

static void local_time(int64_t at_s, struct history_time *ret)
{
	const time_t at = at_s;
	struct tm tm = {0};

	localtime_r(&at, &tm);
	*ret = (struct history_time){
		.year = tm.tm_year + 1900,
		.month = tm.tm_mon + 1,
		.day = tm.tm_mday,
		.hour = tm.tm_hour,
		.minute = tm.tm_min,
		.second = tm.tm_sec,
		.zone = tm.tm_zone,
	};
}

/* Reads one history file. A missing file is not an error, because nothing may have happened yet. */
static int read_file(const char *dir, const char *name, struct history *h, struct arena *a)
{
	char path[FILE_PATH_SIZE];
	struct err err = {0};
	uint8_t *bytes;
	char *text;
	size_t n;
	int r = file_load(file_in_dir(dir, name, path), FILE_LIMIT, &bytes, &n, &err);

	if (r == -ENOENT)
		return 0;
	if (r < 0) {
		fprintf(stderr, "loden history: %s\n", err.text);
		return r;
	}
	text = arena_calloc(a, n + 1, 1);
	memcpy(text, bytes, n);
	free(bytes);
	history_read(text, n, h, a);
	if (h->newer)
		fprintf(stderr, "loden history: %s is from a newer version of loden: use that\n",
			path);
	h->newer = false;
	return 0;
}

static void print(const struct history *h, size_t n_earlier, const char *since, struct arena *a)
{
	const size_t size = (h->n + 1) * LINE_MAX_SIZE;
	struct text t = {.buf = arena_array(a, char, size), .size_bytes = size};

	history_report(h, local_time, &t);
	fputs(t.buf, stdout);
	if (!h->n && (n_earlier || h->n_damaged))
		printf("Nothing has happened in the last %s.\n", since);
	else if (!h->n)
		puts("There is no history yet. An agent that runs on this node writes it.");
	if (n_earlier)
		printf("%s%zu earlier entries: loden history --since=365d\n", h->n ? "\n" : "",
		       n_earlier);
	if (h->n_damaged)
		printf("%zu damaged lines were skipped.\n", h->n_damaged);
}

static int tell(const struct opts *o, const char *since, bool json, struct arena *a)
{
	const int64_t now_s = time(NULL);
	struct history h = {0};
	size_t n_earlier;
	int r = read_file(o->state_dir, RECORDER_OLD_NAME, &h, a);

	if (read_file(o->state_dir, RECORDER_NAME, &h, a) < 0 || r < 0)
		return EXIT_FAILURE;
	history_explain(&h, a);
	n_earlier = history_since(&h, now_s - (int64_t)text_duration_s(since), now_s);
	if (json) {
		char *text = history_json(&h);

		puts(text);
		free(text);
	} else {
		print(&h, n_earlier, since, a);
	}
	return 0;
}

int history_main(int argc, char *argv[])
{
	const char *since = opts_take_value(&argc, argv, "since");
	const bool json = opts_take(&argc, argv, "json");
	struct arena arena;
	struct opts o;
	struct err err;
	int code;

	if (!since || !*since)
		since = SINCE_DEFAULT;
	code = opts_parse_command(argc, argv, NULL, &o, &err);
	if (code == 0 && !text_duration_s(since))
		code = err_set(&err, -EINVAL, "--since=%s: write it as 30m, 8h or 7d",
			       TEXT_ESCAPED(since));
	if (code < 0) {
		fprintf(stderr, "loden history: %s\nSee: loden history --help\n", err.text);
		return EXIT_USAGE;
	}
	if (o.help) {
		fputs(usage, stdout);
		return 0;
	}
	arena_init(&arena, 0);
	code = tell(&o, since, json, &arena);
	arena_fini(&arena);
	return code;
}
