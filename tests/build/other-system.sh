#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# On a system without Debian's packages, ./dev runs nothing, and prints the commands for that system.
set -eu

# says MANAGER COMMAND TEXT…
says() {
	bin=$TMPDIR/$1 code=0
	mkdir -p "$bin"
	ln -sf "$(command -v dirname)" "$(command -v tr)" "$bin"
	ln -sf /bin/false "$bin/$1"
	# shellcheck disable=SC2086 # several words
	said=$(env -i PATH="$bin" ./dev $2 2>&1) || code=$?
	shift 2
	for text; do
		case $code$said in
		2*"$text"*) ;;
		*)
			printf 'wanted exit 2 and: %s\nwas exit %s and: %s\n' "$text" "$code" "$said"
			exit 1
			;;
		esac
	done
}

says dnf build 'sudo dnf install podman' '  podman run --rm' 'debian:13 ./dev build'
says pacman 'check unit/ip' 'sudo pacman -S podman' 'sudo podman run --privileged' 'debian:13 ./dev check unit/ip'
says emerge build '# install podman' libssl-dev
