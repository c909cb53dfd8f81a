# SPDX-License-Identifier: Apache-2.0
# The same instructions serve amd64 and arm64. Debian keeps asm/types.h in a folder for the processor.
# With -mcpu=v3 clang puts half registers on the stack, which Linux 6.12 refuses without CAP_PERFMON.
bpf_object = custom_target(
	input: 'fast.c',
	output: 'fast.o',
	depfile: 'fast.d',
	command: [
		find_program('clang', native: true), '-target', 'bpfel', '-mcpu=v2', '-O2', '-std=gnu17',
		'-ffreestanding', '-fno-strict-aliasing',
		'-Wall', '-Wextra', '-Wshadow', '-Wno-missing-field-initializers', '-Werror',
		'-I', src_root / 'src', '-idirafter', '/usr/include/' + build_machine.cpu_family() + '-linux-gnu',
		'-MD', '-MF', '@DEPFILE@', '-c', '@INPUT@', '-o', '@OUTPUT@',
	],
)
bpf_code = custom_target(
	input: bpf_object,
	output: 'code.h',
	command: [files('embed.sh'), '@INPUT@'],
	capture: true,
)
