#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A node behind NAT publishes its private address. Its peer does not claim that all is well, and its advice works.
# seldom: it waits for probes, and for a resync
. "$(dirname "$0")/../../support/netns/pods.sh"

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
node_add a 1
node_add b 2
sysctl -qw net.ipv4.ip_forward=1
ip link set sw-b nomaster
ip addr add 10.9.0.1/24 dev sw-b
on b ip -4 addr flush dev eth0
on b ip addr add 10.9.0.2/24 dev eth0
on b ip route add default via 10.9.0.1
iptables-nft -t raw -A PREROUTING -i sw -d 10.9.0.0/24 -j DROP
iptables-nft -t nat -A PREROUTING -d 198.51.100.2 -j DNAT --to 10.9.0.2
iptables-nft -t nat -A POSTROUTING -s 10.9.0.2 -j SNAT --to 198.51.100.2
for node in a b; do
	agent_start $node --ip-masq
	wait_for 15 "$node is ready" settled $node
	pod_add $node ${node}1
done

wait_for 60 'a notices the unknown sender' has_condition a strangers-dropped
wait_for 30 'its headline has the silence' on a sh -c 'loden status | head -n 1 | grep "no other node has answered"'
want_match 'the first advice' '^# .*--public-ip' \
	"$(fact a '.conditions[] | select(.id == "strangers-dropped") | .remedy[0]')"
wait_for 60 'b reports the loss' has_condition b all-nodes-lost
trace=$(on b loden status | head -n 3 | sed -n 's/^do  *//p')
want_match 'and the command that traces it, within three lines' '^loden why ' "$trace"
# shellcheck disable=SC2086 # a command
want_match 'which names the port' 'UDP port 8472' "$(on b $trace | tee /dev/stderr)"

agent_stop b
agent_start b --ip-masq --iface=eth0 --public-ip=198.51.100.2
wait_for 20 'with the advice, the same pods reach each other' pings a1 b1
