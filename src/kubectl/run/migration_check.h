/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_MIGRATION_CHECK_H
#define KUBECTL_RUN_MIGRATION_CHECK_H
/* The state that the parts of run_migration_check() share. */

#include "kubectl/inventory.h"

struct migration_check {
	struct session *s;
	struct cluster_inventory inv;
	struct words facts; /* the results, in the format of cli/check.h */
	struct cidr *pools; /* the present pod network's IP pools, if known */
	size_t n_pools, pools_room;
};

/* Adds the fact NAME=VALUE to x->facts, unless the same fact is already there. */
void migration_check_add(struct migration_check *x, const char *name, const char *fmt, ...)
	_printf_(3, 4);

#endif
