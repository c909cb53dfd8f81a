#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# tests/support/released/compare.py accepts additions and listed differences, and nothing else.
. "$(dirname "$0")/lib.sh"
cp tests/support/released/compare.py tests/support/released/differences.py "$TMPDIR"
printf '%s\n' 'Gain: it is safer.' 'Step: Set it again.' '	c* | .listed[] | 1' '	name | loden --*' \
	>"$TMPDIR/differences.txt"

# compares CODE OLD NEW
compares() {
	echo "{\"case\": $2}" >"$TMPDIR/old.json"
	echo "{\"case\": $3, \"new case\": 0}" >"$TMPDIR/new.json"
	exits "$1" "$TMPDIR/compare.py" "$TMPDIR/old.json" "$TMPDIR/new.json"
}

compares 0 '{"a": [1, {"b": 2}]}' '{"a": [{"b": 2, "c": 3}, 0, 1], "d": 4}'
compares 0 '[{"a": 1}, {"a": 1, "b": 2}]' '[{"a": 1, "b": 2}, {"a": 1}]'
compares 1 '{"a": 1}' '{"b": 1}'
says 'case | .a | 1    today: missing'
compares 1 '{"a": 1}' '{"a": true}'
compares 1 '{"a": null}' '{"a": "text"}'
compares 1 '[1, 1]' '[1]'
compares 1 '[{"name": "a", "ok": 1}, {"name": "b", "ok": 0}]' '[{"name": "a", "ok": 0}, {"name": "b", "ok": 1}]'
says '[a].ok | 1' '[b].ok | 0'
compares 1 '[{"to": "a", "ok": 1}, {"to": "b", "ok": 1}]' '[{"to": "b", "ok": 1}]'
says '{"ok": 1, "to": "a"}    today: missing'

echo '--- the list'
compares 0 '{"listed": [1]}' '{"listed": [2]}'
compares 1 '{"listed": [10]}' '{"listed": [2]}'
for kind in name:1 usage:2; do
	same "names of the kind ${kind%:*}" "${kind#*:}" \
		"$(printf '%s\n' 'loden --flag' 'loden status' | "$TMPDIR/differences.py" unlisted "${kind%:*}" | wc -l)"
done

echo '--- its steps'
printf '%s\n' '### From 2' 'Set it' 'again.' '### From 1' >"$TMPDIR/page.md"
exits 0 "$TMPDIR/differences.py" steps "$TMPDIR/page.md"
same 'a step of the newest section' '' "$("$TMPDIR/differences.py" steps "$TMPDIR/page.md")"
printf '%s\n' '### From 2' '### From 1' 'Set it again.' >"$TMPDIR/page.md"
exits 0 "$TMPDIR/differences.py" steps "$TMPDIR/page.md"
says 'lacks this upgrade step'
for reason in 'Gain: it is safer.' 'Step: Set it again.'; do
	printf '%s\n' "$reason" '	case | .a | 1' >"$TMPDIR/differences.txt"
	compares 1 0 0
	says 'above this difference'
done
