#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What the last release has offered to other programs, this version offers, too. Its list in tests/support/released is
# named after its commit. A deliberate difference is in differences.txt there, and has an upgrade step.
# A new value of a released member of JSON can break programs, too, so the changelog must name it.
. "$(dirname "$0")/lib.sh"

released=$here/../../support/released
"$released/offers.sh" . >"$work/offers"
for list in $(files 'tests/support/released/*[0-9]*.txt'); do
	grep -v '^#' "$list" | grep -vxFf "$work/offers" | "$released/differences.py" unlisted name >"$work/gone"
	grep -nxFf "$work/gone" "$list" |
		sed "s|^\([0-9]*\):\(.*\)|$list:\1: users rely on it, and it is gone: bring back \"\2\"|"
done
[ ! -e tests/support/released/differences.txt ] || "$released/differences.py" steps docs/upgrading.md

# shellcheck disable=SC2046 # file names without blanks
cat /dev/null $(files 'tests/support/released/*[0-9]*.txt') >"$work/released"
grep '^json .* = ' "$work/offers" | grep -vxFf "$work/released" | while read -r _ document member _ value; do
	grep -qF "json $document $member = " "$work/released" || continue
	value=$(echo "$value" | tr -d '"')
	awk '/^## / { n++ } n == 1' CHANGELOG.md | grep -qF "\`$value\`" ||
		echo "CHANGELOG.md:1: $member in the JSON of $document has a new value: name \`$value\` in the newest section"
done

verdict
