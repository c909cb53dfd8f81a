/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_NODES_H
#define CLI_NODES_H
/* `loden nodes`: what the agent has measured. With --all, this process measures the ways to all
 * nodes once (core/reach/survey.h), gently. */

int nodes_main(int argc, char *argv[]);

#endif
