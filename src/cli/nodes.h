/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_NODES_H
#define CLI_NODES_H
/* `loden nodes`: prints the connectivity that the agent has measured. With --all, this process
 * probes all nodes once, at a low rate (core/reach/survey.h). */

int nodes_main(int argc, char *argv[]);

#endif
