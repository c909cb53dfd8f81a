/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_WHERE_H
#define DIAG_CMD_WHERE_H
/* Finds the node that has a pod or an address. */

#include "agent/options/opts.h"
#include "diag/core/why/outcome.h"
#include "model/kube.h"

/* Returns a hop that names the client's node and the command to run next. `loden why` prints this
 * hop if the client, `ip`, is on another node. `words` are the `n` names or addresses that the user
 * gave. */
struct hop where_is_client(const struct opts *o, const struct ip *ip, char *const words[], int n,
			   struct arena *a);
/* Returns the source address that local pods see for a client on another node. */
struct ip where_source(const struct opts *o, const struct ip *ip);

/* For `kubectl loden why A B`. A name without a namespace is in `space`. Returns the exit code.
 * Both may be deploy/NAME, and A may be svc/NAME. Remarks for the user go to standard error. The
 * first printed word is A's node. It is "+" for an external client that may enter at any node, and
 * "-" for any other A that no Node has. A and B follow, in a form that means the same in any
 * namespace. Each further line is a path that ends on another node, with that node's address:
 *
 *	node-1 pod/shop/client svc/shop/cart:80
 *	node-2 192.168.0.2 10.244.1.5 10.244.2.7:8080 */
int where_tell(const struct opts *o, const char *space, char *const words[2]);

#endif
