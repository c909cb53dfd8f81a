#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The first process of a container that cross/container.sh starts: cross/inside.sh COMMAND [ARGUMENT…]
# With LODEN_LOGIN_FOLLOWS=1, the standard input is an auth.json for skopeo, or empty.
set -eu

if [ -n "${LODEN_LOGIN_FOLLOWS:-}" ]; then
	login=$(cat)
	if [ -n "$login" ]; then
		export REGISTRY_AUTH_FILE=/dev/shm/auth.json # in memory
		(umask 077 && printf '%s\n' "$login" >"$REGISTRY_AUTH_FILE")
	fi
fi

# ninja would not notice newer compilers and libraries: their files have the date of their package.
packages=$(dpkg-query -W | cksum)
if [ "$(cat build/container-packages 2>/dev/null)" != "$packages" ]; then
	find build -mindepth 1 -delete
	echo "$packages" >build/container-packages
fi

# Process 1 ignores signals that it does not handle. When it ends, the kernel ends all others.
trap 'exit 130' INT TERM HUP
env --default-signal=INT,QUIT ./dev "$@" &
wait $!
