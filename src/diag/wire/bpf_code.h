/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_BPF_CODE_H
#define DIAG_WIRE_BPF_CODE_H
/* Reads the instructions of a loaded eBPF program. */

#include <linux/bpf.h>

#include "base/base.h"

enum bpf_code_hook {
	BPF_CODE_TC, /* tc filters and tcx */
	BPF_CODE_XDP,
};

/* Returns whether the program provably lets every packet pass, as a simple monitor does. That
 * requires that the program has no tail call, and sets a passing verdict directly before each
 * exit. */
bool bpf_code_passes_all(const struct bpf_insn *code, size_t n, enum bpf_code_hook hook);

#endif
