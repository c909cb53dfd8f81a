/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_EXPLAIN_H
#define DIAG_CMD_EXPLAIN_H
/* `loden explain`: says what a line of a log means (diag/core/explain/explain.h). */

int explain_main(int argc, char *argv[]);

#endif
