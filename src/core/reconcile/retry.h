/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_RECONCILE_RETRY_H
#define CORE_RECONCILE_RETRY_H
/* Tracks the objects that the kernel has refused. Each is tried again after 0.5 to 30 s
 * (base/backoff.h), and no other object waits for it. Beyond RETRY_ENTRIES objects, all further
 * objects of a kind share one entry. */

#include "base/backoff.h"
#include "model/plan.h"

#define RETRY_ENTRIES	  64
/* Objects that are refused within this time of each other count as part of one plan, and are tried
 * again together. */
#define RETRY_TOGETHER_MS 200

struct retry_entry {
	/* The object's object_key_hash(). 0 = the entry stands for all refused objects of the kind
	 * that have no entry of their own. */
	uint64_t key;
	enum object_kind kind; /* OBJECT__COUNT = this entry is unused */
	bool still;	       /* the current dump shows that the object still differs */
	struct backoff backoff;
	uint64_t refused_ms, until_ms;
};

struct retry {
	struct retry_entry entries[RETRY_ENTRIES + OBJECT__COUNT];
	size_t n;
	char last[OP_STRLEN + OP_WHY_SIZE]; /* the last refusal: "<op>: <why>" */
};

void retry_init(struct retry *r);
/* Records that the kernel refused the op, with the message `why`. `random` has 64 new random
 * bits. */
void retry_refused(struct retry *r, const struct op *op, const struct devmap *devs, const char *why,
		   uint64_t now_ms, uint64_t random);
/* Returns the time at which the object may be tried again; 0 = the kernel has not refused it. */
uint64_t retry_until(const struct retry *r, const struct object *o);
/* Records that the object still differs in the current dump. */
void retry_still(struct retry *r, const struct object *o);
/* Forgets the refused objects that no longer differ. Call it after a complete dump of `kinds`. */
void retry_settle(struct retry *r, unsigned kinds);

#endif
