/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_BPF_H
#define OS_KERNEL_BPF_H
/* Instructions of socket filters. `size` is BPF_W, BPF_H or BPF_B. BPF loads in network byte
 * order. */

#include <linux/filter.h>

#define LOAD(size, at)	    BPF_STMT(BPF_LD | (size) | BPF_ABS, (uint32_t)(at))
#define JUMP_EQ(k, yes, no) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (k), (yes), (no))
#define RETURN(k)	    BPF_STMT(BPF_RET | BPF_K, (k))

#endif
