/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_IPAM_UNRESERVED_H
#define CNI_IPAM_UNRESERVED_H
/* Finds addresses that running pods have without a reservation. Deleting the reservations is common
 * advice for a full range.
 *
 * A reservation tells the name of its pod's veth (core/cni/plan.h). The kernel is asked only about
 * the other veths, such as those of the reference plugins or of Docker. A cache beside the
 * reservations lets later ADDs skip a veth while its address is reserved, or if it belongs to
 * another network. So a normal ADD pays for no more than a list of names. */

#include "cni/call.h"
#include "os/reserve.h"

/* Adds such addresses within `set` to view->taken. It ignores errors, so they stop no pod. */
void unreserved_add(const struct call *c, const struct reserve *store, const struct ipam_set *set,
		    size_t set_index, struct reserve_view *view);

#endif
