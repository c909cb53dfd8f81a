/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_AGENTS_H
#define KUBECTL_AGENTS_H
/* Finds the DaemonSets of Loden and flannel and their pods, and runs loden in these pods. */

#include "kubectl/call.h"
#include "kubectl/listings.h"

struct daemon_set_list {
	struct listings_daemon_set *v;
	size_t n, room;
};

/* The lists are in the session's lasting arena. */
struct daemon_sets {
	struct daemon_set_list loden, flannel;
};

struct agents_pod {
	struct listings_pod pod;
	const struct listings_daemon_set *set;
	const char *container;
	bool has_answered;
};

/* The agent pods. The arrays are in the arena of the round. */
struct agents {
	struct agents_pod *v; /* the agents most likely to answer come first */
	size_t n;
	struct agents_pod **by_node; /* the best pod of each node, sorted by node name */
	size_t n_nodes;
};

/* Sets s->sets, without the DaemonSets that a tenant may have created. If the namespace of -n has a
 * DaemonSet of Loden, -n also selects the agents. */
int agents_find_sets(struct session *s);
/* Sets s->sets unless it is already set. Fails unless exactly one namespace has Loden. */
int agents_find_loden(struct session *s);
/* Returns whether the cluster is so large that kubectl would be too slow, and an agent should list
 * the pods and Nodes instead. */
bool agents_are_many(const struct session *s);
/* Sets s->agents to the pods of these DaemonSets. kubectl lists them, unless `may_ask_agent` is set
 * and a DaemonSet is large. */
int agents_list(struct session *s, const struct daemon_set_list *sets, bool may_ask_agent);
/* Calls agents_find_loden(), and then agents_list(). */
int agents_find(struct session *s);

/* Returns the best agent pod of a node; NULL = it has none. */
struct agents_pod *agents_of(const struct session *s, const char *node);
bool agents_is_running(const struct agents_pod *agent);
bool agents_is_ready(const struct agents_pod *agent);
/* Starts loden with these arguments in the pod. If the pod does not run, the call fails at once. */
struct kubectl_call *agents_start(struct session *s, const struct agents_pod *agent,
				  struct call_conf conf, struct words words);

/* Starts to read the end of the agent's log, or of its previous container's. */
struct kubectl_call *agents_start_log(struct session *s, const struct agents_pod *agent,
				      unsigned n_lines, bool is_previous);

struct agents_answer {
	struct kubectl_call *call; /* the last one; NULL = no agent pod runs */
	const char *node;
	const char *failure; /* why no agent has answered; NULL = one has */
	bool is_too_old;
};

/* Asks up to three agents in turn, until loden exits with at most `highest_code`. */
struct agents_answer agents_ask_any(struct session *s, const struct buffer *input, int highest_code,
				    struct words words);

#endif
