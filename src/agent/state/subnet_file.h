/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_STATE_SUBNET_FILE_H
#define AGENT_STATE_SUBNET_FILE_H
/* Removes the subnet file (subnet.env) of an earlier run if it is wrong, before core writes a new
 * one.
 *
 * The CNI plugin takes pods' addresses from this file at any time. While the lease source does not
 * answer, the file stays valid, because the node keeps its subnet. As soon as the file is known to
 * belong to another network, or to another subnet than the node's, it is removed. A pod that starts
 * then fails, and the runtime tries again; otherwise the pod would get an address that no other
 * node reaches. */

#include "agent/options/opts.h"
#include "model/lease.h"

/* Removes the file if it names the subnet of `was`; `why` is for the log. */
void subnet_file_withdraw(const struct opts *o, const struct lease *was, const char *why);
/* Removes the file if it names another subnet than `own`. */
void subnet_file_check(const struct opts *o, const struct lease *own);

#endif
