#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Builds the releases of Loden, to upgrade from and to go back to.
#
#	build-released.sh	makes build/released/COMMIT for each list in tests/released: the source, and
#				the programs in build/released/COMMIT/build
#
# It takes the source from the history of this repository, and builds nothing that exists already.
# Exit code 77: it cannot be built here; the last line says why.
set -eu
cd "$(dirname "$0")/../.."
mkdir -p build/released

exec 9<"$0"
flock 9 # two tests may need it at once
for list in tests/released/*.txt; do
	released=$(basename "$list" .txt)
	out=build/released/$released log=build/released/$released.log
	[ ! -e "$out/.stamp" ] || continue

	rm -rf "$out"
	mkdir "$out"
	git archive --output="$out/source.tar" "$released" 2>"$log" || {
		echo "skip: no source of the release with commit $released: $(tail -n 1 "$log"). Has this clone its history?"
		exit 77
	}
	tar -x -f "$out/source.tar" -C "$out"
	# Without debug information, which names directories, ccache finds what another working tree has built.
	{ CC=gcc meson setup -Ddebug=false "$out/build" "$out" && ninja -C "$out/build" loden loden-cni; } >"$log" 2>&1 || {
		echo "skip: the release with commit $released cannot be built here: see $log"
		exit 77
	}
	touch "$out/.stamp"
done
