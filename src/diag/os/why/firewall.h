/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_WHY_FIREWALL_H
#define DIAG_OS_WHY_FIREWALL_H
/* Evaluates what this node's firewall does with the packets of `loden why`. See
 * diag/os/node/firewall.h. */

#include "model/firewall/fw_verdict.h"
#include "model/health/facts.h"

#define FIREWALL_MS 600 /* the time limit for reading the rules; later results are unknown */

/* Evaluates the firewall rules for the packet of each question, and adds a fact list for each. */
void firewall_read(const struct fw_question *questions, size_t n, struct text *facts);

#endif
