# SPDX-License-Identifier: Apache-2.0
# One static library per layer (src/layers.txt says who may include whom), two programs on top, tests
# beside. The default options are for packagers (docs/building.md). `./dev` sets others, for static programs.
project(
	'loden', 'c',
	version: '0.8.0',
	license: 'Apache-2.0',
	meson_version: '>=1.0.1',
	default_options: [
		'c_std=gnu2x',       # C23, by the name that meson 1.0 and Debian's cross compilers know
		'warning_level=2',
		'buildtype=debugoptimized',
		'b_pie=false',       # meson 1.0 does not know static-pie, so this file passes the flags
		'b_staticpic=false', # -fPIE below is enough, and smaller than -fPIC
		'b_lundef=false',    # clang's sanitizers leave their own symbols open
	],
)

cc = meson.get_compiler('c')
fs = import('fs')
sanitized = get_option('sanitized') or get_option('b_sanitize') != 'none'
instrumented = sanitized or get_option('b_coverage')
# Sanitizers cannot be linked statically.
static_programs = get_option('static') and not instrumented

if host_machine.system() != 'linux' or cc.get_define('__GLIBC__', prefix: '#include <limits.h>') == ''
	error('Loden needs Linux and glibc. On other systems, ./dev image builds it in a container.')
endif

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
endif
if sanitized
	add_project_arguments('-fno-sanitize-recover=all', '-fno-omit-frame-pointer', language: 'c')
endif
if not instrumented and not ' '.join(get_option('c_args')).contains('_FORTIFY_SOURCE')
	# FORTIFY's wrappers would hide reads from sanitizers, and need an optimizer. CFLAGS may set another level.
	add_project_arguments('-U_FORTIFY_SOURCE', '-D_FORTIFY_SOURCE=2', language: 'c')
endif
if get_option('fuzzer')
	add_project_arguments('-fsanitize=fuzzer-no-link', language: 'c')
endif

include = include_directories('src')
cpu = host_machine.cpu_family()

# gcc 12 passes -static-pie on to the linker only for amd64 and arm64. glibc has no start code for it on 32-bit ARM.
static_pie = ['-static-pie']
if cpu not in ['x86_64', 'aarch64']
	static_pie += '-Wl,-static,-pie,--no-dynamic-linker,-z,text'
endif
static_glibc = cpu == 'arm' ? ['-static'] : static_pie

# Everything that is missing is named in one message, before anything is compiled.
missing = []
found = {}
foreach name, library : {
	'jansson': {'version': '>=2.13', 'debian': 'libjansson-dev', 'fedora': 'jansson-devel'},
	'libcares': {'debian': 'libc-ares-dev', 'fedora': 'c-ares-devel'},
	'libevent_core': {'version': '>=2.1', 'debian': 'libevent-dev', 'fedora': 'libevent-devel'},
	'libevent_openssl': {'version': '>=2.1', 'debian': 'libevent-dev', 'fedora': 'libevent-devel'},
	'yaml-0.1': {'debian': 'libyaml-dev', 'fedora': 'libyaml-devel'},
	'libnghttp2': {'debian': 'libnghttp2-dev', 'fedora': 'libnghttp2-devel'},
	'libssl': {'version': '>=3.0', 'debian': 'libssl-dev', 'fedora': 'openssl-devel'},
	'libcrypto': {'version': '>=3.0', 'debian': 'libssl-dev', 'fedora': 'openssl-devel'},
	'libpcre2-8': {'debian': 'libpcre2-dev', 'fedora': 'pcre2-devel'},
}
	version = library.get('version', [])
	dep = dependency(name, version: version, static: get_option('static'), method: 'pkg-config', required: false)
	found += {name: dep}
	if not dep.found()
		wanted = ' '.join([name, version])
		missing += '@0@ (Debian: @1@, Fedora: @2@)'.format(wanted, library['debian'], library['fedora'])
	elif static_programs
		# Without an archive, meson only warns, and takes the shared library.
		if not cc.links('int main(void) { return 0; }', dependencies: dep, args: ['-fPIE', static_glibc])
			missing += 'static archives of @0@ and of the libraries that it needs, for -Dstatic=true'.format(name)
		endif
	endif
endforeach
foreach name : ['awk', 'sed'] + (get_option('static') ? ['jq', 'strip'] : [])
	if not find_program(name, required: false).found()
		missing += 'the program ' + name
	endif
