#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Limits for the length of files and functions, for parameters and for nesting. This relies on the
# format that format.sh checks: a function's braces are alone in column 1, and statements are
# indented by their nesting. A file may be longer if tests/quick/lint/allow-size.txt lists it with a reason.
. "$(dirname "$0")/lib.sh"

exceptions=tests/quick/lint/allow-size.txt

# shellcheck disable=SC2046 # file names without blanks
awk -v exceptions="$exceptions" '
function file_end() {
	limit = file ~ /\.h$/ ? 250 : file ~ /\.md$/ ? 40 : 800
	if (lines <= limit)
		return
	too_long[file] = 1
	if (!(file in has_reason))
		printf "%s:%d: %d lines, the budget is %d: split it by subject, or list it in %s with a reason\n",
			file, lines, lines, limit, exceptions
}
FILENAME == exceptions {
	if (/^#/ || !NF)
		next
	listed[FNR] = $1; last_listed = FNR
	if (NF > 1)
		has_reason[$1] = 1
	else
		printf "%s:%d: %s has no reason: say why it cannot be split\n", FILENAME, FNR, $1
	next
}
FNR == 1 { if (file) file_end(); file = FILENAME; head = ""; inside = 0 }
{ lines = FNR }
FILENAME ~ /\.md$/ { next }
inside && /^}/ {
	# Long functions in tests are tables of cases.
	if (FNR - start - 1 > 100 && file !~ /^tests/)
		printf "%s:%d: %s has %d lines, the budget is 100: give a part of it a name\n", FILENAME, start - 1, name, FNR - start - 1
	inside = 0; head = ""; next
}
inside {
	if (match($0, /^\t+/) && RLENGTH > 4 && /^\t+(if|for|while|switch|do)[ (]/)
		printf "%s:%d: nested %d deep, the budget is 4: return early, or give the inner part a name\n", FILENAME, FNR, RLENGTH
	next
}
# Outside of functions: collect the lines that may be the head of one.
/^[#}\/ ]/ || /^$/ || /;[ \t]*$/ { head = ""; next }
/^\{/ && head ~ /\)/ {
	inside = 1; start = FNR
	name = head; sub(/\(.*/, "", name); sub(/.*[ *]/, "", name)
	args = head; sub(/^[^(]*\(/, "", args)
	depth = 0; n = 1
	for (i = 1; i <= length(args); i++) {
		c = substr(args, i, 1)
		if (c == "(") depth++
		if (c == ")" && depth-- == 0) break
		if (c == "," && depth == 0) n++
	}
	# Unused parameters do not count: a library demands them.
	n -= gsub(/_unused_/, "", args)
	# c-ares fixes the parameters of its socket callbacks.
	if (n > 6 && head !~ /^ static ares_ssize_t /)
		printf "%s:%d: %s takes %d parameters, the budget is 6: pass a struct\n", FILENAME, FNR - 1, name, n
	next
}
{ head = head " " $0 }
END {
	if (file)
		file_end()
	for (i = 1; i <= last_listed; i++)
		if (i in listed && !(listed[i] in too_long))
			printf "%s:%d: %s needs no exception: remove this line\n", exceptions, i, listed[i]
}
' $(files "$exceptions") $(files 'src/*.[ch]' 'tests/*.[ch]' 'src/*/README.md')

verdict
