/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/conntest/excuse.h"

#include <string.h>

/* The checks of one kind and IP family. */
struct group {
	struct conntest_check *first, *end;
};

static bool is_intended(const struct conntest_cause *cause)
{
	return cause && (cause->denied_by || cause->accepted_by);
}

/* Returns the policy verdict that explains all failures of a group, or NULL. `why` traces only a
 * few failures, but the checks of a group differ only in their nodes. So a policy explains the
 * untraced failures as well, if no check has passed and no trace has found another cause. */
static const struct conntest_cause *common_cause(struct group g)
{
	const struct conntest_cause *cause = NULL;

	for (const struct conntest_check *c = g.first; c < g.end; c++) {
		const bool is_explained = c->cause || c->needs_why;

		if (c->result == CONNTEST_OK || (is_explained && !is_intended(c->cause)))
			return NULL;
		cause = cause ?: c->cause;
	}
	return cause;
}

static void excuse_group(struct group g, struct arena *a)
{
	const struct conntest_cause *common = common_cause(g);
	const bool is_basic =
		strcmp(g.first->id, "pod-local") == 0 || strcmp(g.first->id, "pod-remote") == 0;

	for (struct conntest_check *c = g.first; c < g.end; c++) {
		const struct conntest_cause *cause = c->cause ?: common;
		const bool wants_denial = c->probe == CONNTEST_PROBE_DENIED;
		const char *policy;

		if (c->result != CONNTEST_BROKEN || !cause)
			continue;
		policy = wants_denial ? cause->accepted_by : cause->denied_by;
		if (!policy)
			continue;
		c->result = is_basic ? CONNTEST_UNKNOWN : CONNTEST_SKIPPED;
		c->detail = arena_printf(a, "the ClusterNetworkPolicy %s %s this connection",
					 policy, wants_denial ? "accepts" : "denies");
		c->cause = NULL;
	}
}

/* Skips the check of a pod's denied port if the check of its allowed port was skipped. A timeout
 * proves a denial only if the allowed port works. */
static void skip_if_allowed_is_skipped(const struct conntest *test, struct conntest_check *denial)
{
	for (const struct conntest_check *c = test->checks; c < denial; c++) {
		const bool is_same_pair = c->from == denial->from && c->to == denial->to;

		if (strcmp(c->id, "policy-allow") != 0 || c->result != CONNTEST_SKIPPED)
			continue;
		if (is_same_pair && c->family == denial->family) {
			denial->result = CONNTEST_SKIPPED;
			denial->detail = c->detail;
		}
	}
}

void conntest_excuse(struct conntest *test, struct arena *a)
{
	struct conntest_check *end = test->checks + test->n_checks;

	for (struct group g = {test->checks, test->checks}; g.first < end; g.first = g.end) {
		while (g.end < end && g.end->id == g.first->id && g.end->family == g.first->family)
			g.end++;
		excuse_group(g, a);
	}
	for (struct conntest_check *c = test->checks; c < end; c++) {
		if (c->probe == CONNTEST_PROBE_DENIED && c->result == CONNTEST_UNKNOWN)
			skip_if_allowed_is_skipped(test, c);
	}
}
