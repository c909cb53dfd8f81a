#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The manual stays short enough to read: each line of tests/lint/words.txt limits the words of some pages together.
# Each release in the changelog has a limit, too.
. "$(dirname "$0")/lib.sh"

grep -n '^[0-9]' tests/lint/words.txt | while IFS=': ' read -r line most pattern what; do
	words=$(files '*.md' | grep -E "$pattern" | xargs cat | LC_ALL=C.UTF-8 wc -w)
	[ "$words" -le "$most" ] ||
		echo "tests/lint/words.txt:$line: $what have $words words, the limit is $most: cut a topic or a repetition"
done

awk -v most=600 '
function check() {
	if (line && words > most)
		printf "CHANGELOG.md:%d: %s has %d words, the limit is %d: keep what users notice\n",
			line, release, words, most
}
/^## / { check(); release = $2; line = NR; words = 0 }
{ words += NF }
END { check() }' CHANGELOG.md

verdict
