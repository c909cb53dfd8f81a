/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_BPF_CODE_H
#define DIAG_WIRE_BPF_CODE_H
/* Reads the instructions of a loaded eBPF program. */

#include <linux/bpf.h>

#include "base/base.h"

enum bpf_code_hook {
	BPF_CODE_TC, /* also tcx */
	BPF_CODE_XDP,
};

/* Returns whether the program provably passes each packet on, as a simple monitor does: it has no
 * tail call, and each exit directly follows the assignment of a passing verdict. */
bool bpf_code_passes_all(const struct bpf_insn *code, size_t n, enum bpf_code_hook hook);

#endif
