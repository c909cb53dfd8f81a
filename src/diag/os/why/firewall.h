/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_WHY_FIREWALL_H
#define DIAG_OS_WHY_FIREWALL_H
/* Evaluates what this node's firewall does with the packets of `loden why`. See
 * diag/os/node/firewall.h. */

#include "model/firewall/fw_verdict.h"
#include "model/health/facts.h"

#define FIREWALL_MS 600 /* rules that are not read within this time are unknown */

/* Adds a list for each of the `n` packets. */
void firewall_read(const struct fw_question *questions, size_t n, struct text *facts);

#endif
