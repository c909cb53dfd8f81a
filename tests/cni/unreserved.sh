#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Somebody deletes reservations of running pods. No new pod gets their addresses until they have ended.
. "$(dirname "$0")/../netns/pods.sh"
STORE=/var/lib/cni/networks/cbr0

# starts POD N: the pod gets the Nth address of both subnets
starts() {
	pod_add a "$1"
	want_eq "$1 gets address $2" "10.244.1.$2 fd00::$2" "$(cat "$T/$1.ip" "$T/$1.ip6" | xargs)"
}

node_add a
on a mkdir -p /run/flannel
quiet on a tee /run/flannel/subnet.env <<-'END'
	FLANNEL_NETWORK=10.244.0.0/16
	FLANNEL_SUBNET=10.244.1.1/29
	FLANNEL_IPV6_NETWORK=fd00::/56
	FLANNEL_IPV6_SUBNET=fd00::1/64
	FLANNEL_MTU=1450
	FLANNEL_IPMASQ=true
END
starts a1 2
starts a2 3
# This one looks like a pod of the reference plugin.
on a sh -ec "ip link set $(veth_of a2) down; ip link set $(veth_of a2) name veth0 alias '' up"

echo '--- all reservations'
on a rm -r $STORE
starts a3 4

echo '--- one of the two of a pod'
on a sh -c "rm $STORE/fd00::4 $STORE/last_reserved_ip.*"
starts a4 5

echo '--- a full range'
starts a5 6
on a rm -r $STORE
on a ip netns add a6
want_exit 'it stays full' 1 plugin ADD a a6
want_match 'and says so' 'no IP addresses available' "$out"
pod_del a a3
starts a7 4
