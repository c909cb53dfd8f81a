/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_CAUSE_H
#define DIAG_CORE_WHY_CAUSE_H
/* Cause ids. They are public: scripts and tests match them, so an id is never renamed.
 * Only diag/core/explain/ids.c compiles the meanings and next steps of the rows. */

#include "diag/core/why/cause_ends.h"
#include "diag/core/why/cause_names.h"
#include "diag/core/why/cause_path.h"

#define NEXT_CHECK_NODE	   "Check that node: loden doctor"
#define NEXT_AGENT_REPAIRS "A running agent repairs this. " NEXT_CHECK_NODE
#define NEXT_TRACE	   "Trace both ends, without --quick: kubectl loden why CLIENT SERVER"
#define NEXT_IN_POD	   "Check the routes and firewall rules inside the pod."
#define NEXT_CONNTRACK	   "Delete it: conntrack -D -p udp --orig-dst ADDRESS --reply-src OLD"
#define NEXT_KUBE_PROXY	   "Check that kube-proxy runs on that node, and read its log."
#define NEXT_SELECTOR	   "Correct the selector or the pod labels."
#define NEXT_DNS_POLICY	   "Set it to ClusterFirst, or with hostNetwork ClusterFirstWithHostNet."
#define NEXT_SEARCH	   "Remove it from kubelet's resolv.conf, or set ndots: 1 in the pod."
#define NEXT_UPSTREAM	   "Check the upstream servers in the Corefile's forward line."

#define WHY_CAUSES(X) WHY_PATH_CAUSES(X) WHY_END_CAUSES(X) WHY_NAME_CAUSES(X)

enum why_cause {
	CAUSE_NONE,
#define X(name, ...) CAUSE_##name,
	WHY_CAUSES(X)
#undef X
	CAUSE__COUNT,
};

const char *why_cause_id(enum why_cause cause); /* "" for CAUSE_NONE */

#endif
