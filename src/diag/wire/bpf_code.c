/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/bpf_code.h"

#include <linux/pkt_cls.h>

#define EXIT (BPF_JMP | BPF_EXIT)

static bool sets_passing_verdict(const struct bpf_insn *insn, enum bpf_code_hook hook)
{
	const bool is_move = insn->code == (BPF_ALU64 | BPF_MOV | BPF_K) ||
			     insn->code == (BPF_ALU | BPF_MOV | BPF_K);

	if (!is_move || insn->dst_reg != BPF_REG_0)
		return false;
	if (hook == BPF_CODE_XDP)
		return insn->imm == XDP_PASS;
	return insn->imm == TC_ACT_OK || insn->imm == TC_ACT_UNSPEC || insn->imm == TC_ACT_PIPE;
}

/* Returns whether instruction `i` can bypass the assignment of a passing verdict: by a tail call,
 * or by a jump to an exit or out of the program. */
static bool skips_verdict(const struct bpf_insn *code, size_t n, size_t i)
{
	const struct bpf_insn *insn = &code[i];
	const bool is_long = insn->code == (BPF_JMP32 | BPF_JA);
	const int64_t target = (int64_t)i + 1 + (is_long ? insn->imm : insn->off);

	if (BPF_CLASS(insn->code) != BPF_JMP && BPF_CLASS(insn->code) != BPF_JMP32)
		return false;
	if (BPF_OP(insn->code) == BPF_CALL)
		return insn->src_reg == 0 && insn->imm == BPF_FUNC_tail_call;
	return target < 0 || target >= (int64_t)n || code[target].code == EXIT;
}

bool bpf_code_passes_all(const struct bpf_insn *code, size_t n, enum bpf_code_hook hook)
{
	for (size_t i = 0; i < n; i++) {
		if (code[i].code != EXIT && skips_verdict(code, n, i))
			return false;
		if (code[i].code == EXIT && (i == 0 || !sets_passing_verdict(&code[i - 1], hook)))
			return false;
	}
	return n > 0;
}
