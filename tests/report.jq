# SPDX-License-Identifier: Apache-2.0
# Turns each line of meson's testlog.json into a line with result, seconds, name and reason, separated by tabs.
# After a failure, indented lines follow: what the test printed, and how to run it again. $build tells builds apart.
def lines: (.stdout // "") + (.stderr // "") | split("\n") | map(select(. != ""));
def verdict: {OK: "ok", EXPECTEDFAIL: "ok", SKIP: "skip"}[.result] // "not ok";
def reason:
	if verdict == "ok" then ""
	elif verdict == "skip" then lines | last // "" | ltrimstr("skip: ")
	elif .result == "FAIL" then "exit \(.returncode)"
	else .result | ascii_downcase end;
def seconds: .duration * 100 | round / 100;

# With several suites meson says "loden:lint / lint/size".
(.name |= sub("^.* / "; ""))
| ([verdict, seconds, .name + $build, reason] | @tsv),
	(select(verdict == "not ok") | (lines[] | "    | " + .), "    run it again: ./dev check \(.name)")
