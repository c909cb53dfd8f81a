/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_WHY_H
#define DIAG_CMD_WHY_H
/* `loden why A [B]`: explains why A cannot reach B. It follows a packet from A to B through this
 * node's tables (diag/core/why/why.h). */

int why_main(int argc, char *argv[]);

#endif
