/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_CHECK_H
#define DIAG_CORE_DOCTOR_CHECK_H
/* The checks of `loden doctor`. Each check tests the facts for one fault. The fault catalogue has
 * the fault's id, severity, texts and fix. ARCHITECTURE.md lists the steps to add a check. */

#include "diag/core/doctor/ask.h"
#include "model/health/finding.h"

struct check {
	enum fault fault;
	/* Returns whether the node has the fault. It reads facts, keeps the proof, and sets the
	 * placeholders. */
	bool (*found)(struct ask *a);
	/* The finding is a risk that is often intended. It does not change the exit code. */
	bool hint;
	/* The check also runs with --pre, on a machine that has not joined a cluster yet. */
	bool pre;
	/* The check is about the configured overlay. During a backend change, pods still use the
	 * previous overlay. */
	bool overlay;
	/* Whether `loden doctor --fix` may run the fix. NULL = never. "" = always, because the fix
	 * harms no other program, and writes only files with "loden" in their names
	 * (diag/cmd/fix.h). Any other value is the word that the user must pass to --allow:
	 * "firewall", "bridge-netfilter" or "leftovers". */
	const char *fix;
};

struct check_group {
	const struct check *checks;
	size_t n;
};

/* All groups of checks, in the order in which a packet or a user meets their subjects. */
#define CHECK_GROUPS 15
extern const struct check_group *const doctor_groups[CHECK_GROUPS];

/* Each group is defined in a file of its own. */
extern const struct check_group doctor_kernel_checks, doctor_load_checks, doctor_links_checks,
	doctor_routing_checks, doctor_managers_checks, doctor_leftovers_checks,
	doctor_firewall_checks, doctor_disks_checks, doctor_cni_checks, doctor_pods_checks,
	doctor_cluster_checks, doctor_api_checks, doctor_service_checks, doctor_dns_checks,
	doctor_agent_checks;

#endif
