#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Imitates Calico's CNI plugin, after cni-plugin/pkg/dataplane/linux: a routed veth, and the gateway 169.254.1.1.
set -eu
conf=$(cat)
result=$(echo "$conf" | /opt/cni/bin/host-local)
if [ "$CNI_COMMAND" != ADD ]; then
	echo "$result"
	exit
fi
link=cali$(echo "$CNI_CONTAINERID" | cut -c 1-11)
address=$(echo "$result" | jq -r '.ips[0].address | sub("/.*"; "/32")')
ip link add "$link" up address ee:ee:ee:ee:ee:ee mtu 1450 type veth peer name eth0 mtu 1450 netns "$CNI_NETNS"
sysctl -qw "net.ipv4.conf.$link.proxy_arp=1" "net.ipv4.neigh.$link.proxy_delay=0"
nsenter --net="$CNI_NETNS" sh -ec "ip address add $address dev eth0; ip link set eth0 up
	ip route add 169.254.1.1 dev eth0; ip route add default via 169.254.1.1"
ip route replace "$address" dev "$link"
jq -n --arg address "$address" '{cniVersion: "0.3.1", ips: [{version: "4", $address}]}'
