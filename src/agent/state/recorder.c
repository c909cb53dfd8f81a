/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/state/recorder.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "core/status/history.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/logger.h"

/* syscalls: openat close fstat newfstatat pread64 pwrite64 ftruncate rename unlink clock_gettime */

/* The most entries that can still be updated. Each namespace with denied connections needs one
 * entry. */
#define SLOTS	 64
#define AT_ONCE	 3  /* an entry is written this many times before RECORDER_PAUSE_MS applies */
#define AT_BYTES 10 /* the length of the timestamp at the start of a line */

enum place {
	PLACE_NONE, /* not written yet */
	PLACE_NEW,
	PLACE_OLD, /* in history.old */
};

struct slot {
	const struct history_kind *kind; /* NULL = the slot is free */
	struct history_entry entry;
	char text[HISTORY_TEXT_SIZE];
	uint64_t begun_ms, last_ms, written_ms;
	enum place place;
	off_t offset;
	bool changed;
};

/* The state is global, because the log callback takes no context argument. */
static struct recorder {
	bool open, failed;
	char path[FILE_PATH_SIZE], old_path[FILE_PATH_SIZE];
	struct slot slots[SLOTS];
} recorder;

/* ---- the file ---- */

static void rotate(struct recorder *r)
{
	if (rename(r->path, r->old_path) < 0)
		unlink(r->path); /* the history file must not grow without limit */
	for (size_t i = 0; i < SLOTS; i++) {
		struct slot *s = &r->slots[i];

		if (s->place == PLACE_OLD)
			s->kind = NULL;
		else if (s->place == PLACE_NEW)
			s->place = PLACE_OLD;
	}
}

static int append(struct recorder *r, const char *line, size_t n, off_t *ret_offset)
{
	_cleanup_(file_close) int fd =
		open(r->path, O_RDWR | O_CREAT | O_CLOEXEC, FILE_MODE_PRIVATE);
	char buf[sizeof(HISTORY_FIRST_LINE) + HISTORY_LINE_SIZE], last = '\n';
	struct text t = TEXT(buf);
	struct stat st;
	ssize_t done;
	int code;

	if (fd < 0 || fstat(fd, &st) < 0)
		return -errno;
	if (!st.st_size)
		text_add(&t, HISTORY_FIRST_LINE);
	else if (pread(fd, &last, 1, st.st_size - 1) == 1 && last != '\n')
		text_add(&t, "\n"); /* complete a line cut by a full disk or power failure */
	*ret_offset = st.st_size + (off_t)t.len;
	text_add(&t, "%.*s", (int)n, line);
	done = pwrite(fd, buf, t.len, st.st_size);
	if (done == (ssize_t)t.len)
		return 0;
	code = done < 0 ? -errno : -ENOSPC;
	if (ftruncate(fd, st.st_size) < 0)
		return -errno;
	return code;
}

/* Overwrites the start of a line in the file, if the line is still there. */
static bool write_head(const char *path, const char *line, off_t offset)
{
	_cleanup_(file_close) int fd = open(path, O_RDWR | O_CLOEXEC);
	char at[AT_BYTES];

	return fd >= 0 && pread(fd, at, sizeof(at), offset) == sizeof(at) &&
	       !memcmp(at, line, sizeof(at)) &&
	       pwrite(fd, line, HISTORY_HEAD_BYTES, offset) == HISTORY_HEAD_BYTES;
}

static void add_line(struct recorder *r, struct slot *s, const char *line, size_t n)
{
	struct stat st;
	int code;

	if (stat(r->path, &st) == 0 && st.st_size + (off_t)n > RECORDER_FILE_BYTES)
		rotate(r);
	code = append(r, line, n, &s->offset);
	if (code == 0)
		s->place = PLACE_NEW;
	else if (!r->failed)
		log_warn("history.not_written", "file=%s why=\"%s\"", TEXT_VALUE(r->path),
			 strerror(-code));
	s->changed = r->failed = code < 0;
}

static void write_slot(struct recorder *r, struct slot *s)
{
	char line[HISTORY_LINE_SIZE] = "";
	struct text t = TEXT(line);

	s->written_ms = clock_ms();
	s->entry.lasted_s = (uint32_t)((s->last_ms - s->begun_ms) / 1000);
	history_format(&s->entry, &t);
	if (s->place == PLACE_NONE) {
		add_line(r, s, line, t.len);
		return;
	}
	s->changed = false;
	if (!write_head(s->place == PLACE_OLD ? r->old_path : r->path, line, s->offset))
		s->kind = NULL; /* the line was deleted from the file */
}

/* ---- entries ---- */

static bool is_ripe(const struct slot *s, uint64_t now_ms)
{
	if (s->place == PLACE_NONE)
		return now_ms - s->begun_ms >= s->kind->min_duration_ms;
	return s->entry.times <= AT_ONCE || now_ms - s->written_ms >= RECORDER_PAUSE_MS;
}

