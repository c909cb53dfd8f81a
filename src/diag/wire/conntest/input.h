/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_CONNTEST_INPUT_H
#define DIAG_WIRE_CONNTEST_INPUT_H
/* Reads what `kubectl loden test` has collected so far. Unknown lines are ignored.
 *
 *	namespace NAME
 *	owner UID				of the Job that owns the other objects
 *	image NAME
 *	secret NAME
 *	target HOST:PORT
 *	no-policy
 *	node NAME STATUS ROLES agent		as kubectl lists it; "agent": its agent pod runs
 *	status agent/NODE JSON			of `loden status`
 *	objects - JSON				a List of Pods, Services, NetworkPolicies and Events
 *	result KEY RESULT DESTINATION DETAIL	of a check
 *	why KEY JSON
 *	error KEY TEXT				the key "objects" stands for all missing objects
 */

#include "base/arena.h"
#include "base/err.h"
#include "diag/model/conntest.h"

/* Returns 0, or -EINVAL if a value is invalid. Values that go into manifests are validated, so they
 * need no escaping. */
int conntest_input_read(const char *text, struct arena *a, struct conntest_input *ret,
			struct err *err);

#endif
