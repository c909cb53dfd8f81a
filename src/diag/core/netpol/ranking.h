/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_NETPOL_RANKING_H
#define DIAG_CORE_NETPOL_RANKING_H
/* Keeps the most important findings about policies, in whatever order they are found. */

#include "base/arena.h"
#include "model/health/finding.h"

#define LIMIT_RANKING	  10 /* at most this many risks are kept, and this many hints */
#define LIMIT_RANKING_ALL 100

/* The ranks, the most important first. "With drops" means that packets were denied at the policy's
 * pods in that direction, for whatever reason. */
enum ranking_rank {
	RANKING_DROPPING, /* a denied packet shows the mistake */
	RANKING_RISK_WITH_DROPS,
	RANKING_RISK,
	RANKING_HINT_WITH_DROPS,
	RANKING_LIKELY_HINT, /* an existing object nearly matches */
	RANKING_HINT,
};

/* The kept findings, the most important first. A zeroed struct is an empty ranking. */
struct ranking {
	bool keeps_all; /* keep up to LIMIT_RANKING_ALL findings instead of LIMIT_RANKING */
	struct finding *v;
	enum ranking_rank *ranks;
	size_t n, n_hints, n_left_out;
};

/* Inserts a finding with the general texts of its fault, after the findings of the same rank. If
 * the list is full, the last risk or hint is removed. Returns NULL if the new finding ranks too low
 * to be kept. */
struct finding *ranking_add(struct ranking *r, enum fault what, enum ranking_rank rank,
			    struct arena *a);

/* Returns a finding with the general texts of its fault. */
struct finding ranking_finding(enum fault what, bool hint, struct arena *a);

#endif
