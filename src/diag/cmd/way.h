/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_WAY_H
#define DIAG_CMD_WAY_H
/* Gathers the facts about the way between two addresses (diag/core/why/why.h): reads, sends and
 * watches what diag/core/why/ask.h asks for. */

#include "base/arena.h"
#include "base/text.h"
#include "model/finding.h"
#include "model/ip.h"

#define WAYS_MAX 6 /* at the same time */

struct way {
	struct ip from, to;
	uint16_t port; /* 0 = none: pings */
	bool udp, service;
	bool door;   /* a NodePort or the like: ways to its endpoints run at the same time */
	bool turned; /* the question was about the other direction; the port is one of `from` */
	const char *named; /* facts of the API about its ends; NULL = none */
};

/* Begins the facts with where the two addresses are. */
struct text way_begin(const struct way *way, struct arena *a);
bool way_is_here(const struct ip *ip, const struct text *facts);
/* way->from is on this node. */
void way_gather(const struct way *way, struct text *facts);

/* The same for several ways, all at the same time. */
void way_gather_all(const struct way *ways, struct text *facts, size_t n);
/* For `loden doctor`: follows a packet to a node or a server that the agent misses. */
void way_explain_silence(struct findings *found, struct arena *a);

/* For the node of way->to: prints "watching", watches until the standard input has a line or ends,
 * and prints what it has seen. */
void way_watch(const struct way *way, struct arena *a);
/* Adds those of the outputs of way_watch() that are about this way. */
void way_add_far(const struct way *way, const char *outputs, struct text *facts);

#endif