endforeach
if missing.length() > 0
	error('\n  '.join(['Install what is missing, and run meson setup again (docs/building.md):', missing]))
endif

jansson = found['jansson']
libcares = found['libcares']
libevent = found['libevent_core']
libevent_openssl = found['libevent_openssl']
libyaml = found['yaml-0.1']
nghttp2 = found['libnghttp2']
openssl = [found['libssl'], found['libcrypto']]
pcre2 = found['libpcre2-8']

instrumentation = []
runtime_sources = []
counted_layers = []
if get_option('sanitized')
	subdir('tests/support/sanitized')
endif

# In src/layers.txt's order; each src/<layer>/meson.build fills <layer>_sources.
layers = {
	'base': {'link': [], 'deps': [instrumentation]},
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
	'view': {'link': ['diag/model', 'core', 'wire'], 'deps': []},
	'kubectl': {'link': ['view', 'diag/core', 'diag/wire'], 'deps': []},
	'diag/os': {'link': ['diag/wire', 'os'], 'deps': []},
	'diag/cmd': {'link': ['diag/core', 'diag/os', 'agent'], 'deps': []},
	'cli': {'link': ['diag/cmd', 'view'], 'deps': []},
}
pure_layers = ['base', 'model', 'backend', 'core', 'wire', 'diag/model', 'diag/core', 'diag/wire', 'view']
# These layers mostly wait for the kernel, so static programs compile them for size: their code is a large part of an
# agent's memory (docs/design/build.md).
compact_layers = static_programs ? ['os', 'agent'] : []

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
	layer_args = layer in counted_layers ? counter_args : []
	layer_args += layer in compact_layers ? ['-Os'] : []
	if sources.length() > 0
		archive = static_library(
			layer.underscorify(), sources,
			include_directories: include,
			dependencies: below,
			c_args: layer_args,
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

# The two programs have RELRO, and are position-independent where their libc allows it. With -Dstatic=true they are
# also stripped, and gdb and perf take the unstripped *.debug. Otherwise they keep their symbols, which a
# distribution's tools split off.
program_link_args = [
	'-Wl,-z,relro,-z,now',
	'-Wl,-z,noexecstack',
	'-Wl,--gc-sections',
]
if get_option('static')
	program_link_args += '-Wl,--build-id=none' # it would hash the debug information, and so the folder's name
endif
glibc_link_args = []
if not instrumented
	glibc_link_args = static_programs ? static_glibc : ['-pie']
endif
suffix = get_option('static') ? '.debug' : ''

# loden-cni is executed for every pod. Before main(), glibc asks the processor some 70 times what it
# is (cpuid), and a hypervisor has to answer each time; musl does not ask. Where Debian's musl-dev is
# there, static plugins are linked with it; all others with the system's libc
# (docs/design/build.md).
sys_root = meson.get_external_property('sys_root', '')
musl_triplet = cpu == 'arm' ? 'arm-linux-musleabihf' : cpu + '-linux-musl'
musl_dir = sys_root + '/usr/lib' / musl_triplet
musl_include = musl_dir / '../../include' / musl_triplet
with_musl = static_programs and fs.exists(musl_dir / 'rcrt1.o')

executables = []
loden_sources = ['src/cli/main.c']
loden_link_args = program_link_args + glibc_link_args + ['-Wl,-Map=loden.map']
wrap_allocations = '-Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc' # cli/main.c
loden_link_args += wrap_allocations
cni_link_args = program_link_args + ['-Wl,-Map=loden-cni.map']
if static_programs
	loden_sources += 'src/static/no_resolver.c'
	loden_link_args += '-Wl,-T,' + meson.project_source_root() / 'src/static/cold.ld'
	# OpenSSL's 22,000 relocations in 7 kB instead of 0.5 MB; musl's start code cannot read them so.
	if cpu in ['x86_64', 'aarch64']
		loden_link_args += '-Wl,-z,pack-relative-relocs'
	endif
	# The kernel maps large folios of the page cache whole, up to 2 MiB where addresses and file fall
	# together: all text, 4 MB, of which a third is used. So they are kept 64 kB apart.
	if cpu == 'x86_64'
		loden_link_args += ['-Wl,--section-start=.init=0x13000']
	endif
endif
executables += executable(
	'loden' + suffix, loden_sources,
	include_directories: include,
	dependencies: lib['cli'],
	link_args: loden_link_args,
	link_depends: files('src/static/cold.ld'),
	install: not get_option('static'),
)
if with_musl
	rtlib = cc.get_id() == 'clang' ? ['--rtlib=libgcc'] : []
	libgcc = run_command(cc.cmd_array(), rtlib, '-print-libgcc-file-name', check: true).stdout().strip()
	if cpu == 'arm'
		# libjansson.a calls glibc's functions for an off_t and a time_t of 64 bits. musl has no other ones.
		cni_link_args += '-Wl,--defsym=open64=open,--defsym=fopen64=fopen'
		cni_link_args += '-Wl,--defsym=__gettimeofday64=__gettimeofday_time64'
	endif
	executables += executable(
		'loden-cni.debug', 'src/cni/main.c', 'src/static/musl_chk.c', 'src/static/musl_malloc.c', cni_sources, cni_musl_sources,
		include_directories: include,
		dependencies: [jansson, declare_dependency(link_args: [musl_dir / 'libc.a', libgcc])],
		c_args: ['-isystem', musl_include, '-include', src_root / 'src/static/musl_fortify.h'],
		link_args: cni_link_args + static_pie + [
			'-nostdlib', musl_dir / 'rcrt1.o', musl_dir / 'crti.o', musl_dir / 'crtn.o',
		],
	)
else
	executables += executable(
		'loden-cni' + suffix, 'src/cni/main.c',
		dependencies: lib['cni'],
		link_args: cni_link_args + glibc_link_args,
		install: not get_option('static'),
	)
endif

# The kubectl plugin for this machine. It is no part of an image or a package. cross/plugin.sh builds it for users.
plugin_program = executable(
	'kubectl-loden', 'src/kubectl/main.c',
	dependencies: lib['kubectl'],
	link_args: program_link_args + glibc_link_args,
)
# deploy/kubectl-loden is a link to this link. `./dev image` and `./dev plugin` point it at their own program.
custom_target(
	'kubectl-loden-latest',
	input: plugin_program,
	output: 'kubectl-loden-latest',
	command: ['ln', '-sf', '@PLAINNAME@', '@OUTPUT@'],
	build_by_default: true,
)

doc_dir = get_option('datadir') / 'doc/loden'
if get_option('static')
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
	# Static programs contain their libraries, so they come with those licences and an SBOM.
	foreach what, file : {'licences': 'copyright', 'sbom': 'sbom.spdx.json'}
		custom_target(
			output: file,
			command: [files('deploy/linked.sh'), what, meson.project_version(), '@OUTDIR@', sys_root + '/', cpu],
			depends: programs,
			capture: true,
			install: not instrumented,
			install_dir: doc_dir,
		)
	endforeach
endif

# What else `meson install` puts in place. Nothing below /etc or /opt: what lies there is live at once, and a
# second install must not replace the settings. So those to begin with are in share/loden/etc.
prefix = get_option('prefix')
settings_dir = get_option('datadir') / 'loden/etc'
install_man('docs/man/loden.8', 'docs/man/loden-cni.8', 'docs/man/net-conf.json.5')
install_data('LICENSE', install_dir: doc_dir)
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

if meson.is_cross_build()
	tests_state = 'no: this is a cross build'
	if not get_option('tests').disabled()
		# `./dev machine` runs these.
		subdir('tests/root/assume')
		subdir('tests/support/netns')
		subdir('tests/root/fast')
		if meson.get_external_property('emulated_tests', false)
			tests_state = 'yes: in an emulator'
			foreach suite : ['support/sim', 'quick/unit', 'quick/trace', 'quick/fuzz']
				subdir('tests' / suite)
			endforeach
		endif
	endif
elif dependency('cmocka', required: get_option('tests')).found()
	tests_state = 'yes'
	subdir('tests')
else
	tests_state = get_option('tests').disabled() ? 'no' : 'no: they need cmocka'
endif
# Scripts find the programs of a suite by its name alone: tests/netns is a link to tests/support/netns.
run_command(
	'sh', '-c',
	'''cd "$1/tests" || exit 0
	for suite in quick/* root/* long/* support/*; do
		[ ! -d "$suite" ] || { rm -rf "${suite#*/}" && ln -s "$suite" .; }
	done''', 'sh',
	meson.project_build_root(),
	check: true,
)

summary({
	'libraries': get_option('static') ? 'static' : 'shared',
	'libc of loden-cni': with_musl ? 'musl' : 'glibc',
	'fast path': fast_path_state,
	'tests': tests_state,
})
