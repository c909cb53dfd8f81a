#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The kubectl plugin for Linux and macOS in one file. deploy/krew.sh appends an archive with all programs, and sets the
# next two variables. The first run unpacks this system's program into the user's cache.
checksum=''
lines=0
set -eu

die() {
	echo "kubectl-loden: $1" >&2
	exit 2
}

platform=$(echo "$(uname -s)-$(uname -m)" | sed 's/Linux/linux/; s/Darwin/darwin/; s/x86_64/amd64/; s/aarch64/arm64/')
cache=${XDG_CACHE_HOME:-${HOME:-}/.cache}/kubectl-loden/$checksum-$platform
if [ ! -x "$cache/kubectl-loden" ]; then
	work=$(mkdir -p "$cache" && mktemp -d "$cache/new.XXXXXX") ||
		die "cannot write to $cache. Set XDG_CACHE_HOME, or install the release's archive for $platform"
	tail -n "+$((lines + 1))" "$0" | tar -xzf - -C "$work" "$platform" && mv -f "$work/$platform"/* "$cache"
	rm -r "$work"
	[ -x "$cache/kubectl-loden" ] || die "cannot unpack a program for $platform. In a clone of Loden, run: ./dev plugin"
fi
exec "$cache/kubectl-loden" "$@"
