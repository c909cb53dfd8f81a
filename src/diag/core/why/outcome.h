/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_OUTCOME_H
#define DIAG_CORE_WHY_OUTCOME_H
/* Verdicts that need more than the analysis of one path, or none at all. */

#include "diag/core/why/why.h"

/* Returns the hop's headline and evidence as one text. */
const char *outcome_describe(const struct hop *h, struct arena *a);
/* Replaces the hop's cause by a more exact one. The old headline becomes evidence. */
void outcome_restate(struct hop *h, enum fault cause, const char *headline, const char *fix,
		     struct arena *a);

struct outcome_ends {
	const char *client, *server; /* as the user typed them */
	struct ip from, to; /* unset if there is no route (from) or no common IP family (to) */
	const char *twin;   /* a Node that was named, and has this node's address; NULL = none */
};

/* Returns whether probes can be sent. If not, it adds a hop with the reason to `w`. */
bool outcome_can_probe(const struct outcome_ends *e, struct arena *a, struct why *w);
/* Returns the hop for a client that is on another node. `node` is NULL if no known node has it. */
struct hop outcome_elsewhere(const char *client, const char *node, const char *fix,
			     struct arena *a);
/* Computes the verdict when `why` runs on the server's node. `w` has the return path, and becomes
 * the verdict. `local` is the path from this node to the server. If neither shows a fault, the hop
 * `elsewhere` decides. */
void outcome_on_server(struct why *w, const struct why *local, struct hop elsewhere);
/* Returns whether this node's own probes to the server show a fault that affects every client. If
 * so, `ret` gets that result. */
bool outcome_fails_all_clients(const struct why *local, struct why *ret);
/* Makes a denial by enforced policies the verdict, unless replies or another proven cause
 * contradict it. */
void outcome_blame_policy(struct why *w, const char *headline, const char *reason, struct arena *a);

#endif
