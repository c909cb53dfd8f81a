#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# CNI configurations and plugins that a container runtime cannot use.
. "$(dirname "$0")/lib.sh"

healthy_node a
own_etc a
on a sh -ec 'mount -t tmpfs tmpfs /opt
	mkdir -p /etc/cni/net.d /var/lib/kubelet
	touch /var/lib/kubelet/config.yaml'
touch "$T/config.toml"
[ ! -e /etc/containerd/config.toml ] || on a mount --bind "$T/config.toml" /etc/containerd/config.toml
echo '{"name":"cbr0","cniVersion":"1.0.0","plugins":[{"type":"flannel"},{"type":"portmap"}]}' >"$T/conf.json"

install() { on a loden install-cni --cni-conf-file="$T/conf.json" >/dev/null; }
# cure ID: runs the remedy
cure() {
	finding "$1" | jq -r '.remedy | join("\n")' >"$T/cure.sh"
	sed -i "s,^loden install-cni,& --cni-conf-file=$T/conf.json," "$T/cure.sh"
	on a sh -e "$T/cure.sh" >/dev/null
	well "$1" 'the remedy helps'
}

install
sick cni-plugin-missing 'bridge: missing in /opt/cni/bin' on a rm /opt/cni/bin/bridge
cure cni-plugin-missing
sick cni-plugin-damaged 'host-local: damaged /opt/cni/bin/host-local 0 bytes' on a truncate -s 0 /opt/cni/bin/host-local
cure cni-plugin-damaged
sick cni-plugin-damaged 'cut off after 100000 bytes' on a truncate -s 100000 /opt/cni/bin/flannel
cure cni-plugin-damaged
sick cni-plugin-not-executable 'mode 0644' on a chmod 0644 /opt/cni/bin/portmap
cure cni-plugin-not-executable
# Byte 18 of a program names the processor: here MIPS.
sick cni-plugin-for-others 'this machine is' on a sh -c 'printf "\010\0" | dd of=/opt/cni/bin/bridge bs=1 seek=18 conv=notrunc 2>/dev/null'
cure cni-plugin-for-others
sick cni-plugins-noexec 'noexec /opt/cni/bin/flannel' on a mount -o remount,noexec /opt
cure cni-plugins-noexec

on a rm /opt/cni/bin/bridge
sick cni-folder-read-only 'disk/opt/cni/bin: ro' on a mount -o remount,ro /opt
want_eq 'it causes what is missing' cni-folder-read-only "$(finding cni-plugin-missing | jq -r .caused_by)"
cure cni-folder-read-only
install

sick cni-conf-of-others '10-containerd-net.conflist: plugins bridge host-local' on a sh -c '
	echo "{\"name\":\"x\",\"cniVersion\":\"1.0.0\",\"plugins\":[{\"type\":\"bridge\",\"ipam\":{\"type\":\"host-local\"}}]}" \
		>/etc/cni/net.d/10-containerd-net.conflist'
cure cni-conf-of-others
sick cni-conf-invalid 'it is empty' on a truncate -s 0 /etc/cni/net.d/10-flannel.conflist
cure cni-conf-invalid
sick cni-conf-invalid 'byte-order mark' on a sed -i '1s/^/\xef\xbb\xbf/' /etc/cni/net.d/10-flannel.conflist
cure cni-conf-invalid

sick cni-conf-invalid 'must end with .conflist' on a cp /etc/cni/net.d/10-flannel.conflist /etc/cni/net.d/05-list.conf
cure cni-conf-invalid
echo '{"name":"x","cniVersion":"1.0.0","type":"flannel"}' >"$T/one.json"
sick cni-conf-invalid '05-one.conflist: invalid' on a cp "$T/one.json" /etc/cni/net.d/05-one.conflist
cure cni-conf-invalid

on a mount -t tmpfs -o size=64k,nr_inodes=100 tmpfs /var/lib/cni 2>/dev/null ||
	on a sh -c 'mkdir /var/lib/cni; mount -t tmpfs -o size=1m,nr_inodes=100 tmpfs /var/lib/cni'
sick disk-full 'disk/var/lib/cni: rw free 0 KiB' on a sh -c '! dd if=/dev/zero of=/var/lib/cni/big 2>/dev/null'
on a rm /var/lib/cni/big
sick inodes-used-up 'no inodes' on a sh -c '! seq 200 | (cd /var/lib/cni && xargs -n 1 touch) 2>/dev/null'
