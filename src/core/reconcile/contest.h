/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_RECONCILE_CONTEST_H
#define CORE_RECONCILE_CONTEST_H
/* Finds objects that somebody keeps changing back, and slows down their repair.
 *
 * An object that was repaired more than CONTEST_REPAIRS times within CONTEST_WINDOW_MS is
 * contested. Its repairs go on, but with waits of 1, 2, 4, 8 and 15 s between them, and the status
 * names the process that changes it. After a quiet window the object is no longer contested.
 *
 * The table is bounded: a new object replaces the one whose last repair is the oldest. More than
 * CONTEST_CROWD repairs of one kind in one pass count once for the whole kind, so that a link that
 * goes down and up does not fill the table.
 */

#include "model/health/condition.h"
#include "model/health/status.h"

#define CONTEST_REPAIRS	  5
#define CONTEST_WINDOW_MS 60000
#define CONTEST_WAIT_MS	  1000
#define CONTEST_MAX_MS	  15000
#define CONTEST_CROWD	  16
#define CONTEST_ENTRIES	  64

struct contest_entry {
	uint64_t key;	       /* the object's object_key_hash(); 0 = all objects of the kind */
	enum object_kind kind; /* OBJECT__COUNT = this entry is unused */
	size_t label;	       /* the object's index in object_labels */
	uint64_t repaired_ms[CONTEST_REPAIRS]; /* a ring of the last repairs' times; 0 = unused */
	unsigned next;
	uint64_t last_ms;
	uint64_t until_ms; /* the earliest time for the next repair; 0 = not contested */
	unsigned level;	   /* how often the wait between repairs has been doubled */
	uint64_t pass;	   /* the value of contest.pass at the last repair */
	char what[96];
	struct culprit who;
};

struct contest {
	struct contest_entry entries[CONTEST_ENTRIES];
	size_t n_contested;
	uint64_t pass;
};

void contest_init(struct contest *c);
/* Records that a new reconcile pass begins. An object that is repaired in this pass may have to
 * wait in the next pass. */
void contest_begin(struct contest *c);
/* Returns the time until which the repair of this object must wait; 0 = it need not wait. */
uint64_t contest_held(const struct contest *c, const struct object *o, uint64_t now_ms);
/* Records that `op` repairs an object. With `crowd`, the repair counts for the object's whole
 * kind. */
void contest_repaired(struct contest *c, const struct op *op, bool crowd, const struct devmap *devs,
		      const struct culprit *who, uint64_t now_ms);
/* Counts the contested objects of each kind. */
void contest_count(const struct contest *c, uint64_t now_ms, size_t ret[OBJECT_LABELS]);
/* Adds a condition for each contested object. */
void contest_conditions(const struct contest *c, uint64_t now_ms, struct conditions *ret);

#endif
