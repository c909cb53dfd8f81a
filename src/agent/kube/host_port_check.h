/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_HOST_PORT_CHECK_H
#define AGENT_KUBE_HOST_PORT_CHECK_H
/* Evaluates the node's NAT rules for the host ports of its pods (core/outcome/host_ports.h). A
 * child process does the work, because kube-proxy may have many rules. Without host ports nothing
 * runs. */

#include "agent/source.h"

/* A file in the state directory. It lists the id of each host port that has had a NAT rule, one on
 * each line. */
#define HOST_PORT_CHECK_NAME "hostports-seen"

struct host_port_check;

/* Creates the check, and loads which host ports had NAT rules under the previous agent. Borrows
 * what `conf` points to. */
struct host_port_check *host_port_check_new(const struct source_conf *conf);
void host_port_check_free(struct host_port_check *c);
/* Schedules a check soon. Call it when a pod with host ports has changed, or when the list of Pods
 * has become current. */
void host_port_check_hurry(struct host_port_check *c);

#endif
