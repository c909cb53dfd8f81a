/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_HISTORY_H
#define MODEL_HEALTH_HISTORY_H
/* What happened on a node, for `loden history`. */

#include "base/base.h"

/* One event, a series of equal events, or a state that began and may have ended. */
struct history_entry {
	int64_t at_s;	   /* when the entry began, in Unix time */
	uint32_t lasted_s; /* the time until the state ended, or until the event last occurred */
	uint32_t times;
	bool open;	   /* the state has not ended */
	bool cut;	   /* the agent exited first, so the end is unknown */
	const char *event; /* the event's name in the log */
	const char *text;  /* key=value, as in the log */
	const char *words; /* `text` in plain words, for users */
};

/* The entries, in chronological order. */
struct history {
	struct history_entry *v;
	size_t n, room;
	size_t n_damaged; /* lines that could not be read */
	bool newer;	  /* a later Loden version has written a part that this one cannot read */
};

#endif
