#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The kubectl plugin builds for all five platforms, and its archives are reproducible. The programs for Linux and
# Windows pass the scenarios of tests/quick/kubectl, in QEMU and wine where they must. Those for macOS cannot run here.
# timeout: 3600
# seldom: it downloads a compiler, and builds the plugin five times
. "$(dirname "$0")/lib.sh"

[ "$(uname -m)" = x86_64 ] || skip 'wine needs amd64'
for program in wine qemu-aarch64-static; do command -v $program >/dev/null || skip "no $program"; done
version=$(sed -n "s/^\tversion: '\(.*\)',/\1/p" meson.build)

echo '--- the programs'
while read -r platform kind; do
	exits 0 env LODEN_OUTPUT="$TMPDIR" ./dev plugin "$platform"
	never_says warning:
	exits 0 file -b "$TMPDIR/plugin/$platform"/kubectl-loden*
	echo "$said" | grep -E "$kind" || fail "$platform: wanted $kind, was $said"
done <<'END'
linux-amd64 x86-64.*static-pie linked
linux-arm64 aarch64.*static-pie linked
darwin-amd64 Mach-O 64-bit x86_64 executable
darwin-arm64 Mach-O 64-bit arm64 executable
windows-amd64 PE32\+ executable.*console.*x86-64
END

echo '--- the archives'
mkdir "$TMPDIR/release"
deploy/krew.sh "$TMPDIR/plugin" "$TMPDIR/release" "$version"
python3 -c 'import sys, yaml
for p in yaml.safe_load(sys.stdin)["spec"]["platforms"]:
    print("{os}-{arch}".format(**p["selector"]["matchLabels"]), p["uri"].split("/")[-1], p["sha256"], p["bin"])
' <"$TMPDIR/release/krew-loden.yaml" >"$TMPDIR/platforms"
same "krew's platforms" 'darwin-amd64 darwin-arm64 linux-amd64 linux-arm64 windows-amd64' \
	"$(cut -d ' ' -f 1 "$TMPDIR/platforms" | xargs)"
while read -r platform archive sum program; do
	echo "$sum  $TMPDIR/release/$archive" | sha256sum --check --quiet
	mkdir "$TMPDIR/$platform"
	tar -x -f "$TMPDIR/release/$archive" -C "$TMPDIR/$platform"
	cmp "$TMPDIR/$platform/$program" "$TMPDIR/plugin/$platform/$program"
	exits 0 grep -h '^--- \|Apache License' "$TMPDIR/$platform/copyright" "$TMPDIR/$platform/LICENSE"
	says jansson libyaml zig 'Apache License'
	case $platform in linux-*) says musl ;; windows-*) says mingw-w64 ;; esac
done <"$TMPDIR/platforms"

echo '--- another clone gives the same bytes'
clone=$TMPDIR/'other clone'
mkdir -p "$clone/build/plugin-cache" "$TMPDIR/again"
cp -R dev meson.build LICENSE cross deploy src "$clone"
ln -s "$PWD"/build/plugin-cache/zig-* "$PWD"/build/plugin-cache/jansson-* "$PWD"/build/plugin-cache/libyaml-* \
	"$clone/build/plugin-cache"
for platform in linux-amd64 darwin-arm64 windows-amd64; do exits 0 "$clone/dev" plugin $platform; done
"$clone/deploy/krew.sh" "$clone/build/plugin" "$TMPDIR/again" "$version"
for archive in "$TMPDIR"/again/*64.tar.gz; do cmp "$archive" "$TMPDIR/release/${archive##*/}"; done

echo '--- Linux'
scenarios() {
	tests/quick/kubectl/run.py --kubectl "$1" --plugin "$2" tests/quick/kubectl/*.txt
}
exits 0 env XDG_CACHE_HOME="$TMPDIR" "$TMPDIR/release/kubectl-loden" version
scenarios "$BUILD/tests/kubectl/kubectl" "$TMPDIR/linux-amd64/kubectl-loden"
scenarios "$BUILD/tests/kubectl/kubectl" "$(command -v qemu-aarch64-static) $TMPDIR/linux-arm64/kubectl-loden"

echo '--- Windows'
zig=build/plugin-cache/zig-$(sed -n 's/^ZIG_VERSION=//p' cross/plugin.sh)/ziglang/zig
mkdir "$TMPDIR/bin"
ZIG_GLOBAL_CACHE_DIR=build/plugin-cache/zig-cache exits 0 "$zig" cc -target x86_64-windows-gnu -Os -s \
	-o "$TMPDIR/bin/kubectl.exe" tests/quick/kubectl/recorded.c
# Without mscoree and mshtml, wine asks for no download. Its server stays, so that no command waits for its start.
export WINEPREFIX="$TMPDIR/wine" WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe=' LC_ALL=C.UTF-8
mkdir "$WINEPREFIX"
trap 'wineserver --kill && wineserver --wait' EXIT # it writes into its folder while it ends
trap 'exit 130' INT TERM HUP
wineserver --persistent
wine wineboot --init >"$TMPDIR/log" 2>&1 </dev/null || fail "$(cat "$TMPDIR/log")"
# Debian's command wine is a script that needs a PATH, which the scenarios do not have.
for wine in /usr/lib/wine/wine64 /usr/lib/wine/wine; do [ ! -e $wine ] || break; done
# With random addresses, the heap sometimes covers a page that wine needs, and the process then ends with code 1.
scenarios "$TMPDIR/bin/kubectl.exe" "$(command -v setarch) --addr-no-randomize $wine $TMPDIR/windows-amd64/kubectl-loden.exe"

echo '--- Windows starts no kubectl of the current directory'
cd "$TMPDIR/bin" || exit
exits 2 env WINEPATH='.;..\bin' "$wine" "$TMPDIR/windows-amd64/kubectl-loden.exe" status
says 'needs kubectl in the PATH'
cp "$TMPDIR/windows-amd64/kubectl-loden.exe" kubectl_complete-loden.exe
exits 0 "$wine" kubectl_complete-loden.exe sta
says status
