/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_FAST_DETACH_H
#define OS_FAST_DETACH_H
/* Detaches many eBPF programs without waiting for the kernel. */

#include <stddef.h>

/* Closes the descriptors of attached programs, and lets a kernel thread detach them. Each detach
 * takes 10 ms or more. Before Linux 6.9, or after a failure, this call waits for them. */
void detach_in_background(const int *fds, size_t n);

#endif
