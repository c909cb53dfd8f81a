# SPDX-License-Identifier: Apache-2.0
# One static library per layer (src/layers.txt says who may include whom), two static programs on
# top, tests beside. `./dev build` and `./dev check` are the front door to this file.
project(
	'loden', 'c',
	version: '0.4.0',
	license: 'Apache-2.0',
	meson_version: '>=1.0.1',
	default_options: [
		'c_std=gnu17',
		'warning_level=2',
		'werror=true',
		'buildtype=debugoptimized',
		'b_pie=false',       # programs are static-pie, which meson 1.0 does not know
		'b_staticpic=false', # -fPIE below is enough, and smaller than -fPIC
		'b_lundef=false',    # clang's sanitizers leave their own symbols open
	],
)

cc = meson.get_compiler('c')
fs = import('fs')
sanitized = get_option('b_sanitize') != 'none'
instrumented = sanitized or get_option('b_coverage')

# The same bytes whatever folder this is built in: no path may reach the object files.
src_root = meson.project_source_root()
up_to_src = run_command(
	'realpath', '--relative-to', meson.project_build_root(), src_root,
	check: true,
).stdout().strip()

add_project_arguments(
	'-D_GNU_SOURCE',
	'-DLODEN_VERSION="@0@"'.format(meson.project_version()),
	'-fPIE',
	'-ffunction-sections',
	'-fdata-sections',
	'-fno-common',
	'-fno-strict-aliasing',
	'-fstack-protector-strong',
	'-ffile-prefix-map=' + src_root + '/=',
	'-ffile-prefix-map=' + up_to_src + '/=',
	'-fstack-clash-protection',
	'-Wformat=2',
	'-Wimplicit-fallthrough',
	'-Wmissing-prototypes',
	'-Wold-style-definition',
	'-Wpointer-arith',
	'-Wshadow',
	'-Wstrict-prototypes',
	'-Wundef',
	'-Wvla',
	'-Wwrite-strings',
	'-Wno-missing-field-initializers',
	language: 'c',
)
if cc.get_id() == 'gcc'
	add_project_arguments(
		'-Wcast-align=strict',
		'-Wduplicated-branches',
		'-Wduplicated-cond',
		'-Wlogical-op',
		language: 'c',
	)
else
	# clang: a static_assert without a message is fine.
	add_project_arguments('-Wno-c2x-extensions', language: 'c')
endif
if sanitized
	add_project_arguments('-fno-sanitize-recover=all', '-fno-omit-frame-pointer', language: 'c')
endif
if not instrumented
	# FORTIFY's wrappers would hide reads from sanitizers, and need an optimizer.
	add_project_arguments('-U_FORTIFY_SOURCE', '-D_FORTIFY_SOURCE=2', language: 'c')
endif
if get_option('fuzzer')
	add_project_arguments('-fsanitize=fuzzer-no-link', language: 'c')
endif

include = include_directories('src')

jansson = dependency('jansson', static: true)
libcares = dependency('libcares', static: true)
libevent = dependency('libevent_core', static: true)
libevent_openssl = dependency('libevent_openssl', static: true)
libyaml = dependency('yaml-0.1', static: true)
nghttp2 = dependency('libnghttp2', static: true)
openssl = [dependency('libssl', static: true), dependency('libcrypto', static: true)]
pcre2 = dependency('libpcre2-8', static: true)

