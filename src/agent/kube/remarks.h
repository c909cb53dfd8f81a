/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_REMARKS_H
#define AGENT_KUBE_REMARKS_H
/* Records what is wrong with Nodes, for `loden status`: one line for each of the first few Nodes,
 * and whether there are more. The size does not depend on the number of Nodes. A zeroed struct is
 * empty. */

#include "base/err.h"
#include "base/text.h"
#include "model/health/condition.h"

#define KUBE_REMARKS_MAX 4

struct kube_remarks {
	struct {
		uint64_t node; /* kube_uid_id(); 0 = free */
		/* This remark was set again since kube_remarks_unlist(). */
		bool listed;
		char text[sizeof(((struct err *)0)->text)];
	} of[KUBE_REMARKS_MAX];

	bool more;
};

/* Replaces the remark on this Node; NULL = nothing is wrong with it. */
void kube_remarks_put(struct kube_remarks *r, uint64_t node, const char *text);
/* Marks all remarks as not listed. Call it when a list of all Nodes begins. */
void kube_remarks_unlist(struct kube_remarks *r);
/* Removes the remarks that were not set again since kube_remarks_unlist(). Call it when the list
 * has ended. */
void kube_remarks_sweep(struct kube_remarks *r);
/* Adds a condition for each remark. If some remarks did not fit, also adds a condition with the
 * text `more`. */
void kube_remarks_report(const struct kube_remarks *r, enum fault id, const char *more,
			 struct conditions *ret);

#endif
