#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The tests that need no root pass on the other Debian, too: on 13 if this is 12. There, ./dev installs
# its packages when root calls it, and then works for an ordinary user. Not with sanitizers, which would take
# minutes: ./dev check does that by hand.
# timeout: 2700
# seldom: it installs a system, and builds everything again
set -eu

skip() {
	echo "skip: $*"
	exit 77
}
[ "$(id -u)" = 0 ] || skip 'needs root, to install a system'
# All mounts disappear with the sandbox, however the test ends.
if [ -z "${DEBIAN_SANDBOX:-}" ]; then
	DEBIAN_SANDBOX=1 exec unshare --mount --pid --fork --kill-child --mount-proc -- sh "$0"
fi

# shellcheck source=/dev/null
case $(. /etc/os-release && echo "${VERSION_ID:-}") in
13) other=bookworm ;;
*) other=trixie ;;
esac
mirror=$(tests/mirror.sh 2>&1) || skip "$mirror"
/usr/lib/apt/apt-helper download-file "$mirror/dists/$other/InRelease" "$TMPDIR/release" >"$TMPDIR/log" 2>&1 ||
	skip "no Debian mirror answers: $(sed -n '/^E: /{s///p;q}' "$TMPDIR/log")"

# quietly COMMAND…: if it fails, prints what it has said, without the tests that passed
quietly() {
	"$@" >"$TMPDIR/log" 2>&1 || {
		grep -v '^ok ' "$TMPDIR/log"
		exit 1
	}
}

root=$TMPDIR/root
trap 'umount --lazy "$root" 2>/dev/null; rm -rf --one-file-system "$root"' EXIT
trap 'exit 130' INT TERM HUP
quietly mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io \
	--dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/man/*' \
	"$other" "$root" "deb $mirror $other main"
cp /etc/resolv.conf /etc/hosts "$root/etc"
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount --rbind /dev "$root/dev"
mkdir -p "$root/loden/build"
tar -c --exclude=./build --exclude=./.git . | tar -x --no-same-owner -C "$root/loden"
# The scripts have passed shellcheck here already.
[ ! -e build/lint-shell.fine ] || cp build/lint-shell.fine "$root/loden/build"

# in_it UID COMMAND…: runs it there, in the source tree. Not by chroot: tests could make no namespaces.
in_it() {
	# shellcheck disable=SC2016 # expanded by the inner shell
	env -u TMPDIR -u BUILD -u LODEN_PEERS -u LODEN_PACKAGES_ARE_THERE HOME=/tmp CFLAGS=-g0 \
		PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
		unshare --mount -- sh -ec 'cd "$0"
			pivot_root . mnt
			cd /loden
			umount --lazy /mnt
			uid=$1
			shift
			exec setpriv --reuid="$uid" --regid="$uid" --clear-groups -- "$@"' "$root" "$@"
}
nobody=65534
quietly in_it 0 ./dev check lint/version
chown -R $nobody "$root/loden"
quietly in_it $nobody env LODEN_PLAIN=1 ./dev check
