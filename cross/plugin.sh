# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Builds and installs the kubectl plugin (docs/design/build.md). ./dev sources this file.
#
# A target is one of PLUGIN_PLATFORMS, which zig compiles; or "native", this Linux, for which gcc needs no download.
# The functions that install run on macOS, too.
# shellcheck disable=SC2034,SC2154 # ./dev reads PLUGIN_PLATFORMS, and sets $out

PLUGIN_PLATFORMS='linux-amd64 linux-arm64 darwin-amd64 darwin-arm64 windows-amd64'
PLUGIN_CACHE=build/plugin-cache

# zig's makers publish it on PyPI. The checksums are of the wheels for Linux on amd64 and arm64.
ZIG_VERSION=0.17.1
ZIG_SHA256='ea6cc5d87b033cf0aedfbc8f9549a908cae6c50ac31f1698188fa48a74524b54
	b7c5f02fccd40f89b999ee16a1f5ddced56e6182370f8affe494bcf8a28cf07e'
ZIG=$PLUGIN_CACHE/zig-$ZIG_VERSION/ziglang

# The upstream archives in the source packages of Debian 12 and 13.
JANSSON_VERSION=2.14
JANSSON_SHA256=c739578bf6b764aa0752db9a2fdadcfe921c78f1228c7ec0bb47fa804c55d17b
JANSSON=$PLUGIN_CACHE/jansson-$JANSSON_VERSION
LIBYAML_VERSION=0.2.5
LIBYAML_SHA256=fa240dbf262be053f3898006d502d514936c818e422afdcf33921c63bed9bf2e
LIBYAML=$PLUGIN_CACHE/libyaml-$LIBYAML_VERSION

# own_target: prints the target for the system that runs ./dev, or fails
own_target() {
	case $(uname -s)-$NATIVE in
	Linux-?*) echo native ;;
	Darwin-?*) echo "darwin-$NATIVE" ;;
	*) return 1 ;;
	esac
}

# --- downloads ------------------------------------------------------------------------------------

