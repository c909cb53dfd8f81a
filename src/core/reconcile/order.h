/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_RECONCILE_ORDER_H
#define CORE_RECONCILE_ORDER_H
/* The order of ops within a plan: no op needs a later one, and no packet is lost between two.
 *
 *	1. ORDER_IN_THE_WAY	foreign objects in wanted slots are deleted
 *	2. ORDER_RECREATE	links that cannot be changed in place are recreated
 *	3. ORDER_MAKE		objects are added or changed, kind by kind in the order of enum
 *				object_kind: first a peer's neighbour, then its FDB entry and route
 *	   ORDER_OPTIONAL	optional chains come before the other chains, so that the other
 *				chains of a table are adjacent, and can change in one transaction
 *	4. ORDER_REMOVE		what is not wanted is deleted, kinds in reverse: first routes, then
 *				the entries that they need, then links
 *
 * Within a stage wanted objects are sorted by key. Others are in the order of the dump.
 */

#include "model/plan.h"

enum order_what {
	ORDER_IN_THE_WAY, /* OP_DEL of another object with the key of a wanted object */
	ORDER_RECREATE,	  /* OP_RECREATE */
	ORDER_MAKE,	  /* OP_ADD, OP_SET */
	ORDER_OPTIONAL,	  /* OP_ADD, OP_SET of an optional chain */
	ORDER_REMOVE,	  /* OP_DEL of what is not wanted */
};

struct order_stage {
	enum order_what what;
	enum object_kind kind;
};

#define ORDER_STAGES (OBJECT__COUNT + 1 + OBJECT__COUNT + 1 + OBJECT__COUNT)

/* Returns the i-th stage. `i` must be less than ORDER_STAGES. */
struct order_stage order_stage(size_t i);

#endif
