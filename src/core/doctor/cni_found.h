/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_DOCTOR_CNI_FOUND_H
#define CORE_DOCTOR_CNI_FOUND_H
/* The tests of the checks in core/doctor/cni.c: one for each, under its id. */

#include "core/doctor/ask.h"

typedef bool cni_found_fn(struct ask *a);

cni_found_fn cni_found_disk_full, cni_found_inodes_used_up, cni_found_disk_read_only,
	cni_found_folder_read_only;
cni_found_fn cni_found_runtime_down, cni_found_without_cri, cni_found_cgroup_drivers_differ;
cni_found_fn cni_found_conf_elsewhere, cni_found_conf_missing, cni_found_conf_invalid,
	cni_found_other_first, cni_found_other_named;
cni_found_fn cni_found_plugins_elsewhere, cni_found_plugin_missing, cni_found_plugin_damaged,
	cni_found_plugin_foreign, cni_found_plugin_not_executable, cni_found_plugin_noexec,
	cni_found_portmap_lacks_tools;

/* In cni_pods.c: */
cni_found_fn cni_found_subnet_missing, cni_found_bridge_of_other_subnet,
	cni_found_subnet_on_two_bridges, cni_found_addresses_leaked, cni_found_addresses_used_up;

#endif
