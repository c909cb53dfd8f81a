/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_PATH_H
#define DIAG_CMD_PATH_H
/* Gathers the facts about the path between two addresses (diag/core/why/why.h). It reads the
 * kernel's tables, and sends and traces the probes that diag/core/why/ask.h chooses. */

#include "base/arena.h"
#include "base/text.h"
#include "model/health/finding.h"
#include "model/ip.h"

#define PATHS_MAX 6 /* the most paths that are traced at the same time */

struct path {
	struct ip from, to;
	uint16_t port; /* 0 = none: pings */
	bool udp, service;
	bool frontend;	   /* `to` is a NodePort or the like; its endpoints are traced meanwhile */
	bool turned;	   /* the user asked about the other direction; `port` belongs to `from` */
	const char *named; /* facts of the API about its ends; NULL = none */
	/* The client pod has chosen `to`, through its DNS. So the node must not send probes there
	 * that bypass the pod's policies. */
	bool is_untrusted;
};

/* Returns the first facts, which say where the two addresses are. */
struct text path_begin(const struct path *path, struct arena *a);
bool path_is_here(const struct ip *ip, const struct text *facts);
/* Gathers the facts about the path. path->from must be on this node. */
void path_gather(const struct path *path, struct text *facts);

/* Does the same for several paths in parallel. */
void path_gather_all(const struct path *paths, struct text *facts, size_t n);
/* For `loden doctor`: follows a packet to a Service, node or server that does not answer. */
void path_explain_silence(const char *facts, struct findings *found, struct arena *a);

/* Traces the path on the node of path->to. It prints "watching", traces until standard input has a
 * line or ends, and then prints the facts. */
void path_watch(const struct path *path, struct arena *a);
/* Adds the other node's facts about this path, from `outputs` of path_watch(), with the prefix
 * "far/". */
void path_add_far(const struct path *path, const char *outputs, struct text *facts);

#endif
