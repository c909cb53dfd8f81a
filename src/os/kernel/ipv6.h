/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_IPV6_H
#define OS_KERNEL_IPV6_H
/* Explains why an interface has no IPv6. IPv6 can be off on that interface, on all interfaces, or
 * in the kernel. */

#include "base/text.h"

/* Appends the setting that turns IPv6 off on `link`, and how to turn it on. Appends nothing if IPv6
 * is on. `proc_sys` is "/proc/sys". */
void ipv6_explain_off(const char *proc_sys, const char *link, struct text *t);

#endif
