/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_HISTORY_H
#define CORE_STATUS_HISTORY_H
/* The history of a node, for `loden history`: which log events are kept, how they are stored, and
 * how they are shown.
 *
 * The first line of a file is HISTORY_FIRST_LINE. Each other line is an entry:
 *
 *     1797766215 0000185 000012 - plan.repair ops=1 first="route.add …" pid=77 comm="ip"
 *
 * Its fields are the start in Unix time, the duration in seconds, the count, the state, and the
 * event with its text from the log. An entry is in one of three states:
 *
 * open     Stored as "+". It began with an event such as node.silent, and its end event has not
 *          come.
 *
 * closed   Stored as "-". Its end event has come, or its kind has none.
 *
 * cut      Stored as "+", but the agent has stopped or started since, so the real end is unknown.
 *          history_explain() finds this state.
 *
 * The first HISTORY_HEAD_BYTES of a line have a fixed length, so the agent can overwrite them when
 * the event repeats or ends. A new kind of event needs no new version, because readers skip the
 * events that they do not know.
 */

#include "base/arena.h"
#include "base/text.h"
#include "model/health/history.h"

#define HISTORY_VERSION	   1
#define HISTORY_FIRST_LINE "loden history 1\n"
#define HISTORY_HEAD_BYTES 28
#define HISTORY_TEXT_SIZE  400
#define HISTORY_LINE_SIZE  (HISTORY_HEAD_BYTES + 32 + HISTORY_TEXT_SIZE)
/* An event that repeats within this time is counted in the existing entry. */
#define HISTORY_GAP_S	   900

struct history_kind {
	const char *begin; /* the name of the log event that begins an entry */
	const char *end;   /* the event that ends the entry; NULL = it has no duration */
	/* Two events share an entry only if they have equal values for these keys. */
	const char *keys[2];
	/* If true, the pods whose policies denied the packets must also be in the same
	 * namespace. */
	bool is_per_namespace;
	uint32_t min_duration_ms; /* an entry that ends earlier is not stored */
	const char *(*describe)(const char *text, struct arena *a);
	/* The message template, in which {key} stands for the key's value. Used if `describe` is
	 * NULL. */
	const char *words;
};

/* Returns the kind that this event begins or ends; NULL = the event is not kept. */
const struct history_kind *history_find(const char *event);
/* Returns whether two texts of one kind are about the same thing, such as the same node. */
bool history_is_same_subject(const struct history_kind *kind, const char *a, const char *b);

/* Writes the line of an entry. */
void history_format(const struct history_entry *e, struct text *t);

/* Adds the entries of a file to `h`, and counts its damaged lines. Read the older file first. The
 * buffer is modified, and must outlive `h`. It needs room for a NUL after its `n` bytes. */
void history_read(char *file, size_t n, struct history *h, struct arena *a);
/* Prepares the entries for display, after all files are read. It finds out why each agent started,
 * merges repeated entries, and writes their messages. */
void history_explain(struct history *h, struct arena *a);
/* Removes the entries that ended before `since_s`, and returns their number. */
size_t history_since(struct history *h, int64_t since_s, int64_t now_s);

struct history_time {
	int year, month, day, hour, minute, second;
	const char *zone;
};

/* Writes one line for each entry, for people. `local` converts a time to the local time zone. */
void history_report(const struct history *h, void (*local)(int64_t at_s, struct history_time *ret),
		    struct text *t);

#endif
