#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Says which libraries are in the programs. Each build runs it, and `meson install` installs what it prints.
#
#	deploy/linked.sh licences|sbom VERSION BUILD LIBRARIES ARCH
#
# BUILD has the programs and the linker's maps; LIBRARIES is the root directory that they were linked from.
# Versions and licence texts come from Debian's packages. What is not known is NOASSERTION, as in SPDX: the build
# goes on, but deploy/package.sh makes no package of it.
# Refuses CRLF line ends, with which this variable gets a carriage return.
crlf=''
[ -z "$crlf" ] || { echo "$0 has CRLF line ends. Convert them to LF, as dos2unix does." >&2 && exit 2; } # no CR here
set -eu
what=$1 version=$2 build=$3 libraries=$4
export LC_ALL=C
dev=$(dirname "$0")/../dev
# meson also builds for architectures that are not in the table.
cpu=$("$dev" arch "$5" name 2>/dev/null) || cpu=$5
debian=$("$dev" arch "$5" debian 2>/dev/null) || debian=$5

# gcc_package ARCHIVE: Debian's package, or gcc=VERSION for a GCC that is not Debian's. Debian names the archive's
# directory after the major version, and GCC itself after the full version.
gcc_package() {
	gcc_version=$(basename "${1%/*}")
	case $gcc_version in
	*.*) echo "gcc=$gcc_version" ;;
	*) echo "libgcc-$gcc_version-dev" ;;
	esac
}

# package_of ARCHIVE: Debian's package, and its licence
package_of() {
	case $1 in
	*-musl/libc.a) echo musl-dev MIT ;;
	*/libc.a | */libm.a | */libm-*.a) echo libc6-dev LGPL-2.1-or-later ;;
	*/libgcc.a | */libgcc_eh.a | */libatomic.a)
		echo "$(gcc_package "$1")" GPL-3.0-or-later WITH GCC-exception-3.1
		;;
	*/libssl.a | */libcrypto.a) echo libssl-dev Apache-2.0 ;;
	*/libevent*.a) echo libevent-dev BSD-3-Clause ;;
	*/libnghttp2.a) echo libnghttp2-dev MIT ;;
	*/libcares*.a) echo libc-ares-dev MIT ;;
	*/libpcre2-8.a) echo libpcre2-dev BSD-3-Clause ;;
	*/libyaml.a) echo libyaml-dev MIT ;;
	*/libjansson.a) echo libjansson-dev MIT ;;
	*/libz.a) echo zlib1g-dev Zlib ;;
	*/libzstd.a) echo libzstd-dev BSD-3-Clause ;;
	*) echo "${1##*/}" NOASSERTION ;;
	esac
}

# packages_in PROGRAM: those that the linker took something from. Loden's own archives have relative paths.
packages_in() {
	sed -n 's/^\(\/[^(]*\.a\)(.*/\1/p' "$build/$1.map" | sort -u | while read -r archive; do
		package_of "$archive"
	done | sort -u
}

# linked: a line for each library, with tabs: name, version, licence, programs, file with the licence's text
linked() {
	in_agent=$(packages_in loden) in_plugins=$(packages_in loden-cni)
	printf '%s\n' "$in_agent" "$in_plugins" | sort -u | while read -r package licence; do
		programs=''
		case $in_agent in *"$package "*) programs=loden ;; esac
		case $in_plugins in *"$package "*) programs="${programs:+$programs and }loden-cni" ;; esac
		dir=$libraries/usr/share/doc/$package
		[ -e "$dir/copyright" ] || dir=/usr/share/doc/$package-$debian-cross # cross compilers bring their own libc
		source=$(zcat "$dir/changelog.Debian.gz" "$dir/changelog.gz" 2>/dev/null |
			sed -n '1s/^\([^ ]*\) (\([^)]*\)).*/\1\t\2/p')
		# Every GCC's runtime library has the same licence, so Debian's text applies.
		case $package in gcc=*) source="gcc	${package#*=}" dir=/usr/share/doc/libgcc-s1 ;; esac
		printf '%s\t%s\t%s\t%s\n' "${source:-$package	NOASSERTION}" "$licence" "$programs" "$dir/copyright"
	done
}

# text_of FILE
text_of() {
	cat "$1" 2>/dev/null || echo 'The system on which Loden was built does not have this text.'
}

licences() {
	cat <<-END
		Loden $version has the Apache License 2.0, which is at the end of this file.

		The programs are linked statically, so they contain parts of the libraries below. One of them,
		glibc, has the LGPL: you may change it and link loden again. In Loden's sources, ./dev build does
		that with the libc of your system. Debian has the sources of this glibc: apt-get source glibc
	END
	linked | while IFS='	' read -r library its_version licence programs text; do
		printf '\n--- %s %s, %s, in %s\n\n' "$library" "$its_version" "$licence" "$programs"
		text_of "$text"
	done
	printf '\n--- GNU Lesser General Public License 2.1\n\n'
	text_of /usr/share/common-licenses/LGPL-2.1
	printf '\n--- Apache License 2.0\n\n'
	cat "$(dirname "$0")/../LICENSE"
}

sbom() {
	created=${SOURCE_DATE_EPOCH:-$(git -C "$(dirname "$0")" log -1 --format=%ct 2>/dev/null || echo 0)}
	linked | jq -Rn --arg version "$version" --arg cpu "$cpu" --arg sum "$(sha256sum <"$build/loden" | cut -c 1-32)" \
		--argjson created "$created" '
		def id: "SPDXRef-" + gsub("[^A-Za-z0-9.-]"; "-");
		def package: {SPDXID: (.[0] | id), name: .[0], versionInfo: .[1],
			downloadLocation: "NOASSERTION", filesAnalyzed: false, licenseConcluded: .[2],
			licenseDeclared: .[2], copyrightText: "NOASSERTION"};
		[inputs / "\t"] as $linked
		| {spdxVersion: "SPDX-2.3", dataLicense: "CC0-1.0", SPDXID: "SPDXRef-DOCUMENT",
			name: "loden-\($version)-\($cpu)",
			documentNamespace: "https://spdx.org/spdxdocs/loden-\($version)-\($cpu)-\($sum)",
			creationInfo: {created: ($created | todate), creators: ["Tool: linked.sh"]},
			packages: [["loden", $version, "Apache-2.0"], $linked[] | package],
			relationships: [{spdxElementId: "SPDXRef-DOCUMENT", relationshipType: "DESCRIBES",
				relatedSpdxElement: "SPDXRef-loden"},
				($linked[] | {spdxElementId: "SPDXRef-loden", relationshipType: "STATIC_LINK",
					relatedSpdxElement: (.[0] | id)})]}'
}

case $what in
licences) licences ;;
sbom) sbom ;;
*) exit 2 ;;
esac
