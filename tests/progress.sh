# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# The line that shows a test's result, for ./dev and tests/run:
#
#	ok        1.2 s  [ 17/812  3:05]  agent/repair
#
# The brackets have the number of finished and of all tests, and the time since the start. They are there if
# PROGRESS_TOTAL is that number, and PROGRESS_START_S that moment.

# record TALLY RESULT SECONDS NAME REASON: adds the result to the file TALLY, and prints its line
record() {
	printf '%s\t%s\t%s\n' "$2" "$4" "$5" >>"$1"
	progress=''
	if [ -n "${PROGRESS_TOTAL:-}" ]; then
		elapsed_s=$(($(date +%s) - PROGRESS_START_S))
		progress=$(printf "[%${#PROGRESS_TOTAL}d/%d %2d:%02d]  " \
			"$(wc -l <"$1")" "$PROGRESS_TOTAL" $((elapsed_s / 60)) $((elapsed_s % 60)))
	fi
	printf '%-6s %6s s  %s%s%s\n' "$2" "$3" "$progress" "$4" "${5:+: $5}"
}
