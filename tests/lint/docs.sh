#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Documents and comments name only files that exist: links in documents, and our own
# files, such as os/net/h2.c or base/err.c:err_set. A path starts at
# the top of the tree, in src/, or beside the file that names it. Paths of other projects
# (linux/if_link.h, net/core/dev.c) are not checked.
. "$(dirname "$0")/lib.sh"

# references FILE…: "file line kind target", one a line
references() {
	awk '
	# find KIND REGEX TEXT: each match that is a whole path
	function find(kind, regex, text,   at, found, behind) {
		while (match(text, regex)) {
			found = substr(text, RSTART, RLENGTH)
			at = RSTART > 1 ? substr(text, RSTART - 1, 1) : " "
			text = substr(text, RSTART + RLENGTH)
			behind = substr(text, 1, 2) # a match may be the beginning of a longer name
			if (at !~ /[A-Za-z0-9_.\/$-]/ && behind !~ /^([A-Za-z0-9_]|[.][A-Za-z0-9])/)
				print FILENAME, FNR, kind, found
		}
	}
	function paths(text) {
		find(document ? "source" : "cited", "[A-Za-z0-9_.-][A-Za-z0-9_./-]*[.](awk|c|h|jq|md|sh|txt|yml)(:[a-z_][a-z_0-9]*)?", text)
	}
	# comments TEXT: what stands in comments of a line of C; inside: one is open
	function comments(text,   said, end) {
		said = ""
		while (text != "") {
			if (inside) {
				end = index(text, "*/")
				said = said " " (end ? substr(text, 1, end - 1) : text)
				text = end ? substr(text, end + 2) : ""
				inside = !end
			} else if (match(text, /"([^"\\]|\\.)*"|\/[*]/)) {
				inside = substr(text, RSTART, 1) == "/"
				text = substr(text, RSTART + RLENGTH)
			} else
				text = ""
		}
		return said
	}
	FNR == 1 {
		inside = code = 0
		document = FILENAME ~ /[.]md$/
		c = FILENAME ~ /[.](c|h|ld)$/
	}
	c { paths(comments($0)); next }
	!document {
		if (match($0, /(^|[ \t])#/))
			paths(substr($0, RSTART + RLENGTH))
		next
	}
	/^```/ { code = !code }
	code { next }
	{
		rest = $0
		while (match(rest, /\]\([^)]*\)/)) {
			print FILENAME, FNR, "link", substr(rest, RSTART + 2, RLENGTH - 3)
			rest = substr(rest, RSTART + RLENGTH)
		}
		rest = $0
		gsub(/\]\([^)]*\)/, "", rest)
		paths(rest)
	}' "$@"
}

# check FILE LINE KIND TARGET
check() {
	folder=.
	case $1 in */*) folder=${1%/*} ;; esac
	path=$4 name=''
	case $3:$4 in
	*NAME*) return ;; # a pattern, no name
	link:*://* | link:mailto:* | link:'#'*) return ;;
	link:*)
		path=${4%%#*}
		[ -e "$folder/$path" ] || echo "$1:$2: link to $path, which does not exist: correct or remove it"
		return
		;;
	*:*:*) path=${4%:*} name=${4##*:} ;;
	esac
	for root in . src "$folder"; do
		[ ! -f "$root/$path" ] || break
	done
	if [ -f "$root/$path" ]; then
		[ -z "$name" ] || grep -Eq "^[a-z].*[ *]$name\(|^(struct|enum|union|#define) $name\b" "$root/$path" ||
			echo "$1:$2: names $4, but $path defines no $name: correct or remove it"
		return
	fi
	case $3:$path in
	*:src/* | *:tests/* | *:docs/* | *:deploy/* | *:demo/*) ;;
	*:base/* | *:model/* | *:core/* | *:wire/* | *:os/* | *:agent/* | *:cni/* | *:static/*) ;;
	*:diag/* | *:cli/*) ;;
	source:* | */*) return ;; # of another project
	*.md)
		echo "$1:$2: cites $path, which is not in the repository: write the reason itself, or cite a file of docs/"
		return
		;;
	*.c | *.h | *.sh)
		# A header of a library, or a file that the build makes here.
		! grep -qsF "'$path'" "$folder/meson.build" || return 0
		! grep -rqF --include='*.[ch]' "#include <$path>" src tests || return 0
		;;
	*) return ;;
	esac
	echo "$1:$2: names $path, which does not exist: correct or remove it"
}

{
	files '*.md'
	files '*' | grep -vE '^tests/fuzz/corpus/|\.md$' | xargs grep -Il ''
} | xargs awk 'FNR == 1 { print FILENAME } { nextfile }' | sort -u >"$work/all"
# shellcheck disable=SC2046 # file names without blanks
references $(cat "$work/all") >"$work/references"
while read -r file line kind target; do
	check "$file" "$line" "$kind" "$target"
done <"$work/references"

verdict
