/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_DOCTOR_H
#define DIAG_CMD_DOCTOR_H
/* `loden doctor`: collects facts about this node (diag/os/doctor), and prints what is wrong
 * (diag/core/doctor). */

#include "agent/options/opts.h"

int doctor_main(int argc, char *argv[]);
/* Prints the output of both --all and --facts, from one collection of facts. */
void doctor_bundle(const struct opts *o);

#endif
