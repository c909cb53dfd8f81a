/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_ETCD_LEASE_H
#define WIRE_ETCD_LEASE_H
/* Leases in etcd: the text of keys and values, exactly as flannel writes it
 * (docs/design/flannel.md).
 *
 *	<prefix>/subnets/10.5.52.0-24                        one lease
 *	<prefix>/subnets/10.12.13.0-24&fd00:12:13::-56       with an IPv6 part
 *	{"PublicIP":"192.168.64.3","PublicIPv6":null,"BackendType":"vxlan",
 *	 "BackendData":{"VNI":1,"VtepMAC":"c6:…"}}           a value, which has no line break
 *
 * flannel drops all peers when it meets a key or value that it cannot parse, so Loden writes only
 * what flannel itself would write. A lease from another program can be malformed. It is refused
 * with a message that shows it, escaped; other leases are not affected. Two checks are stricter
 * than flannel's: the whole key must match, not only its end, and host bits must be zero.
 */

#include "base/text.h"
#include "model/lease.h"
#include "wire/pb.h"

/* Bytes for a lease key with both subnets and a terminator, but without the prefix. */
#define ETCD_LEASE_KEY_SIZE   100
#define ETCD_LEASE_VALUE_SIZE 640 /* bytes of the longest value that Loden writes, with its NUL */

/* Formats the key without "<prefix>/subnets/": "10.5.52.0-24". */
void etcd_lease_key_format(const struct lease *l, struct text *ret);
/* Parses a key into the subnets of `ret`, and changes nothing else. Returns 0 or -EINVAL. */
int etcd_lease_key_parse(struct pb_bytes key, struct lease *ret, struct err *err);

/* Formats the value of this node's lease. */
void etcd_lease_value_format(const struct claim *c, struct text *ret);
/* Decodes a lease's JSON value, and sets everything in `ret` except the subnets. JSON follows Go's
 * rules: names match in any case, unknown names are ignored, null leaves a field unset. A backend
 * that this build does not have becomes BACKEND_NONE. Returns 0 or -EINVAL. */
int etcd_lease_value_decode(struct pb_bytes value, struct lease *ret, struct err *err);

/* Decodes a lease from its etcd key and value. An error message quotes both. `ret_offer` may be
 * NULL. */
int etcd_lease_decode(struct pb_bytes key, struct pb_bytes value, struct lease *ret,
		      struct offer *ret_offer, struct err *err);

#endif
