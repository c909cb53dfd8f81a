/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_FLOW_HISTORY_H
#define CLI_FLOW_HISTORY_H
/* `loden flows` with flags that select the flow history. Two flags are for the kubectl plugin:
 *
 *	--export	prints this node's history, with --since only its recent part
 *	--merge		for the plugin of 0.4.0: reads all nodes' histories (cli/flow_input.h)
 */

#include <stdbool.h>

bool flow_history_is_asked(int argc, char *argv[]);
int flow_history_main(int argc, char *argv[]);

#endif
