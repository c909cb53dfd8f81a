/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_HISTORY_H
#define CORE_STATUS_HISTORY_H
/* The history of a node: which events of the log are kept, how a file has them, and what they mean.
 *
 * The first line of a file is HISTORY_FIRST_LINE. Each other line is an entry:
 *
 *	1797766215 0000185 000012 - plan.repair ops=1 first="route.add …" pid=77 comm="ip" unit="…"
 *	begin, s   lasted, s      + = has not ended
 *	                   times
 *
 * The first HISTORY_HEAD_BYTES of a line have a fixed length, so that they can be written again in
 * their place when the same thing happens again, or ends. A new event needs no new version: readers
 * leave out what they do not know.
 */

#include "base/arena.h"
#include "base/text.h"
#include "model/health/history.h"

#define HISTORY_VERSION	   1
#define HISTORY_FIRST_LINE "loden history 1\n"
#define HISTORY_HEAD_BYTES 28
#define HISTORY_TEXT_SIZE  400
#define HISTORY_LINE_SIZE  (HISTORY_HEAD_BYTES + 32 + HISTORY_TEXT_SIZE)
/* What happens again within this time is the same entry. */
#define HISTORY_GAP_S	   900

struct history_kind {
	const char *begin;	  /* the event in the log */
	const char *end;	  /* the event that ends it; NULL = it has no duration */
	const char *keys[2];	  /* entries are the same if these values are */
	bool is_per_namespace;	  /* and if the same namespace's pod has dropped the packet */
	uint32_t min_duration_ms; /* what ends earlier is not worth telling */
	const char *(*describe)(const char *text, struct arena *a);
	const char *words; /* instead of `say`: the message, with {key} for each value */
};

/* NULL = this event is not kept. */
const struct history_kind *history_find(const char *event);
/* Are these two texts of one kind about the same thing, such as the same node? */
bool history_is_same_subject(const struct history_kind *kind, const char *a, const char *b);

/* Writes the line of an entry. */
void history_format(const struct history_entry *e, struct text *t);

/* Adds the entries of a file: first the older one. Its text is changed, and has to stay. A file may
 * be damaged: what cannot be read is counted. */
void history_read(char *file, size_t n, struct history *h, struct arena *a);
/* Then: finds out why agents started, puts together what belongs together, and sets all words. */
void history_explain(struct history *h, struct arena *a);
/* Drops what had ended before `since_s`. Returns how many entries that were. */
size_t history_since(struct history *h, int64_t since_s, int64_t now_s);

struct history_time {
	int year, month, day, hour, minute, second;
	const char *zone;
};

/* For people: one line for each entry. `local` tells the local time. */
void history_report(const struct history *h, void (*local)(int64_t at_s, struct history_time *ret),
		    struct text *t);

#endif
