/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_ETCD_KEYS_H
#define WIRE_ETCD_KEYS_H
/* The keys in etcd that flannel uses, below --etcd-prefix (docs/design/flannel.md). */

#include "base/err.h"

#define ETCD_PREFIX_MAX	   300
#define ETCD_KEYS_KEY_SIZE (ETCD_PREFIX_MAX + 16)

struct etcd_keys {
	char config[ETCD_KEYS_KEY_SIZE]; /* "<prefix>/config" */
	char leases[ETCD_KEYS_KEY_SIZE]; /* "<prefix>/subnets/", the start of each lease key */
	char end[ETCD_KEYS_KEY_SIZE];	 /* the first possible key after all leases */
};

/* Builds the keys, and normalizes the prefix as flannel does: //a//b/ becomes /a/b. Returns 0, or
 * -EINVAL with the flag named in `err`. */
int etcd_keys_make(const char *prefix, struct etcd_keys *ret, struct err *err);

#endif
