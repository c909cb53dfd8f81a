#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# tests/kube/manual.sh runs or skips each block of commands on its pages. That test runs seldom, so a new block would
# otherwise go unnoticed.
. "$(dirname "$0")/lib.sh"
test=tests/kube/manual.sh

sed -n 's/^page //p' $test | sort -u >"$work/pages"
while read -r page; do
	mkdir -p "$work/$page"
	awk -v into="$work/$page" -f "$here/../kube/blocks.awk" "$page"
done <"$work/pages"

: >"$work/known"
awk '$1 == "page" { page = $2 }
	$1 == "run_block" { split($0, part, "\047"); print FNR, page, "run", part[2] }
	$1 == "skip_block" { print FNR, page, "skip", $2 }' $test | while read -r line page verb key; do
	case $verb in
	run) block=$(grep -lz -- "$key" "$work/$page"/* || :) ;;
	skip) block=$(cksum "$work/$page"/* | awk -v sum="$key" '$1 == sum { print $3 }') ;;
	esac
	[ -f "$block" ] || echo "$test:$line: \"$key\" does not select exactly one block of $page: correct or remove it"
	echo "$block" >>"$work/known"
done

while read -r page; do
	for block in "$work/$page"/*; do
		grep -qxF "$block" "$work/known" ||
			echo "$page:${block##*/}: these commands are not tested: add run_block to $test, or skip_block $(cksum <"$block" | cut -d ' ' -f 1) 'REASON'"
	done
done <"$work/pages"

verdict