# In src/layers.txt's order; each src/<layer>/meson.build fills <layer>_sources.
layers = {
	'base': {'link': [], 'deps': []},
	'model': {'link': ['base'], 'deps': []},
	'backend': {'link': ['model', 'base'], 'deps': []},
	'core': {'link': ['backend', 'model', 'base'], 'deps': []},
	'wire': {'link': ['backend', 'model', 'base'], 'deps': [jansson, libyaml]},
	'os': {'link': ['wire', 'backend', 'model', 'base'], 'deps': [libcares, libevent_openssl, libevent, nghttp2, openssl]},
	'agent': {'link': ['core', 'wire', 'os', 'backend', 'model', 'base'], 'deps': [pcre2]},
	'cni': {'link': ['core', 'wire', 'os', 'backend', 'model', 'base'], 'deps': []},
	'diag/model': {'link': ['model'], 'deps': []},
	'diag/core': {'link': ['diag/model', 'core'], 'deps': []},
	'diag/wire': {'link': ['diag/model', 'wire'], 'deps': []},
	'diag/os': {'link': ['diag/wire', 'os'], 'deps': []},
	'diag/cmd': {'link': ['diag/core', 'diag/os', 'agent'], 'deps': []},
	'cli': {'link': ['diag/cmd'], 'deps': []},
}
pure_layers = ['base', 'model', 'backend', 'core', 'wire', 'diag/model', 'diag/core', 'diag/wire']

subdir('src/bpf')

lib = {} # layer -> dependency to declare: its own library and all below
all_archives = []
pure_archives = []
foreach layer, needs : layers
	subdir('src' / layer)
	below = needs['deps']
	foreach other : needs['link']
		below += lib[other]
	endforeach
	sources = get_variable(layer.underscorify() + '_sources')
	if sources.length() > 0
		archive = static_library(
			layer.underscorify(), sources,
			include_directories: include,
			dependencies: below,
		)
		lib += {layer: declare_dependency(
			link_with: archive, include_directories: include, dependencies: below,
		)}
		all_archives += archive
		if layer in pure_layers
			pure_archives += archive
		endif
	else
		lib += {layer: declare_dependency(include_directories: include, dependencies: below)}
	endif
endforeach

# The two programs: static-pie, stripped, RELRO. The unstripped twins (*.debug) are what gdb and
# perf want. Sanitizers cannot be linked statically, so there the programs are ordinary.
program_link_args = [
	'-Wl,-z,relro,-z,now',
	'-Wl,-z,noexecstack',
	'-Wl,--gc-sections',
	'-Wl,--build-id=none', # it would hash the debug information, and so the folder's name
]
if not instrumented
	program_link_args += ['-static-pie']
endif

# loden-cni is executed for every pod. Before main(), glibc asks the processor some 70 times what it
# is (cpuid), and a hypervisor has to answer each time; musl does not ask. Where Debian's musl-dev is
# there, the plugins are linked with it; without it, and under sanitizers, with the system's libc
# (docs/design/build.md).
cpu = host_machine.cpu_family()
sys_root = meson.get_external_property('sys_root', '')
musl_dir = sys_root / 'usr/lib' / cpu + '-linux-musl'
if sys_root == ''
	musl_dir = '/usr/lib' / cpu + '-linux-musl'
endif
musl_include = musl_dir / '../../include' / cpu + '-linux-musl'
with_musl = not instrumented and fs.exists(musl_dir / 'rcrt1.o')

executables = []
# OpenSSL's 22,000 relocations in 7 kB instead of 0.5 MB; musl's start code cannot read them so.
loden_sources = ['src/cli/main.c']
loden_link_args = program_link_args + ['-Wl,-Map=loden.map']
loden_link_args += '-Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc' # cli/main.c
cni_link_args = program_link_args + ['-Wl,-Map=loden-cni.map']
if not instrumented
	loden_sources += 'src/static/no_resolver.c'
	loden_link_args += [
		'-Wl,-z,pack-relative-relocs',
		'-Wl,-T,' + meson.project_source_root() / 'src/static/cold.ld',
	]
	# The kernel maps large folios of the page cache whole, up to 2 MiB where addresses and file fall
	# together: all text, 4 MB, of which a third is used. So they are kept 64 kB apart.
	if cpu == 'x86_64'
		loden_link_args += ['-Wl,--section-start=.init=0x13000']
	endif
