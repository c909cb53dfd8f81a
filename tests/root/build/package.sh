#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The packages: two builds give the same bytes, the files lie where they belong, and the program runs.
# timeout: 600
# seldom: it makes packages
set -eu

fail() {
	echo "$*"
	exit 1
}

export SOURCE_DATE_EPOCH=1000000000
DESTDIR=$TMPDIR/tree meson install -C "$BUILD" --no-rebuild --quiet
for i in 1 2; do
	deploy/package.sh 1.2.3 amd64 "$TMPDIR/tree" "$TMPDIR/$i" >"$TMPDIR/log" 2>&1 || fail "$(cat "$TMPDIR/log")"
done
diff -r "$TMPDIR/1" "$TMPDIR/2" || fail 'built twice, and different: does a date or an order reach it?'

cd "$TMPDIR/1"
dpkg-deb -x loden_1.2.3_amd64.deb "$TMPDIR/deb"
(cd "$TMPDIR/deb" && find . -type f | sort) >"$TMPDIR/files"
rpm -qplv loden-1.2.3-1.x86_64.rpm | sed -n 's/^-.* /./p' | sort | diff "$TMPDIR/files" - ||
	fail 'deb and rpm have different files'
find "$TMPDIR/tree/usr/local" -type f -printf './usr/%P\n' | sed '/man/s/$/.gz/' | sort | diff "$TMPDIR/files" - ||
	fail 'meson install and the packages have different files'
# What lies there is live at once, and may belong to another package.
! grep -E '^\./(etc|opt|usr/local|var)/' "$TMPDIR/files" || fail 'a package must not own these'
[ "$(chroot "$TMPDIR/deb" /usr/bin/loden version)" = "$("$BUILD/loden" version)" ] || fail 'loden does not run'
starts=$(sed -n 's/^ExecStart=\([^ ]*\).*/\1/p' "$TMPDIR/deb/usr/lib/systemd/system/loden.service")
[ -x "$TMPDIR/deb$starts" ] || fail "the unit starts $starts, which is not there"

# The settings may get a password. Others cannot read them: not after an upgrade, and not where cp installs them.
want_mode() {
	[ "$(stat -c %a "$2/etc/loden/loden.conf")" = "$1" ] || fail "$3: loden.conf does not have the mode $1"
}
# Runs the package's script with all its paths below $TMPDIR/deb. There is no systemd there.
installed() {
	dpkg-deb -I loden_1.2.3_amd64.deb postinst | sed -E 's,([ "])/(usr/|etc/|run/|[$]file),\1./\2,g' |
		(cd "$TMPDIR/deb" && sh)
}
installed
want_mode 600 "$TMPDIR/deb" installed
chmod 644 "$TMPDIR/deb/etc/loden/loden.conf"
installed
want_mode 640 "$TMPDIR/deb" upgraded
tar -xzf loden-1.2.3-linux-amd64.tar.gz -C "$TMPDIR"
cp -rn "$TMPDIR/loden-1.2.3-linux-amd64/share/loden/etc" "$TMPDIR"
want_mode 600 "$TMPDIR" 'from the archive'

# Each library whose code is in the program has its version in the SBOM, and its licence beside it.
doc=$TMPDIR/deb/usr/share/doc/loden
nm "$BUILD/loden.debug" "$BUILD/loden-cni.debug" >"$TMPDIR/symbols"
for library in glibc:_IO_file_jumps openssl:SSL_new libevent:event_add nghttp2:nghttp2_version c-ares:ares_version \
	pcre2:pcre2_match_8 libyaml:yaml_parser_parse jansson:json_delete musl:__init_libc zlib:inflate \
	libzstd:ZSTD_decompress; do
	grep -q " ${library#*:}\$" "$TMPDIR/symbols" || continue
	jq -e --arg name "${library%:*}" '.packages[] | select(.name == $name).versionInfo | test("^[0-9]")' \
		"$doc/sbom.spdx.json" >/dev/null || fail "the SBOM lacks ${library%:*}"
	grep -q "^--- ${library%:*} " "$doc/copyright" || fail "the licences lack ${library%:*}"
done
rpm -qp --qf '%{LICENSE}' loden-1.2.3-1.x86_64.rpm | grep -q LGPL || fail 'the rpm does not name the licence of glibc'

cd "$OLDPWD"
mkdir "$TMPDIR/more"
cp "$BUILD"/*.map "$TMPDIR/more"
echo '/usr/lib/libnew.a(new.o)' >>"$TMPDIR/more/loden.map"
deploy/linked.sh licences 1.2.3 "$TMPDIR/more" / amd64 >"$TMPDIR/tree/usr/local/share/doc/loden/copyright"
! deploy/package.sh 1.2.3 amd64 "$TMPDIR/tree" "$TMPDIR/3" 2>"$TMPDIR/log" ||
	fail 'a library without a licence is packed'
grep -q libnew "$TMPDIR/log" || fail "a library without a licence is not named: $(cat "$TMPDIR/log")"

# A GCC that is not Debian's has no package to take the version from.
cp "$BUILD"/*.map "$TMPDIR/more"
echo '/opt/other/lib/gcc/x86_64-linux-gnu/99.1.0/libgcc.a(one.o)' >>"$TMPDIR/more/loden.map"
deploy/linked.sh licences 1.2.3 "$TMPDIR/more" / amd64 >"$TMPDIR/licences"
sed -n '/^--- gcc 99.1.0, GPL-3.0-or-later WITH GCC-exception-3.1, in loden$/,/^--- /p' "$TMPDIR/licences" |
	grep -q 'GCC RUNTIME LIBRARY EXCEPTION' || fail 'the licences lack the version or the text for another GCC'

# A cluster and a package get the same CNI configuration. Only a new cluster gets builtinPlugins: a package
# upgrade replaces its file, and must not switch the plugins of a node.
python3 -c '
import json, sys, yaml
config = next(d for d in yaml.safe_load_all(open("deploy/kube-loden.yml")) if d["kind"] == "ConfigMap")
conflist = json.loads(config["data"]["cni-conf.json"])
del conflist["plugins"][0]["builtinPlugins"]
sys.exit(conflist != json.load(open("deploy/cni-conf.json")))
' || fail 'deploy/cni-conf.json differs from the one in deploy/kube-loden.yml'
