/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_OUTCOME_H
#define DIAG_CORE_WHY_OUTCOME_H
/* Computes the verdicts of `why` that combine several results, or that need no path analysis. */

#include "diag/core/why/why.h"

/* Returns the hop's headline and evidence as one text. */
const char *outcome_describe(const struct hop *h, struct arena *a);
/* Replaces the hop's cause by a more exact one. The old headline becomes evidence. */
void outcome_restate(struct hop *h, enum fault cause, const char *headline, const char *fix,
		     struct arena *a);

struct outcome_ends {
	const char *client, *server; /* as the user typed them */
	/* `from` is unset if there is no route, and `to` if the ends share no IP family. */
	struct ip from, to;
	/* Another Node that the user named and that has this node's address, or NULL. */
	const char *twin;
};

/* Returns whether probes can be sent. If not, it adds a hop with the reason to `w`. */
bool outcome_can_probe(const struct outcome_ends *e, struct arena *a, struct why *w);
/* Returns the hop for a client that is on another node. `node` is NULL if the client's node is not
 * known. */
struct hop outcome_elsewhere(const char *client, const char *node, const char *fix,
			     struct arena *a);
/* Computes the verdict when `why` runs on the server's node. On entry, `w` has the result of the
 * return path. On return, it has the verdict. `local` is the result of the path from this node to
 * the server. If neither path shows a fault, the hop `elsewhere` is the verdict. */
void outcome_on_server(struct why *w, const struct why *local, struct hop elsewhere);
/* Returns whether this node's own probes to the server show a fault that affects every client. If
 * so, `ret` gets that result. */
bool outcome_fails_all_clients(const struct why *local, struct why *ret);
/* Sets the verdict to a denial by enforced policies, unless replies or another proven cause
 * contradict the denial. */
void outcome_blame_policy(struct why *w, const char *headline, const char *reason, struct arena *a);

#endif
