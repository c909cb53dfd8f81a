#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Unpacks firewalld 1 and 2 from Debian's mirror, with their libraries. The two versions apply policies differently.
#
#	firewalld.sh	makes $LODEN_PEERS/firewalld/bookworm and trixie, for chroot
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/cache.sh"

unpack() { # DEBIAN
	mirror=$("$here/../../mirror.sh")
	mmdebstrap --quiet --variant=extract --include=firewalld,base-files,netbase "$1" "$new/$1" "deb $mirror $1 main"
}

for debian in bookworm trixie; do
	provide "firewalld-$debian" "$peers/firewalld" ".$debian" "$debian" unpack "$debian"
done
