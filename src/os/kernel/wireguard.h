/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_WIREGUARD_H
#define OS_KERNEL_WIREGUARD_H
/* Reads a WireGuard link. The kernel announces no changes of its keys and peers.
 *
 * A request that writes peers is not atomic. The kernel stops at the first peer that it refuses,
 * and does not report which peer that was. So each peer of a failed request is sent again by
 * itself. */

#include "base/err.h"
#include "wire/nl/wg.h"

/* Calls r->fn for each WireGuard peer, and sets r->link, which includes the private key. Needs
 * CAP_NET_ADMIN. Returns -ENODEV if there is no WireGuard interface of this name. If peers change
 * during the call, some are passed twice. */
int wireguard_read(const char *link, struct nl_wg_reader *r, struct err *err);

#endif
