/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_HISTORY_H
#define CLI_HISTORY_H

/* `loden history`: prints the events that the agent has recorded (agent/state/recorder.h). It needs
 * no running agent. */
int history_main(int argc, char *argv[]);

#endif
