#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Firewalls that drop packets of pods.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/firewall.sh"

healthy_node a
etcd_peer 10.244.250.0/24 192.168.77.9 02:00:00:00:00:99
wait_for 5 'the agent knows another node' on a bridge fdb show dev flannel.1 dst 192.168.77.9
own_etc a
listen a 6443 10250

# Rules beside which everything works
for set in docker.iptables kube-proxy.iptables kube-proxy.nft cilium.iptables calico.iptables; do
	load "$set"
	wait_for 5 "$set: no firewall is accused" nothing_dropped
	on a nft flush ruleset
done

# Docker and UFW drop forwarded packets, too, but the agent adds its accepts to their chain.
load docker.iptables
wait_for 5 'the agent adds its accepts' accepted a
well pods-not-forwarded 'beside Docker'

on a nft flush ruleset
agent_stop a
sick pods-not-forwarded 'pods-out/ip/filter/FORWARD: .* by policy of iptables' on a iptables-nft -P FORWARD DROP
heed pods-not-forwarded
well pods-not-forwarded 'the remedy helps'
on a nft flush ruleset

sick pods-not-forwarded 'by chain filter_FWD_public of firewalld' load firewalld.nft
want_match 'the remedy for firewalld' "policy=loden-pods --add-rich-rule='rule family=ipv4 source address=10.244.0.0/16 accept'" \
	"$(remedy pods-not-forwarded)"
# The rule that it makes. firewall/firewalld runs it with the real firewalld.
on a nft 'add chain inet firewalld filter_FWD_policy_loden-pods { ip saddr 10.244.0.0/16 accept; }
	insert rule inet firewalld filter_FWD_public jump filter_FWD_policy_loden-pods'
well pods-not-forwarded 'the remedy helps'
want_match "the node's ports stay closed" 'zone=trusted --change-source=10.244.0.0/16' "$(remedy pods-to-node-closed)"
on a nft 'add chain inet firewalld filter_IN_trusted { accept; }
	insert rule inet firewalld filter_INPUT_ZONES ip saddr 10.244.0.0/16 goto filter_IN_trusted'
well pods-to-node-closed 'the remedy helps'
on a nft flush ruleset

on a cp "$ROOT/tests/support/netns/firewalls/nftables.nft" /etc/nftables.conf
load_at_boot a nftables
sick pods-not-forwarded 'inet/filter/forward: .* by policy of nftables' on a nft -f /etc/nftables.conf
heed pods-not-forwarded
heed pods-to-node-closed
well pods-not-forwarded 'the remedy helps'
well pods-to-node-closed 'the remedy helps'
on a nft -f /etc/nftables.conf
well pods-not-forwarded 'the remedy survives a reload'
well pods-to-node-closed 'the remedy survives a reload'
on a nft flush ruleset

# The names are those of iptables, but the rules come from nftables.conf.
echo 'table filter { chain OUTPUT { type filter hook output priority 0; udp dport 8472 drop; }; }' |
	on a tee /etc/nftables.conf >/dev/null
sick vxlan-sending-closed 'vxlan-out/ip/filter/OUTPUT' on a nft -f /etc/nftables.conf
heed vxlan-sending-closed
on a nft flush ruleset
on a nft -f /etc/nftables.conf
well vxlan-sending-closed 'the remedy survives a reboot'
on a sh -c 'nft flush ruleset; rm /etc/nftables.conf'

sick pods-to-node-closed 'pods-to-api/ip/filter/INPUT: .* by chain INPUT' on a iptables-nft -A INPUT -i cni0 -j REJECT
heed pods-to-node-closed
well pods-to-node-closed 'the remedy helps'
on a nft flush ruleset

# Packets that the node sends
sick vxlan-sending-closed 'vxlan-out/ip/filter/OUTPUT' on a iptables-nft -P OUTPUT DROP
heed vxlan-sending-closed
well vxlan-sending-closed 'the remedy helps'
heed node-to-pods-closed
well node-to-pods-closed 'the remedy helps'
