# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Helpers of the tests that compare the results of releases with today's. Source it after a sandbox's library.
# A VERSION is the commit of a release that tests/support/peers/build-released.sh has built, or "today".
: >"$T/differences"

# tree_of VERSION: the folder with its source
tree_of() {
	case $1:${TODAY:-} in
	today:) echo "$ROOT" ;;
	today:*) echo "$ROOT/build/released/$TODAY" ;;
	*) echo "$ROOT/build/released/$1" ;;
	esac
}

# collect STATE live|recorded VERSION NAME: runs the commands with that version's plugin, into $T/results/NAME
collect() {
	plugin_=$(tree_of "$3")/build/kubectl-loden
	[ "$3:${TODAY:-}" != today: ] || plugin_=$BUILD/kubectl-loden
	mkdir -p "$T/results/$4"
	"$ROOT/tests/support/released/results.py" "$plugin_" "$1" "$2" >"$T/results/$4/$1.json" 2>>"$T/results-$4.log" ||
		fail "the commands of $4 could not be run"
	[ -z "${RESULTS:-}" ] || cp -r "$T/results" "$T"/results-*.log "$RESULTS"
}

# compare RELEASE NAME: adds the differences between their results to $T/differences
compare() {
	for name_; do jq -s -f "$ROOT/tests/support/released/stable.jq" "$T/results/$name_"/*.json >"$T/$name_.json"; done
	"$ROOT/tests/support/released/compare.py" "$T/$1.json" "$T/$2.json" >"$T/found" 2>&1 ||
		sed "s/^/$2: /" "$T/found" >>"$T/differences"
}

want_no_differences() {
	want_eq "$(wc -l <"$T/differences") differences that tests/support/released/differences.txt does not list" '' \
		"$(must cat "$T/differences")"
}
