#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Prints the path of the real talosctl: an installed one, or else conda-forge's build, if micromamba is on the PATH.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/cache.sh"
VERSION=1.12.6

download() {
	micromamba create --yes --quiet --prefix "$new/.prefix" --channel conda-forge "talosctl=$VERSION" >&2
	cp "$new/.prefix/bin/talosctl" "$new"
	rm -rf "$new/.prefix"
}

! command -v talosctl || exit 0
command -v micromamba >/dev/null || { echo 'talosctl.sh: install talosctl or micromamba' >&2 && exit 1; }
provide "talosctl-$VERSION" "$peers" .talosctl "$VERSION" download
echo "$peers/talosctl"
