/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_COMMANDS_H
#define CLI_COMMANDS_H
/* The commands that start or query the agent. cli/main.c lists them. Each function gets the command
 * line from its command on (argv[0] is the command), and returns the exit code. Exit code 2 means
 * that a flag is invalid, or that no agent answers. */

int commands_agent(int argc, char *argv[]);
int commands_status(int argc, char *argv[]);
int commands_rotate_key(int argc, char *argv[]);
int commands_alive(int argc, char *argv[]);

/* Sends a request to the agent, prints the agent's response, and returns the exit code. `command`
 * is used in error messages. */
int commands_relay(const char *command, const char *request, const char *run_dir);

#endif
