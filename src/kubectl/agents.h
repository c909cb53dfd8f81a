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

/* The DaemonSets of Loden and flannel. Both lists are allocated in the session's arena
 * `lasting`. */
struct daemon_sets {
	struct daemon_set_list loden, flannel;
};

struct agents_pod {
	struct listings_pod pod;
	const struct listings_daemon_set *set;
	const char *container;
	bool has_answered;
};

/* The agent pods. The arrays are allocated in the session's arena `a`, and last for one round. */
struct agents {
	struct agents_pod *v; /* the agents most likely to answer come first */
	size_t n;
	/* One pod for each node, the most likely to answer; sorted by node name. */
	struct agents_pod **by_node;
	size_t n_nodes;
};

/* Lists the DaemonSets of Loden and flannel into s->sets, except those that a tenant may have
 * created, unless --loden-namespace is given. If the namespace given with -n has a DaemonSet of
 * Loden, only that namespace is used. */
int agents_find_sets(struct session *s);
/* Calls agents_find_sets() unless s->sets already has Loden. Fails unless exactly one namespace has
 * a DaemonSet of Loden. */
int agents_find_loden(struct session *s);
/* Returns whether the cluster is so large that kubectl would be too slow, and an agent should list
 * the pods and Nodes instead. */
bool agents_are_many(const struct session *s);
/* Sets s->agents to the pods of these DaemonSets. kubectl lists the pods. With `may_ask_agent`, an
 * agent lists the pods of a large DaemonSet instead. */
int agents_list(struct session *s, const struct daemon_set_list *sets, bool may_ask_agent);
/* Calls agents_find_loden(), and then agents_list(). */
int agents_find(struct session *s);

/* Returns the node's agent pod that is most likely to answer; NULL = the node has no agent pod. */
struct agents_pod *agents_of(const struct session *s, const char *node);
bool agents_is_running(const struct agents_pod *agent);
bool agents_is_ready(const struct agents_pod *agent);
/* Starts loden with these arguments in the pod. If the pod does not run, the call fails at once. */
struct kubectl_call *agents_start(struct session *s, const struct agents_pod *agent,
				  struct call_conf conf, struct words words);

/* Starts `kubectl logs` for the last `n_lines` of the agent's log. With `is_previous`, reads the
 * log of the previous container. */
struct kubectl_call *agents_start_log(struct session *s, const struct agents_pod *agent,
				      unsigned n_lines, bool is_previous);

struct agents_answer {
	/* The call to the last agent that was tried; NULL = no agent pod is running. */
	struct kubectl_call *call;
	const char *node;
	const char *failure; /* why no agent has answered; NULL = an agent has answered */
	bool is_too_old;
};

/* Runs loden on up to three agents in turn, until its exit code is at most `highest_code`. */
struct agents_answer agents_ask_any(struct session *s, const struct buffer *input, int highest_code,
				    struct words words);

#endif
