/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_NODE_FACTS_H
#define VIEW_NODE_FACTS_H
/* Records (view/node_records.h) as lines, for the two cases in which they pass between an agent and
 * the plugin. In a large cluster, an agent lists the Nodes:
 *
 *	node/a ready leased version 0.3.0 ip4 192.168.0.1 ip6 fd00::1
 *	node/b leased backend wireguard also vxlan drained changes
 *	condition/a False PROBLEM	NetworkUnavailable; without words, nothing is wrong
 *	os/w other			it does not run Linux
 *	addresses/a 192.168.0.1 10.244.0.0 10.244.0.1
 *
 * The kubectl plugins of 0.3.0 and 0.4.0 let an agent evaluate the cluster, and send it:
 *
 *	pod/a 0/1 CrashLoopBackOff
 *	os/w other
 *	said/a 1 PROBLEM		exit code of `loden status`; above 1: no answer, and why
 *	id/a pods-cut-off
 *	status/a JSON			since 0.4.0
 *	event/a 2026-12-26T08:00:00Z pods-cut-off PROBLEM
 */

#include "base/buffer.h"
#include "view/node_records.h"

void node_facts_write(const struct kube_node *n, struct buffer *out);

struct node_fact {
	const char *kind, *node;
	char *value;
};

/* Splits a line in place. Returns false if the line is not about a node. */
bool node_facts_split(char *line, struct node_fact *ret);
/* These two functions read a line from an agent's list of Nodes, or from an old plugin. They ignore
 * other lines. */
void node_facts_read_node(struct node_fact f, struct node_records *all);
void node_facts_read_old_plugin(struct node_fact f, struct node_records *all);

#endif
