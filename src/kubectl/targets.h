/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_TARGETS_H
#define KUBECTL_TARGETS_H
/* The nodes on which a command runs, and the result for each node. Everything is allocated in s->a,
 * and lasts for one round. */

#include "kubectl/census.h"
#include "view/merge.h"

struct targets_node {
	const char *name;
	struct agents_pod *agent;  /* the node's agent pod; NULL = the node has none */
	struct kubectl_call *call; /* the call that currently runs loden on this node */

	const char *output;   /* loden's standard output; NULL = there is no result yet */
	const char *warnings; /* loden's standard error */
	int exit_code;	      /* loden's exit code; -1 = loden has not run on this node */
	const char *failures; /* one line for each failure on this node */
	const char *appendix; /* text that the plugin appends to `output` */
	/* The node has failed only because it has no agent pod, or no flow history. */
	bool has_no_data;
	bool is_untagged; /* an agent before 0.4.0 has refused --tagged */
};

struct targets {
	struct targets_node *v;
	size_t n, room;
	/* Why the Nodes could not be listed, in which case targets may be missing; NULL = no
	 * failure. */
	const char *unlisted;
};

struct targets_node *targets_add(struct session *s, struct targets *t, const char *node);
/* Adds the nodes that have an agent pod, or just the node `only`. Nodes whose pod is not ready come
 * first. */
void targets_add_agents(struct session *s, struct targets *t, const char *only);
/* Chooses the operand NODE, or else all nodes of the pod network. Nodes without an agent pod come
 * last. s->agents must be set. Without NODE, census->nodes must have been read. */
int targets_choose_all(struct session *s, const struct census *census, struct targets *ret);
/* Finds the agents and the Nodes, and calls targets_choose_all(). */
int targets_find_all(struct session *s, struct targets *ret);
/* Finds the agents, and chooses the operand NODE. Without NODE, fills `census`, and chooses the
 * nodes in the worst state. */
int targets_choose_worst(struct session *s, enum census_depth depth, struct census *census,
			 struct targets *ret);
/* Fails unless the Node exists and runs Linux. */
int targets_check_node(struct session *s, const char *node);

/* ---- visits ---- */

struct targets_visit {
	struct words words;	    /* the arguments for loden */
	const struct buffer *input; /* loden's standard input; may be NULL */
	unsigned extra_s;	    /* time that the command gets in addition to --timeout */
	bool is_tagged;
};

/* Runs loden in the agent pod of each target that has no result yet. */
void targets_visit(struct session *s, struct targets *t, const struct targets_visit *visit);
/* The separate steps of targets_visit(), for callers that must not keep all results in memory.
 * Start all targets. Then call targets_take() and targets_release() for one target at a time. */
void targets_start(struct session *s, struct targets *t, const struct targets_visit *visit);
void targets_start_one(struct session *s, struct targets_node *n,
		       const struct targets_visit *visit);
void targets_take(struct session *s, struct targets_node *n);
void targets_release(struct targets_node *n);
/* Returns whether an agent before 0.4.0 has refused --tagged. */
bool targets_refuses_tags(const struct kubectl_call *c);

void targets_fail(struct session *s, struct targets_node *n, const char *reason);
/* Marks the result as truncated, which is a failure. kubectl exec can lose the end of the output,
 * and still exit with 0. */
void targets_fail_truncated(struct session *s, struct targets_node *n);
/* Calls targets_fail_truncated() if the result, which should be JSON, is incomplete. */
void targets_expect_json(struct session *s, struct targets_node *n);
/* Returns the highest exit code of the targets. A target with a failure counts as exit code 2. */
int targets_exit_code(const struct targets *t);
/* Prints which nodes are missing from the result, and returns the command's exit code. The code is
 * 0 only if all nodes that the command requires (enum commands_coverage) have answered completely.
 * With --allow-partial, one answer is enough. */
int targets_conclude(struct session *s, const struct targets *t);

/* ---- output ---- */

/* Returns the node's output, warnings and appendix as one text. */
const char *targets_text(const struct targets_node *n, struct arena *a);
/* Prints each target's result, without tags. Each result gets a heading, unless NODE is given. */
void targets_print(struct session *s, const struct targets *t, struct buffer *out);
/* Rewrites the loden commands that the results suggest as `kubectl loden` commands. */
void targets_adapt_advice(struct session *s, struct targets *t);
/* Adds a result to `m`, for merge_print(), or with -o json for merge_print_json(). */
void targets_merge_one(struct session *s, const struct targets_node *n, struct merge *m);
/* Prints the merged findings and connections. */
void targets_print_merged(struct session *s, const struct targets *t, struct merge_conf conf);
/* Prints one JSON object with the results of all targets (view/merge.h). */
void targets_print_all_json(struct session *s, const struct targets *t, bool with_flows,
			    const char *about_cluster);
/* Prints loden's JSON output. If NODE is given, prints that node's object unchanged. Otherwise
 * prints one object with the results of all targets. */
void targets_print_json(struct session *s, struct targets *t, struct buffer *out);

#endif
