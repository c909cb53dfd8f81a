/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_HOST_PORT_CHECK_H
#define AGENT_KUBE_HOST_PORT_CHECK_H
/* Evaluates the node's NAT rules for the host ports of its pods (core/outcome/host_ports.h). That
 * happens in a child, because kube-proxy may have many rules. Without host ports nothing runs. */

#include "agent/source.h"

/* A file in the state directory. It has a line with the id of each port that has had a rule. */
#define HOST_PORT_CHECK_NAME "hostports-seen"

struct host_port_check;

/* Loads which ports had rules under the last agent. Borrows what `conf` points to. */
struct host_port_check *host_port_check_new(const struct source_conf *conf);
void host_port_check_free(struct host_port_check *c);
/* Schedules a check soon. Call it when a pod with host ports has changed, or when the list of Pods
 * has become current. */
void host_port_check_hurry(struct host_port_check *c);

#endif