# shellcheck disable=SC2086 # a list
fetch_zig() {
	[ ! -e "$ZIG" ] || return 0
	new=$PLUGIN_CACHE/new
	rm -rf $new
	mkdir $new
	echo "ziglang==$ZIG_VERSION$(printf ' --hash=sha256:%s' $ZIG_SHA256)" >$new/requirements.txt
	run /usr/bin/python3 -m pip download --quiet --no-cache-dir --only-binary :all: --require-hashes \
		--requirement $new/requirements.txt --dest $new || die 'pip could not download the compiler zig'
	/usr/bin/python3 -m zipfile --extract $new/*.whl $new/zig
	chmod +x $new/zig/ziglang/zig
	mv $new/zig "${ZIG%/*}"
	rm -rf $new
}

# fetch_source PACKAGE VERSION SHA256: unpacks the upstream archive of a Debian source package into $folder
fetch_source() {
	new=$PLUGIN_CACHE/new sources=$PLUGIN_CACHE/sources.list
	archive=$new/$1_$2.orig.tar.gz folder=$new/source
	mirrors | awk '$2 !~ /-/ { print "deb-src [signed-by=" keyring "]", $0, "main" }' keyring="$KEYRING" >$sources
	private_apt $new "$(dpkg --print-architecture)"
	(cd $new && run apt-get -qq source --download-only "$1") || die "apt-get could not download the source of $1"
	echo "$3  $archive" | sha256sum --check --quiet || die "this Debian has another $1 than $2, which cross/plugin.sh names"
	mkdir $folder
	tar -x --no-same-owner --strip-components=1 -f "$archive" -C $folder
}

# fetch_jansson: also configures it. The plugin has one thread, and sets no locale.
fetch_jansson() (
	[ ! -e "$JANSSON" ] || return 0
	fetch_source jansson $JANSSON_VERSION $JANSSON_SHA256
	sed 's/@json_inline@/inline/; s/@json_have_long_long@/1/; s/@json_have_[a-z_]*@/0/' \
		"$folder/src/jansson_config.h.in" >"$folder/src/jansson_config.h"
	# These seed its hash tables from the system's random numbers.
	printf '#define %s 1\n' USE_URANDOM USE_WINDOWS_CRYPTOAPI HAVE_OPEN HAVE_READ HAVE_CLOSE HAVE_UNISTD_H \
		HAVE_FCNTL_H HAVE_STDINT_H >"$folder/src/jansson_private_config.h"
	mv "$folder" "$JANSSON"
	rm -rf $new
)

# fetch_libyaml: also configures it
fetch_libyaml() (
	[ ! -e "$LIBYAML" ] || return 0
	fetch_source libyaml $LIBYAML_VERSION $LIBYAML_SHA256
	echo $LIBYAML_VERSION | awk -F . '{
		printf "#define YAML_VERSION_STRING \"%s\"\n#define YAML_VERSION_MAJOR %d\n", $0, $1
		printf "#define YAML_VERSION_MINOR %d\n#define YAML_VERSION_PATCH %d\n", $2, $3
	}' >"$folder/src/config.h"
	mv "$folder" "$LIBYAML"
	rm -rf $new
)

# --- building -------------------------------------------------------------------------------------

# plugin_compiler TARGET: sets $cc, $cflags and $ldflags
plugin_compiler() {
	cflags="-isystem $JANSSON/src -isystem $LIBYAML/include -DYAML_DECLARE_STATIC" ldflags=''
	case ${1#*-} in amd64) family=x86_64 ;; *) family=aarch64 ;; esac
	case $1 in
	native) cc=gcc cflags=-fPIE ldflags='-static-pie -Wl,-z,relro,-z,now -ljansson -lyaml' ;;
	linux-*) cc="$ZIG/zig cc -target $family-linux-musl" cflags="$cflags -fPIE" ldflags='-static -pie' ;;
	darwin-*) cc="$ZIG/zig cc -target $family-macos.12.0" ;;
	windows-*) cc="$ZIG/zig cc -target $family-windows-gnu" ;;
	esac
	case $1 in darwin-* | windows-*) cflags="$cflags -idirafter cross/include -include cross/include/portable.h" ;; esac
}

# plugin_sources TARGET
plugin_sources() {
	case $1 in windows-*) other=posix ;; *) other=windows ;; esac
	find src/kubectl -name '*.c' ! -name "system_$other.c" | LC_ALL=C sort
	sed '/^#/d; s|^|src/|' cross/plugin-sources.txt
	[ "$1" = native ] || printf '%s\n' "$JANSSON"/src/*.c "$LIBYAML"/src/*.c | LC_ALL=C sort
}

# plugin_rules TARGET PROGRAM CPUS: prints a file for ninja. zig would define NDEBUG.
plugin_rules() {
	plugin_compiler "$1"
	version=$(sed -n "s/^\tversion: '\(.*\)',/\1/p" meson.build) objects=''
	cat <<-END
		builddir = ${2%/*}
		all = -Os -g0 -std=gnu2x -D_GNU_SOURCE -UNDEBUG -fno-strict-aliasing -fstack-protector-strong
		own = -Wall -Isrc -I${2%/*} -ffunction-sections -fdata-sections -DLODEN_VERSION='"$version"'
		rule compile
		  command = $cc \$all $cflags \$flags -MD -MF \$out.d -c \$in -o \$out
		  depfile = \$out.d
		rule link
		  command = $cc \$all -s -Wl,--gc-sections \$in $ldflags -o \$out
	END
	for source in $(plugin_sources "$1"); do
		object=${2%/*}/$(echo "${source#"$PLUGIN_CACHE"/}" | tr / -).o
		objects="$objects $object"
		echo "build $object: compile $source"
		case $source in
		src/kubectl/run/check.c) echo "  flags = \$own ${3:+-DLODEN_IMAGE_CPUS=\\\"$3\\\"}" ;;
		src/*) echo "  flags = \$own" ;;
		*) echo '  flags = -w -DHAVE_CONFIG_H' ;;
		esac
	done
	echo "build $2: link$objects"
}

# plugin_licences PLATFORM: prints those of the libraries in the program
plugin_licences() {
	case $1 in
	linux-*) set -- musl "$ZIG/lib/libc/musl/COPYRIGHT" ;;
	windows-*) set -- mingw-w64 "$ZIG/lib/libc/mingw/COPYING" ;;
	*) set -- ;;
	esac
	set -- "the runtime library of zig $ZIG_VERSION" "$ZIG/LICENSE" "$@"
	set -- "jansson $JANSSON_VERSION" "$JANSSON/LICENSE" "libyaml $LIBYAML_VERSION" "$LIBYAML/License" "$@"
	while [ $# -gt 0 ]; do
		printf -- '--- %s\n\n%s\n\n' "$1" "$(cat "$2")"
		shift 2
	done
}

# plugin_packages TARGET
plugin_packages() {
	if [ "$1" = native ]; then echo "$PKG_PLUGIN"; else echo "$PKG_PLUGIN_CROSS"; fi
}

# plugin_build TARGET FOLDER [CPUS]: puts the program into FOLDER. CPUS are the values of the label kubernetes.io/arch
# that `check` accepts. A caller may test the result, which turns `set -e` off.
plugin_build() (
	program=$PLUGIN_CACHE/$1/kubectl-loden
	case $1 in windows-*) program=$program.exe ;; esac
	mkdir -p "${program%/*}" "$2"
	exec 9>$PLUGIN_CACHE/lock
	flock 9
	if [ "$1" != native ]; then
		fetch_zig && fetch_jansson && fetch_libyaml && plugin_licences "$1" >"$2/copyright" || exit
		export ZIG_GLOBAL_CACHE_DIR="$PWD/$PLUGIN_CACHE/zig-cache" ZIG_LOCAL_CACHE_DIR="$PWD/$PLUGIN_CACHE/zig-cache"
	fi
	mkdir -p "${program%/*}/view" && src/view/vocabulary.sh "${program%/*}/view/vocabulary.h" || exit
	plugin_rules "$1" "$program" "${3:-}" >"${program%/*}/build.ninja"
	quiet=--quiet
	[ ! -t 1 ] || quiet=''
	run ninja $quiet -f "${program%/*}/build.ninja" && install "$program" "$2"
)

# --- installing -----------------------------------------------------------------------------------

# plugin_directory: prints a directory of the PATH for the user's own programs; if possible, one that needs no sudo
plugin_directory() {
	for directory in "${HOME:-}/.local/bin" "${HOME:-}/bin" /opt/homebrew/bin; do
		case :$PATH: in *":$directory:"* | *":$directory/:"*) ;; *) continue ;; esac
		[ ! -w "$directory" ] || { echo "$directory" && return; }
	done
	echo /usr/local/bin
}

# plugin_link FOLDER: lets the link deploy/kubectl-loden lead to the program in this folder of $out, if it was built
plugin_link() {
	[ ! -e "$out/$1/kubectl-loden" ] || ln -sf "$1/kubectl-loden" "$out/kubectl-loden-latest"
}

# plugin_install PROGRAM: with its completion
plugin_install() {
	directory=${LODEN_BIN:-$(plugin_directory)} sudo=''
	install "$1" "$out/plugin"
	plugin_link plugin
	mkdir -p "$directory" 2>/dev/null && [ -w "$directory" ] || sudo=sudo
	[ -d "$directory" ] || run $sudo mkdir -p "$directory" || :
	run $sudo install "$1" deploy/kubectl_complete-loden "$directory/" ||
		die "cannot install into $directory. Name another directory of your PATH: LODEN_BIN=DIRECTORY ./dev plugin"
	case $(command -v kubectl-loden) in
	'') echo "Add $directory to your PATH. Then run: kubectl loden status" ;;
	"${directory%/}/kubectl-loden" | "${directory%/}//kubectl-loden" | "$PWD/deploy/kubectl-loden")
		echo 'Now run: kubectl loden status'
		;;
	*) die "it is installed, but kubectl finds $(command -v kubectl-loden) first. Delete that file" ;;
	esac
}
