#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Prints the README's example of `loden why`: two nodes with a pod each, and the first has the default
# rules of ufw. Run it as root after ./dev build.
. "$(dirname "$0")/../../tests/netns/lib.sh"

# node NAME: a node with an agent and a pod; prints the pod's address
node() {
	node_add "$1"
	agent_start "$1"
	wait_for 10 "$1 is ready" on "$1" loden status >&2
	on "$1" ip netns add pod
	echo '{"cniVersion":"1.0.0","name":"cbr0","type":"flannel","delegate":{"isDefaultGateway":true}}' |
		on "$1" env CNI_COMMAND=ADD CNI_CONTAINERID=pod CNI_NETNS=/run/netns/pod CNI_IFNAME=eth0 \
			CNI_PATH="$BUILD/cni" "$BUILD/cni/flannel" | jq -r '.ips[0].address | split("/")[0]'
}

etcd_start >&2
etcd_conf '{"Network":"10.244.0.0/16","SubnetMax":"10.244.2.0","Backend":{"Type":"vxlan"}}'
from=$(node a) to=$(node b)
wait_for 10 'the pods can talk' on a loden why "$from" "$to" >&2
on a iptables-nft-restore <"$ROOT/tests/netns/firewalls/ufw.iptables"
wait_for 10 'the agent has added its accept rules' on a sh -c 'iptables-nft -S FORWARD | grep loden' >&2

echo "\$ loden why $from $to"
on a loden why "$from" "$to" || :
