/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OUTCOME_FIREWALL_CHECK_H
#define AGENT_OUTCOME_FIREWALL_CHECK_H
/* Evaluates the node's firewall for the paths of core/outcome/firewall_paths.h. A child process
 * does the work, because kube-proxy may have many rules. */

#include "core/outcome/firewall_paths.h"
#include "os/child.h"

/* The caller sets the members before "Private". They are borrowed. */
struct firewall_check {
	struct loop *loop;
	const char *state_dir;
	void (*fn)(void *arg, const struct firewall_verdicts *verdicts);
	void *arg;

	/* Private. */
	struct firewall_ends ends;
	struct firewall_verdicts *verdicts; /* shared with the child */
	struct child *child;
	uint64_t earliest_ms, cpu_before_ms;
};

/* Starts an evaluation, unless one is running or the pause after the last one has not ended. The
 * pause grows with the CPU time of the last evaluation. `fn` gets the result, if the evaluation
 * succeeds. */
void firewall_check_begin(struct firewall_check *c, const struct firewall_ends *ends);
void firewall_check_close(struct firewall_check *c);

#endif
