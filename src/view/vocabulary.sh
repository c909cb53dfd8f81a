#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Writes vocabulary.h: the words of Loden's own messages, which view/anonymize.c keeps in a bundle. A word that begins
# a path, such as "link" in "link/eth0", is also listed with its slash.
#
#	vocabulary.sh FILE [DEPFILE]	DEPFILE lists the sources for ninja
set -eu
export LC_ALL=C
src=$(cd "$(dirname "$0")/.." && pwd)

# Help texts and pages are no part of a bundle, and their examples have typical names of tenants.
sources() {
	find "$src" -name '*.[ch]' -o -name '*.def' |
		grep -vE '/(cli/(help|manual)|kubectl/(commands|usage)|(status/page|view/report)[a-z_]*)\.[ch]$'
}

# Prints the string literals of the C files, without escapes and conversions.
literals() {
	# shellcheck disable=SC2016 # awk's
	sources | tr '\n' '\0' | xargs -0 awk '
		/^#include/ { next }
		{
			for (line = $0; line != ""; ) {
				if (in_comment) {
					end = index(line, "*/")
					line = end ? substr(line, end + 2) : ""
					in_comment = !end
				} else if (match(line, /"([^"\\]|\\.)*"|\047([^\047\\]|\\.)*\047|\/[*]/)) {
					text = substr(line, RSTART, RLENGTH)
					line = substr(line, RSTART + RLENGTH)
					in_comment = text == "/*"
					gsub(/\\.|%[-#0-9.*]*[hlz]*[a-zA-Z]/, " ", text)
					print text
				} else
					break
			}
		}'
}

# Prints words that a bundle quotes from the C library, the kernel and kubectl.
foreign_words() {
	cat <<-END
		argument assign descriptor implemented inappropriate interrupted ioctl permitted temporarily
		x86_64 aarch64 armv7l riscv64 preempt smp generic avg10 avg60 total
		jan feb mar apr may jun jul aug sep oct nov dec mon tue wed thu fri sat sun
		crashloopbackoff errimagepull imagepullbackoff oomkilled containercreating
		kube-services kube-forward kube-firewall kube-nodeports kube-postrouting kube-mark-masq
		kube-external-services kube-proxy-firewall docker-user
	END
}

[ $# = 1 ] || { printf '%s:' "$1" && sources | sed 's/ /\\ /g; s/^/ /' | tr -d '\n' && echo; } >"$2"
{ literals && foreign_words; } | tr '[:upper:]' '[:lower:]' | tr -cs 'a-z0-9_./-' '\n' | awk -F / '
	function add(word, end) {
		gsub(/^[-_.]+|[-_.]+$/, "", word)
		# Some messages have examples, too.
		if (word ~ /[a-z]/ && word !~ /^(shop|web|cart|backup|(www[.])?example([.].*)?)$/ && word end != "api/")
			print "\"" word end " \""
	}
	{
		for (i = 1; i <= NF; i++)
			add($i, "")
		if (NF > 1)
			add($1, "/")
	}' | sort -u >"$1.new"

# An unchanged file keeps its time, so that nothing is compiled again.
if cmp -s "$1.new" "$1"; then rm "$1.new"; else mv "$1.new" "$1"; fi
