#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Shows that each lint can fail: it must print exactly selftest/want/<lint> for the bad files in
# selftest/tree. After a change to a lint, run `selftest.sh --bless` and read the diff.
set -eu
cd "$(dirname "$0")"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R selftest/tree "$work/tree"
# A file and a function that are too long; too long to be stored.
awk 'BEGIN {
	print "/* SPDX-License-Identifier: Apache-2.0 */\nint long_is(void)\n{"
	for (i = 0; i < 800; i++) print "\t;"
	print "}"
}' >"$work/tree/src/core/long.c"
# Two more long files, which the list of exceptions names: one with a reason, and one without.
for name in excused unexcused; do
	awk 'BEGIN { for (i = 0; i <= 800; i++) print "/* SPDX-License-Identifier: Apache-2.0 */" }' \
		>"$work/tree/tests/$name.c"
done
for source in core/bad model/good; do
	layer=${source%/*}
	${CC:-cc} -w -Wno-implicit-function-declaration -O0 -fno-pic -std=gnu2x \
		-I"$work/tree/src" -I"$work/tree/src/model" \
		-c "$work/tree/src/$source.c" -o "$work/src_${layer}_${source#*/}.c.o"
	ar rc "$work/lib$layer.a" "$work/src_${layer}_${source#*/}.c.o"
done
# Two files of agent/fast that call each other.
mkdir "$work/impure"
for pair in up:down down:up; do
	from=fast_${pair%:*} to=fast_${pair#*:}
	echo "void $to(void); void $from(void) { $to(); }" |
		${CC:-cc} -fno-pic -x c -c - -o "$work/src_agent_$from.c.o"
	ar rc "$work/impure/libagent.a" "$work/src_agent_$from.c.o"
done

ar rc "$work/libbase.a"

option=${1:-} failed=0
for lint in *.sh; do
	case $lint in lib.sh | selftest.sh) continue ;; esac
	code=0
	set -- "$work"/lib*.a
	[ "$lint" != layers.sh ] || set -- "$@" "$work/impure/libagent.a"
	"./$lint" "$work/tree" "$@" >"$work/was" || code=$?
	want=selftest/want/${lint%.sh}
	[ "$option" != --bless ] || cp "$work/was" "$want"
	if [ "$code" != 1 ] || ! diff -u --label wanted --label was "$want" "$work/was"; then
		echo "tests/quick/lint/$lint: exit $code on the bad tree; wanted 1, and the text above"
		failed=1
	fi
done
exit "$failed"
