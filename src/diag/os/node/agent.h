/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_AGENT_H
#define DIAG_OS_NODE_AGENT_H
/* Queries the agent on this node for facts (agent/control/control.h). A query waits for about a
 * second. */

#include "model/firewall/fw.h"
#include "model/health/facts.h"
#include "model/health/round.h"
#include "model/link.h"

/* Identifies the agent to query. A command fills agent_place before collecting facts. */
extern struct agent_place {
	const char *run_dir, *state_dir, *subnet_file;
	char bridge[LINK_NAME_SIZE]; /* the pod bridge, according to the agent's flags */
	bool is_another;	     /* the agent in run_dir has another --instance */
	bool pre;		     /* the agent is not installed yet */
	char table[FW_NAME_SIZE];    /* the name of the agent's nftables table */
	/* The external DNS name from the agent's --probe-name; "" = no external name may be
	 * queried. */
	char probe_name[ROUND_NAME_SIZE];
} agent_place;

/* Sends a request to the agent, and adds the response to `facts`. Returns -errno if no agent
 * answers. `request` is "facts", "facts network" or "facts ADDRESS", followed by "\n". */
#define AGENT_OLDER 1 /* the agent does not support the request */
int agent_ask(const char *request, struct text *facts);

/* Returns the agent's PID; 0 = the agent does not run, or is not visible from here. */
int agent_pid(void);

#endif
