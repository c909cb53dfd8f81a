#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs after the package is installed or upgraded. It starts nothing. An agent that runs becomes the new version.
set -e

# The settings do not belong to the package: each user edits them, so dpkg would stop and ask in most upgrades.
for file in etc/loden/loden.conf etc/kube-flannel/cni-conf.json; do
	[ -e "/$file" ] || [ -L "/$file" ] || {
		install -D -m "$(stat -c %a "/usr/share/loden/$file")" "/usr/share/loden/$file" "/$file"
		sync "/$file"
	}
done
# It may get a password, and only systemd reads it. Versions up to 0.2.0 let everybody read it.
[ -L /etc/loden/loden.conf ] || chmod o= /etc/loden/loden.conf

for file in /usr/local/bin/loden /usr/local/lib/systemd/system/loden.service /etc/systemd/system/loden.service; do
	[ ! -f "$file" ] || [ -L "$file" ] || hidden="${hidden:-}
    rm $file"
done
[ -z "${hidden:-}" ] || echo "Files of another Loden are used instead of this package's. To use the package, run:$hidden
    systemctl reenable loden
    systemctl restart loden"

[ -d /run/systemd/system ] || exit 0
systemctl daemon-reload
# The unit has started when the network is ready. Without etcd, that may never be.
timeout 30 systemctl try-restart loden.service || echo 'The new agent is not ready yet. To see why, run: loden status'
