#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Builds the releases of Loden, to upgrade from and to go back to.
#
#	build-released.sh COMMIT…	makes build/released/COMMIT: the source, and the programs in its folder build.
#					tests/support/released has a list for each COMMIT
#
# It takes the source from the history of this repository, and builds nothing that cache.sh has.
# Exit code 77: it cannot be built here; the last line says why.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/cache.sh"
cd "$here/../../.."

build() { # COMMIT
	log=build/released/$1.log
	git archive --output="$new/source.tar" "$1" 2>"$log" || {
		echo "skip: no source of the release with commit $1: $(tail -n 1 "$log"). Has this clone its history?"
		exit 77
	}
	tar -x -f "$new/source.tar" -C "$new"
	static='' # the first releases have no such option, and are always static
	! grep -q "^option('static'" "$new/meson_options.txt" || static=-Dstatic=true
	plugin='' # it was a script before 0.5.0
	[ ! -d "$new/src/kubectl" ] || plugin=kubectl-loden
	{
		# Turn off -Werror, because newer compilers warn about code in old releases.
		CC=gcc meson setup -Ddebug=false -Dwerror=false $static "$new/build" "$new" &&
			ninja -C "$new/build" loden loden-cni $plugin
	} >"$log" 2>&1 || {
		echo "skip: the release with commit $1 cannot be built here: see $log"
		exit 77
	}
	rm -r "$new/source.tar" "$new"/build/*.p "$new"/build/*.a
}

for released; do
	provide "loden-$released" "build/released/$released" .stamp "$released" build "$released"
done
