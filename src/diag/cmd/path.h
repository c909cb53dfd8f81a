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
	uint16_t port; /* the destination port; 0 = probe with pings */
	bool udp, service;
	/* `to` is a NodePort, load balancer or external IP, whose endpoints are traced in
	 * parallel. */
	bool frontend;
	/* This is the return path of the user's connection, so `port` belongs to `from`. */
	bool turned;
	const char *named; /* facts from the Kubernetes API about `from` and `to`; NULL = none */
	/* `to` comes from a DNS answer that the client pod controls. So the node must not send
	 * probes to `to` that bypass the pod's NetworkPolicies. */
	bool is_untrusted;
};

/* Returns the initial facts about a path, which describe where its two addresses are. */
struct text path_begin(const struct path *path, struct arena *a);
bool path_is_here(const struct ip *ip, const struct text *facts);
/* Gathers the facts about the path. path->from must be on this node. */
void path_gather(const struct path *path, struct text *facts);

/* Gathers the facts like path_gather(), for `n` paths in parallel. */
void path_gather_all(const struct path *paths, struct text *facts, size_t n);
/* For `loden doctor`: follows a packet to a Service, node or server that does not answer. */
void path_explain_silence(const char *facts, struct findings *found, struct arena *a);

/* Traces the path's packets on the node that has path->to. Prints "watching", traces until standard
 * input delivers a line or is closed, and then prints the facts. */
void path_watch(const struct path *path, struct arena *a);
/* Adds the facts that the other node has traced for this path, with the prefix "far/". `outputs` is
 * what path_watch() has printed on the other nodes. */
void path_add_far(const struct path *path, const char *outputs, struct text *facts);

#endif
