/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CLI_EXPLAIN_H
#define AGENT_CLI_EXPLAIN_H
/* `loden explain`: says what a line of a log means (core/explain/explain.h). */

int explain_main(int argc, char *argv[]);

#endif
