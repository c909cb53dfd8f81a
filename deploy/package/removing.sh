#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs before the package is removed, and before an upgrade. Pods keep their network and their CNI plugins.
set -e

# dpkg says "remove", rpm says how many versions stay.
case $1 in remove | 0) ;; *) exit 0 ;; esac
[ ! -d /run/systemd/system ] || systemctl disable --now loden.service
[ ! -e /run/flannel/subnet.env ] ||
	echo 'Pods keep their network. To remove it, too, install Loden again, and run: loden uninstall'

# Settings stay if somebody has changed them.
for file in etc/loden/loden.conf etc/kube-flannel/cni-conf.json; do
	if cmp -s "/usr/share/loden/$file" "/$file"; then
		rm "/$file"
		rmdir "$(dirname "/$file")" 2>/dev/null || :
	fi
done
