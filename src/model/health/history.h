/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_HISTORY_H
#define MODEL_HEALTH_HISTORY_H
/* What happened on a node, for `loden history`. */

#include "base/base.h"

/* One event, a series of equal events, or a state that began and may have ended. */
struct history_entry {
	int64_t at_s;	   /* wall clock, UTC, when it began */
	uint32_t lasted_s; /* until its end, or its last occurrence */
	uint32_t times;
	bool open;	   /* has not ended */
	bool cut;	   /* the agent exited first, so the end is unknown */
	const char *event; /* its name in the log */
	const char *text;  /* key=value, as in the log */
	const char *words; /* the same for people */
};

/* The entries, in chronological order. */
struct history {
	struct history_entry *v;
	size_t n, room;
	size_t n_damaged; /* lines that could not be read */
	bool newer;	  /* a later version has written a part, which cannot be read */
};

#endif
