/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_COLLECT_H
#define DIAG_OS_DOCTOR_COLLECT_H
/* The collectors of the facts that `loden doctor` judges. */

#include "diag/os/node/collect.h"
#include "diag/os/node/link_list.h"

/* Runs all collectors for up to `ms`, and returns the facts gathered by then, allocated in `a`. */
const char *collect_all(unsigned ms, struct arena *a);

/* The collectors, which the files of this directory define. */
collect_fn collect_kernel, collect_links, collect_cni, collect_cluster, collect_api,
	collect_service, collect_host_ports, collect_dns, collect_pod_dns, collect_other_networks,
	collect_bpf_programs, collect_k3s;

/* Parts of collect_kernel(). collect_processes() writes each program that runs here as
 * "process/NAME". The kernel truncates names to 15 characters. */
collect_fn collect_sysctl_files, collect_load, collect_kernel_log, collect_processes;

/* Parts of collect_links(). collect_routing() collects addresses and routes. collect_udp_port()
 * finds the program or interface that uses the overlay's UDP port. */
void collect_routing(struct text *facts, const struct links *l, struct nlsock *s);
void collect_udp_port(struct text *facts, const struct links *l);

#endif
