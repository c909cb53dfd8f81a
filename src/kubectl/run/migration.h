/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_MIGRATION_H
#define KUBECTL_RUN_MIGRATION_H
/* The parts of check, status and doctor for a cluster that migrates from another pod network. */

#include "kubectl/session.h"

/* Checks what the migration needs, and returns the results as facts of cli/check.h. */
struct words run_migration_check(struct session *s);

enum migration_leftovers {
	MIGRATION_CLEAN,
	MIGRATION_POLICIES_LEFT,
	MIGRATION_TAINTS_LEFT,
};

/* Prints the pods that another pod network still serves, or what an uninstalled network has left in
 * the API. Returns the most serious kind of leftover. With `removes_taints`, removes the leftover
 * taints of s->request.node. */
enum migration_leftovers run_migration_report(struct session *s, bool removes_taints,
					      struct buffer *out);

#endif
