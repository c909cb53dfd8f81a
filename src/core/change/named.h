/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHANGE_NAMED_H
#define CORE_CHANGE_NAMED_H
/* Collects the first few of many nodes, for a message. A zeroed struct named is an empty list. */

#include "model/lease.h"

#define NAMED_MAX 3 /* the most nodes that one message names */

struct named {
	size_t n;
	const struct peer *first[NAMED_MAX];
};

void named_add(struct named *all, const struct peer *p);
/* Writes a list such as "192.168.0.2, 192.168.0.3, 192.168.0.4 and 7 more", with the addresses of
 * the leading family of `net`. */
void named_format(const struct netconf *net, const struct named *all, struct text *t);

#endif