endif
executables += executable(
	'loden.debug', loden_sources,
	include_directories: include,
	dependencies: lib['cli'],
	link_args: loden_link_args,
	link_depends: files('src/static/cold.ld'),
)
if with_musl
	rtlib = cc.get_id() == 'clang' ? ['--rtlib=libgcc'] : []
	libgcc = run_command(cc.cmd_array(), rtlib, '-print-libgcc-file-name', check: true).stdout().strip()
	executables += executable(
		'loden-cni.debug', 'src/cni/main.c', 'src/static/musl_chk.c', 'src/static/musl_malloc.c', cni_sources, cni_musl_sources,
		include_directories: include,
		dependencies: [jansson, declare_dependency(link_args: [musl_dir / 'libc.a', libgcc])],
		c_args: ['-isystem', musl_include, '-include', src_root / 'src/static/musl_fortify.h'],
		link_args: cni_link_args + [
			'-nostdlib', musl_dir / 'rcrt1.o', musl_dir / 'crti.o', musl_dir / 'crtn.o',
		],
	)
else
	executables += executable(
		'loden-cni.debug', 'src/cni/main.c',
		dependencies: lib['cni'],
		link_args: cni_link_args,
	)
endif
message('loden-cni is linked with', with_musl ? 'musl' : 'the system\'s libc')

strip = find_program('strip')
programs = []
foreach unstripped : executables
	programs += custom_target(
		fs.stem(unstripped.full_path()),
		input: unstripped,
		output: fs.stem(unstripped.full_path()),
		command: [strip, '-o', '@OUTPUT@', '@INPUT@'],
		build_by_default: true,
		install: true,
		install_dir: get_option('bindir'),
	)
endforeach

# What else `meson install` puts in place. Nothing below /etc or /opt: what lies there is live at once, and a
# second install must not replace the settings. So those to begin with are in share/loden/etc.
prefix = get_option('prefix')
doc_dir = get_option('datadir') / 'doc/loden'
settings_dir = get_option('datadir') / 'loden/etc'
install_man('docs/man/loden.8', 'docs/man/loden-cni.8', 'docs/man/net-conf.json.5')
install_data('LICENSE', install_dir: doc_dir)
foreach what, file : {'licences': 'copyright', 'sbom': 'sbom.spdx.json'}
	custom_target(
		output: file,
		command: [files('deploy/linked.sh'), what, meson.project_version(), '@OUTDIR@', sys_root + '/'],
		depends: programs,
		capture: true,
		install: not instrumented,
		install_dir: doc_dir,
	)
endforeach
install_data('deploy/completion/loden.bash', rename: 'loden',
	install_dir: get_option('datadir') / 'bash-completion/completions')
install_data('deploy/completion/loden.zsh', rename: '_loden',
	install_dir: get_option('datadir') / 'zsh/site-functions')
install_data('deploy/cni-conf.json', install_dir: settings_dir / 'kube-flannel')
# What most clusters want, and what keeps the plugins as new as the agent.
configure_file(
	input: 'deploy/loden.conf.example',
	output: 'loden.conf',
	command: ['sed', 's/^#\\(FLANNELD_IP_MASQ\\|FLANNELD_INSTALL_CNI\\)=.*/\\1=true/', '@INPUT@'],
	capture: true,
	install: true,
	install_dir: settings_dir / 'loden',
	install_mode: 'rw-------', # it may get a password, and cp keeps the mode
)
configure_file(
	input: 'deploy/loden.service',
	output: 'loden.service',
	command: ['sed', 's|/usr/local/bin|' + prefix / get_option('bindir') + '|', '@INPUT@'],
	capture: true,
	install: true,
	install_dir: prefix / 'lib/systemd/system',
)

# loden-cni is one program under many names: a link for each plugin of the table.
plugins = []
foreach line : fs.read('src/wire/cni/plugins.h').split('\n')
	if line.strip().startswith('PLUGIN(')
		plugins += line.split('"')[1]
	endif
endforeach
run_command(
	'sh', '-ec',
	'cd "$1"; shift; mkdir -p cni; for plugin; do ln -sfn ../loden-cni "cni/$plugin"; done', 'sh',
	meson.project_build_root(), plugins,
	check: true,
)

# What a cross build makes cannot run here. `./dev machine` runs these.
if meson.is_cross_build()
	subdir('tests/assume')
	subdir('tests/netns')
	subdir('tests/fast')
else
	subdir('tests')
endif
