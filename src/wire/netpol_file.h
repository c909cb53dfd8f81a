/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NETPOL_FILE_H
#define WIRE_NETPOL_FILE_H
/* The saved policies, namespaces and pods, as one protobuf message:
 *
 *	1	the version, 1
 *	2	an item; repeated
 *	3	the kinds whose items are complete; always last, so only a truncated file lacks it
 *	4	a ClusterNetworkPolicy or a Node; repeated. Release 0.3.0 skips this field, but
 *		would refuse the whole file for such an item in field 2
 *
 * An item has: 1 id, 2 kind, 3 namespace, 4 name, 5 labels, 6 named ports, 7 addresses (32 bytes),
 * 8 creation time, 9 whether it routes, 10 a policy's spec as the API server has sent it.
 */

#include "model/netpol/netpol.h"
#include "wire/pb.h"

#define LIMIT_NETPOL_FILE_BYTES (256u << 20)

/* These three functions encode the parts of the file, in this order. The results are allocated from
 * `a`. */
struct pb_bytes netpol_file_head(struct arena *a);
struct pb_bytes netpol_file_item(const struct netpol_item *item, struct arena *a);
struct pb_bytes netpol_file_tail(unsigned kinds, struct arena *a);

typedef void netpol_file_fn(void *arg, const struct netpol_item *item);

/* Calls `fn` for each item, and returns the bit mask of the kinds whose items are complete. If the
 * file is invalid, returns 0 without calling `fn`. */
unsigned netpol_file_read(struct pb_bytes file, netpol_file_fn *fn, void *arg);

#endif
