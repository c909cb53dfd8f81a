/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_REACH_EARLIER_LOSS_H
#define AGENT_REACH_EARLIER_LOSS_H
/* Keeps a restart of the agent from hiding an outage. A new agent needs several rounds of probes to
 * prove a loss again. So an empty file in the run directory exists while packets to other nodes get
 * lost. An agent that finds the file reports a fault until its own probes have a result. */

#include "model/health/status.h"

#define EARLIER_LOSS_NAME "packets-lost"

struct earlier_loss {
	const char *run_dir; /* borrowed */
	/* The previous agent saw a loss, which this agent has neither confirmed nor refuted. */
	bool inherited;
	bool marked; /* the file EARLIER_LOSS_NAME exists */
};

struct earlier_loss earlier_loss_load(const char *run_dir);
/* Adds a condition while the earlier loss is neither confirmed nor refuted, and keeps the file up
 * to date. */
void earlier_loss_update(struct earlier_loss *e, struct status *s);

#endif
