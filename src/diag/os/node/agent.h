/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_AGENT_H
#define DIAG_OS_NODE_AGENT_H
/* Asks the agent on this node for facts (agent/control/control.h), for about a second. */

#include "model/firewall/fw.h"
#include "model/health/facts.h"
#include "model/health/round.h"
#include "model/link.h"

/* Which agent is meant. A command sets it before it collects facts. */
extern struct agent_place {
	const char *run_dir, *state_dir, *subnet_file;
	char bridge[LINK_NAME_SIZE];	  /* as its flags say */
	bool is_another;		  /* the agent in run_dir is not the one that is meant */
	bool pre;			  /* it is yet to be installed */
	char table[FW_NAME_SIZE];	  /* of its firewall */
	char probe_name[ROUND_NAME_SIZE]; /* "" = no outside name may be queried */
} agent_place;

/* `request`: "facts", "facts network" or "facts ADDRESS", with "\n". Adds the facts. -errno: no
 * agent answers. */
#define AGENT_OLDER 1 /* it does not know the question */
int agent_ask(const char *request, struct text *facts);

/* Its process; 0 = it does not run, or cannot be seen from here. */
int agent_pid(void);

#endif