static void touch(struct recorder *r, struct slot *s, uint64_t now_ms)
{
	s->last_ms = now_ms;
	s->changed = true;
	if (is_ripe(s, now_ms))
		write_slot(r, s);
}

static void end(struct recorder *r, const struct history_kind *kind, const char *text)
{
	const uint64_t now_ms = clock_ms();

	for (size_t i = 0; i < SLOTS; i++) {
		struct slot *s = &r->slots[i];

		if (s->kind != kind || !s->entry.open ||
		    !(kind->min_duration_ms || history_is_same_subject(kind, s->text, text)))
			continue;
		s->entry.open = false;
		if (s->place == PLACE_NONE && !is_ripe(s, now_ms))
			s->kind = NULL;
		else
			touch(r, s, now_ms);
	}
}

/* Returns whether slot `a` should be reused before `b`: free slots first, then ended entries, and
 * among equals the oldest. */
static bool is_needed_less(const struct slot *a, const struct slot *b)
{
	if (!a->kind || !b->kind)
		return b->kind;
	if (a->entry.open != b->entry.open)
		return b->entry.open;
	return a->last_ms < b->last_ms;
}

/* Returns the slot of an ongoing or recent entry with the same kind and subject. Otherwise it
 * empties the least needed slot, and returns that. */
static struct slot *find_slot(struct recorder *r, const struct history_kind *kind, const char *text,
			      uint64_t now_ms)
{
	struct slot *least = &r->slots[0];

	for (size_t i = 0; i < SLOTS; i++) {
		struct slot *s = &r->slots[i];

		if (s->kind == kind && history_is_same_subject(kind, s->text, text) &&
		    (s->entry.open ||
		     (!kind->min_duration_ms && now_ms - s->last_ms < HISTORY_GAP_S * 1000)))
			return s;
		if (is_needed_less(s, least))
			least = s;
	}
	if (least->kind && least->changed)
		write_slot(r, least);
	*least = (struct slot){0};
	return least;
}

/* Handles a new cause of an ongoing state. If the state's entry is not written yet, replaces its
 * text and returns true. Otherwise ends the entry. */
static bool change_cause(struct recorder *r, const struct history_kind *kind, const char *text)
{
	for (size_t i = 0; i < SLOTS; i++) {
		struct slot *s = &r->slots[i];

		if (s->kind != kind || !s->entry.open || s->place || is_ripe(s, clock_ms()))
			continue;
		text_copy(s->text, sizeof(s->text), text);
		return true;
	}
	end(r, kind, "");
	return false;
}

static void begin(struct recorder *r, const struct history_kind *kind, const char *text)
{
	const uint64_t now_ms = clock_ms();
	struct slot *s;

	if (kind->min_duration_ms && change_cause(r, kind, text))
		return;
	s = find_slot(r, kind, text, now_ms);
	if (s->kind && s->entry.open)
		return;
	if (!s->kind) {
		s->kind = kind;
		s->begun_ms = now_ms;
		s->entry.at_s = time(NULL);
		s->entry.event = kind->begin;
		s->entry.text = s->text;
		text_copy(s->text, sizeof(s->text), text);
	}
	s->entry.times++;
	s->entry.open = kind->end;
	touch(r, s, now_ms);
}

static void record(struct recorder *r, const char *event, const char *line)
{
	const struct history_kind *kind = history_find(event);
	char text[HISTORY_TEXT_SIZE] = "";

	if (!r->open || !kind)
		return;
	text_add(&TEXT(text), "%s", line);
	for (char *c = text; *c; c++) {
		if ((unsigned char)*c < ' ' || *c == 0x7f)
			*c = ' ';
	}
	if (strcmp(event, kind->begin) != 0)
		end(r, kind, text);
	else
		begin(r, kind, text);
}

void recorder_log(enum log_level level, const char *event, const char *line)
{
	logger_stderr(level, event, line);
	record(&recorder, event, line);
}

void recorder_open(const char *state_dir)
{
	char boot[40] = "", text[HISTORY_TEXT_SIZE];
	struct recorder *r = &recorder;
	char first[sizeof(HISTORY_FIRST_LINE)];

	*r = (struct recorder){.open = true};
	file_in_dir(state_dir, RECORDER_NAME, r->path);
	file_in_dir(state_dir, RECORDER_OLD_NAME, r->old_path);
	if (file_read(r->path, first, sizeof(first), NULL) >= 0 && first[0] &&
	    strcmp(first, HISTORY_FIRST_LINE) != 0)
		rotate(r); /* the file is from another version, or damaged */
	file_read("/proc/sys/kernel/random/boot_id", boot, sizeof(boot), NULL);
	snprintf(text, sizeof(text), "version=%s boot=%.8s", LODEN_VERSION, boot);
	record(r, "agent.start", text);
}

void recorder_write(bool all)
{
	const uint64_t now_ms = clock_ms();

	for (size_t i = 0; i < SLOTS; i++) {
		struct slot *s = &recorder.slots[i];

		if (s->kind && s->changed && (is_ripe(s, now_ms) || (all && s->place)))
			write_slot(&recorder, s);
	}
}
