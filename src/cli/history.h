/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_HISTORY_H
#define CLI_HISTORY_H

/* loden history: reads what the agent has kept (agent/state/recorder.h), also when no agent
 * runs. */
int history_main(int argc, char *argv[]);

#endif
