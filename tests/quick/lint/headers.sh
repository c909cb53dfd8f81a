#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Every header compiles alone and has an include guard named after its path: MODEL_IP_H for
# src/model/ip.h.
. "$(dirname "$0")/lib.sh"

files 'src/*.h' | while read -r file; do
	guard=$(echo "${file#src/}" | tr 'a-z/.' 'A-Z__')
	grep -q "^#ifndef $guard\$" "$file" || echo "$file:1: the include guard is not $guard: name it so"
done

# shellcheck disable=SC2016 # expanded by the inner shell
files 'src/*.h' | xargs -I FILE -P "$(nproc)" sh -c '
	LC_ALL=C "$0" -std=gnu2x -D_GNU_SOURCE -Isrc -include "$1" -fsyntax-only -x c /dev/null 2>&1 |
		sed -n "s/^\.*\/*\([^ ]*:[0-9]*\):[0-9]*: error: \(.*\)/\1: does not compile alone: \2/p" | head -n 1' \
	"${CC:-cc}" FILE

verdict
