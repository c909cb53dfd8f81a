# SPDX-License-Identifier: Apache-2.0
# The same instructions serve all architectures. Debian keeps asm/types.h in a folder for the processor.
# With -mcpu=v3 clang puts half registers on the stack, which Linux 6.12 refuses without CAP_PERFMON.
bpf_args = [
	'-target', 'bpfel', '-mcpu=v2', '-O2', '-std=gnu2x', '-ffreestanding', '-fno-strict-aliasing',
	'-Wall', '-Wextra', '-Wshadow', '-Wno-missing-field-initializers', get_option('werror') ? '-Werror' : [],
	'-I', src_root / 'src', '-idirafter', '/usr/include/' + build_machine.cpu_family() + '-linux-gnu',
]

bpf_missing = []
foreach name : ['clang', 'objcopy', 'readelf']
	if not find_program(name, native: true, required: false).found()
		bpf_missing += name
	endif
endforeach
if 'clang' not in bpf_missing
	clang = find_program('clang', native: true)
	if run_command(clang, bpf_args, '-c', '-x', 'c', '/dev/null', '-o', '/dev/null', check: false).returncode() != 0
		bpf_missing += 'a clang with the BPF target'
	endif
endif
bpf_needs = 'needs ' + ' and '.join(bpf_missing)
fast_path = get_option('fast_path').require(bpf_missing.length() == 0, error_message: 'the fast path ' + bpf_needs)

bpf_object = []
if fast_path.allowed()
	fast_path_state = 'yes'
	bpf_object = custom_target(
		input: 'fast.c',
		output: 'fast.o',
		depfile: 'fast.d',
		command: [clang, bpf_args, '-MD', '-MF', '@DEPFILE@', '-c', '@INPUT@', '-o', '@OUTPUT@'],
	)
else
	fast_path_state = get_option('fast_path').disabled() ? 'no' : 'no: it ' + bpf_needs
endif
bpf_code = custom_target(
	output: 'code.h',
	command: [files('embed.sh'), bpf_object],
	capture: true,
)
