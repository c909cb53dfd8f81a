/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_SYSCTLS_H
#define CORE_WANT_SYSCTLS_H
/* The sysctls that the host needs to forward pods' packets. */

#include "core/want/input.h"

/* Makes the host an IPv6 router. The kernel then ignores router advertisements, except on links
 * with accept_ra = 2: see sysctl_guards(). */
#define SYSCTLS_FORWARDING6 "net/ipv6/conf/all/forwarding"

/* Appends the sysctls to `ret`, unsorted. */
void sysctls_want(const struct want_input *in, struct arena *a, struct netstate *ret);

#endif
