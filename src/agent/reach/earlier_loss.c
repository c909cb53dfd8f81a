/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/reach/earlier_loss.h"

#include <unistd.h>

#include "core/reach/reach.h"
#include "os/file.h"

/* syscalls: access faccessat unlink unlinkat */

/* The earlier loss expires after this time, because a node that is off, or ignores probes, gives no
 * result. */
#define INHERITED_MS (2ull * REACH_EVERY_MS)

struct earlier_loss earlier_loss_load(const char *run_dir)
{
	char path[FILE_PATH_SIZE];
	const bool marked = access(file_in_dir(run_dir, EARLIER_LOSS_NAME, path), F_OK) == 0;

	return (struct earlier_loss){run_dir, marked, marked};
}

static void mark(struct earlier_loss *e, bool marked)
{
	char path[FILE_PATH_SIZE];

	if (marked == e->marked)
		return;
	e->marked = marked;
	file_in_dir(e->run_dir, EARLIER_LOSS_NAME, path);
	if (marked)
		(void)file_replace(path, "", NULL);
	else
		unlink(path);
}

void earlier_loss_update(struct earlier_loss *e, struct status *s)
{
	const bool has_result = s->n_lossy || s->all_answer;
	const bool has_expired = s->started_ms && s->now_ms - s->started_ms > INHERITED_MS;
	struct condition *c;

	if (has_result || has_expired)
		e->inherited = false;
	mark(e, s->n_lossy || e->inherited);
	if (!e->inherited)
		return;
	c = conditions_add(
		&s->conditions, FAULT_LOSS_UNCONFIRMED,
		"pod traffic to other nodes failed before the agent restarted, and no probe has "
		"succeeded since");
	text_add(&TEXT(c->diagnose), "loden nodes");
}
