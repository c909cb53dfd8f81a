#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Stands in front of each of Cilium's programs. It starts the program only where that can reach neither the sysctls of
# the whole kernel, nor the root cgroup, nor the machine's process 1. With CILIUM_GUARD=try, it only checks.
set -eu

refuse() {
	echo "cilium-guard: $*" >&2
	exit 1
}

for proc in /proc /host/proc; do
	# Only the machine's own network namespace has the global sysctls of the network.
	[ ! -e $proc/sys/net/core/netdev_max_backlog ] || refuse "$proc has the machine's network"
	for part in kernel/panic vm/swappiness fs/file-max; do
		[ -e $proc/sys/$part ] || continue
		[ "$(stat -f -c %T $proc/sys/$part)" != tmpfs ] || continue # a copy
		! (: >>$proc/sys/$part) 2>/dev/null || refuse "$proc/sys/${part%/*} is writable"
	done
done
[ ! -e /hostproc ] || refuse '/hostproc is mounted'
[ "$(cat /proc/2/comm 2>/dev/null)" != kthreadd ] || refuse "the machine's processes are visible"
while read -r _ place type _; do
	[ "$type" != cgroup2 ] || [ ! -e "$place/cgroup.procs" ] || [ -e "$place/cgroup.type" ] ||
		refuse "$place is the root cgroup"
done </proc/mounts
[ "${CILIUM_GUARD:-}" != try ] || exit 0

# In a cgroup namespace, a new mount does not show the root either. Who cannot create one cannot mount.
real=${0%/*}/real/${0##*/}
unshare --cgroup true 2>/dev/null || exec "$real" "$@"
exec unshare --cgroup "$real" "$@"
