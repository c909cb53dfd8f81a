/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_WANT_H
#define CORE_WANT_WANT_H
/* Builds the wanted state: the objects that every node needs, and those of the backend. */

#include "core/want/input.h"

/* Builds the whole wanted state in `ret`. Its arrays are sorted, and allocated in `a`. */
void want_build(const struct want_input *in, struct arena *a, struct netstate *ret);
/* Like want_build(), but builds only the objects that depend on peers, and the backend's links and
 * addresses. */
void want_build_peers(const struct want_input *in, struct arena *a, struct netstate *ret);
/* Like want_build(), but builds only the objects of policies. */
void want_build_policies(struct netpol *np, struct arena *a, struct netstate *ret);

#endif
