#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Lists what a version of Loden offers to other programs, one thing a line: commands, flags, variables,
# files, metrics with the values of their labels, CNI keys, members of `loden status --json`, log events
# with their levels and keys, objects of the manifest with their labels and ports, exit codes, ids, chart
# values, the commands and flags of the kubectl plugin, and the members, types and values of JSON.
#
#	offers.sh [TREE]
#
# It needs no build: the man pages are what the programs print (docs/reference/make.py).
# tests/quick/lint/released.sh compares with the last release's list beside this file.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
cd "${1:-.}"

# What a man page describes: each item, which follows a line ".TP", with the plugin that it belongs to;
# and the flags of commands.
manual() {
	sed 's/\\-/-/g; s/"//g' "docs/man/$1.8" | awk -v page="$1" '
		/^\.S[HS] / { part = $1 == ".SS" && page == "loden-cni" ? " " $2 : ""; synopsis = $2 == "SYNOPSIS" }
		synopsis && /^\.B / { command = $3 }
		synopsis && /^\.RB / { for (i = 2; i <= NF; i++) if ($i ~ /^--/) print page, command, $i }
		item && / \((gauge|counter)\)$/ {
			n = NF > 3 ? split(substr($3, 2, length($3) - 2), labels, ",") : 0
			print "metric", $2, $NF
			for (i = 1; i <= n; i++) print "metric", $2, "label", labels[i]
			item = 0
			next
		}
		item {
			sub(/^[^ ]+ /, "")
			sub(/ \(.*/, "")
			n = split($0, names, / ?, /)
			for (i = 1; i <= n; i++) { split(names[i], word, " "); print page part, word[1] }
		}
		{ item = $1 == ".TP" }'
}

# Kind and name of each object with its labels, and the names in it that a patch can refer to.
manifest() {
	awk '
		/^kind: / { kind = $2 }
		/^[a-z]+:/ { top = $1 }
		/^  [a-z]+:/ { labels = $1 == "labels:" }
		top == "metadata:" && /^  name/ { print "manifest", kind, $1, $2 }
		top == "metadata:" && labels && /^    [a-z]/ { print "manifest", kind, "label", $1, $2 }
		top == "data:" && /^  [a-z]/ { print "manifest", kind, "key", $1 }
		top == "spec:" && /^      - (name: |{name: )/ { gsub(/[{,]/, ""); print "manifest", kind, "part", $3 }
		top == "spec:" && /^ +[a-zA-Z]+:$/ { list = $0 }
		top == "spec:" && list == "      labels:" && /^        [a-z]/ { print "manifest", kind, "pod label", $1, $2 }
		top == "spec:" && list == "    matchLabels:" && /^      [a-z]/ { print "manifest", kind, "selector", $1, $2 }
		list == "        ports:" && /^        - name: / { port = $3 }
		list == "        ports:" && /^ +containerPort: / { print "manifest", kind, "port", port, $2 }
		/^ +- --healthz-port=/ { print "manifest", kind, "argument", $2 }
	' deploy/kube-loden.yml
}

# The exit codes that the man page gives each command, and those of doctor by severity.
exit_codes() {
	sed 's/\\-/-/g' docs/man/loden.8 | awk '
		function flush() {
			text = substr(text, index(text, "Exit code"))
			for (; text ~ /Exit code|^:/ && match(text, / [0-9]:/); text = substr(text, RSTART + 2))
				print "loden", command, "exit", substr(text, RSTART + 1, 1)
			text = ""
		}
		$1 == ".TP" || $1 == ".SH" { flush(); getline; command = $2 }
		{ text = text " " $0 }'
	sed -n '/ exits\[/,/}/s/.*\[SEVERITY_\([A-Z]*\)\] = \([0-9]\),/loden doctor exit \2 for \1/p' src/diag/cmd/doctor.c
}

# A finding's severity decides the exit code of doctor.
ids() {
	# Each member of a row becomes one line.
	cat src/model/faults/*.def | tr '\n' ' ' | sed 's/ \t\./\n/g' | sed -nE '
		s/^why = \{"([^"]*)".*/cause \1/p
		s/^doctor = \{"([^"]*)", SEVERITY_([A-Z]*).*/finding \1\nfinding \1 severity \2/p
		/^status = /{h; s/^status = \{"([^"]*)".*/condition \1/p; g}
		s/^status = \{"([^"]*)", SEVERITY_([A-Z]*).*\.in_doctor.*/finding \1\nfinding \1 severity \2/p'
}

chart_values() {
	awk -F '`' '/^\| `/ { print "chart value", $2 }' docs/reference/chart-values.md
}

{
	manual loden
	manual loden-cni
	grep -oE '"[a-z0-9_]+",' src/wire/status/status.c | tr -d '",' | sed 's/^/status --json /'
	find src -name '*.c' -exec cat {} + | tr -s '\n\t ' ' ' |
		grep -oE '\blog_(error|warn|info|debug)\( ?"[a-z0-9_.]+"' | sed 's/.*("/event /; s/.*( "/event /; s/"$//'
	"$here/sources.py"
	manifest
	exit_codes
	ids
	chart_values
	PYTHONDONTWRITEBYTECODE=1 "$here/plugin.py"
	PYTHONDONTWRITEBYTECODE=1 "$here/shapes.py"
} | LC_ALL=C sort -u
