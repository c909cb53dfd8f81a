#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Ten nodes are healthy, and each is unusual in its own way. Neither status, nor doctor, nor why raises an alarm.
. "$(dirname "$0")/why.sh"
. "$(dirname "$0")/lib.sh"

NODES='bridged routed uplinks cache strict mirrored gateway natted docker jumbo'
OUTSIDE=198.51.100.7 SERVICE=10.96.0.50
probe=$BUILD/tests/netns/tcp_probe

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan","VNI":4096,"Port":4789,"MTU":1500}}'
sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.sw.send_redirects=0
sysctl -qw net.bridge.bridge-nf-call-iptables=0 || :
ip address add $OUTSIDE/32 dev lo
for node in $NODES plain; do node_add "$node"; done
on_bg plain far nsenter -t $$ -n "$probe" serve 80

# The uplink is a bridge with a virtual machine on it, as with Proxmox.
on bridged sh -ec 'ip link add vmbr0 up type bridge; ip -4 address flush dev eth0; ip link set eth0 master vmbr0
	ip address add 192.168.77.1/24 dev vmbr0; ip route add default via 192.168.77.254
	ip tuntap add tap100i0 mode tap; ip link set tap100i0 master vmbr0 up'
# The address has no network, as with Hetzner: all goes through the router.
on routed sh -ec 'ip -4 address flush dev eth0; ip address add 192.168.77.2/32 dev eth0
	ip route add 192.168.77.254 dev eth0; ip route add default via 192.168.77.254'
# A second uplink has a default route and a table of its own.
ip link add lte up type veth peer name wwan0 netns "$(cat "$T/uplinks.node")"
on uplinks sh -ec 'ip link set wwan0 up; ip address add 100.70.0.2/24 dev wwan0; ip rule add from 100.70.0.2 lookup 7
	ip route add default via 100.70.0.1 metric 700; ip route add default via 100.70.0.1 table 7'
# NodeLocal DNSCache has the address of a Service, whose packets are not tracked.
on cache sh -ec 'ip link add nodelocaldns type bridge; ip address add 10.96.0.10/32 dev nodelocaldns
	iptables -t raw -A PREROUTING -d 10.96.0.10 -p udp --dport 53 -j NOTRACK
	iptables -t raw -A OUTPUT -s 10.96.0.10 -p udp --sport 53 -j NOTRACK'
# A firewall drops all but what is needed, with sets and maps.
on strict nft 'table inet fw {
	set nodes { type ipv4_addr; flags interval; elements = { 192.168.77.0/24 }; }
	chain i { type filter hook input priority 0; policy drop; ct state vmap { established : accept, invalid : drop }
		iifname { lo, cni0, flannel.4096 } accept; ip saddr @nodes udp dport 4789 accept; }
	chain f { type filter hook forward priority 0; policy drop; ct state established,related accept
		iifname vmap { cni0 : accept, flannel.4096 : accept }; }
	chain o { type filter hook output priority 0; policy drop; ct state established,related accept
		oifname { lo, cni0, flannel.4096 } accept; ip daddr @nodes accept; }; }'
# An IDS gets a copy of each packet.
on mirrored sh -ec 'ip link add ids0 up type veth peer name ids1; ip link set ids1 up; tc qdisc add dev eth0 clsact
	tc filter add dev eth0 ingress u32 match u32 0 0 action mirred egress mirror dev ids0
	tc filter add dev eth0 egress u32 match u32 0 0 action mirred egress mirror dev ids0'
# Pods leave with an address of their own, private addresses stay in, and strangers are banned.
# shellcheck disable=SC2016 # of the inner shell
on gateway sh -ec 'ip address add 192.168.77.111/32 dev eth0; ip route add blackhole 10.0.0.0/8
	iptables -t nat -A POSTROUTING -s 10.244.0.0/16 ! -d 10.244.0.0/16 -j SNAT --to 192.168.77.111
	ipset create banned hash:ip; ipset add banned 203.0.113.9
	for chain in INPUT FORWARD; do iptables -I $chain -m set --match-set banned src -j DROP; done'
# It is behind 1:1 NAT, and announces its public address.
node_add router 8
ip link set sw-natted netns "$(cat "$T/router.node")"
on natted sh -ec 'ip -4 address flush dev eth0; ip address add 10.65.40.139/24 dev eth0; ip route add default via 10.65.40.1'
on router sh -ec 'ip link set sw-natted up; ip address add 10.65.40.1/24 dev sw-natted; sysctl -qw net.ipv4.ip_forward=1
	iptables -t nat -A PREROUTING -d 192.168.77.8 -j DNAT --to 10.65.40.139
	iptables -t nat -A POSTROUTING -o eth0 -j SNAT --to 192.168.77.8'
# Docker runs there, too.
on docker sh -ec 'ip link add docker0 up type bridge; ip address add 172.17.0.1/16 dev docker0'
on docker iptables-nft-restore <"$ROOT/tests/support/netns/firewalls/docker.iptables"
# Its uplink takes larger frames than the overlay sends.
ip link set sw-jumbo mtu 9000
on jumbo ip link set eth0 mtu 9000

for node in $NODES plain; do
	# shellcheck disable=SC2046 # flags, or none
	agent_start "$node" --ip-masq $([ "$node" != natted ] || echo --iface=eth0 --public-ip=192.168.77.8)
done
for node in $NODES plain; do
	wait_for 30 "$node is ready" on "$node" loden status
	pod_add "$node" "${node}1"
done
B=$(cat "$T/plain1.ip")
on_bg plain web ip netns exec plain1 "$probe" serve 80

# An agent watches eight others.
has_measured() {
	[ "$(fact "$1" .pods_cut_off.ipv4) $(on "$1" loden nodes | grep -c ' yes ')" = 'false 8' ]
}
# look NODE: leaves what the commands say in $T/NODE.said
look() {
	on "$1" loden doctor --json >"$T/$1.json" || :
	for to in "$B:80" "$SERVICE:80" "$OUTSIDE:80"; do
		# shellcheck disable=SC2086 # as in the agent's pod, and with all rights
		for rights in $FEW --no-new-privs; do
			on "$1" setpriv "$rights" loden why "$(cat "$T/${1}1.ip")" "$to" >"$T/$1.why" || cat "$T/$1.why"
		done
	done >"$T/$1.said"
}
for node in $NODES; do
	on "$node" iptables -t nat -A PREROUTING -d $SERVICE -j DNAT --to "$B"
	for to in "$B" $SERVICE $OUTSIDE; do wait_for 10 "$node: a pod reaches $to" in_pod "${node}1" "$probe" ask "$to" 80; done
done
for node in $NODES; do wait_for 20 "$node: its agent has measured" has_measured "$node"; done
looks=
for node in $NODES; do
	look "$node" &
	looks="$looks $!"
done
# shellcheck disable=SC2086 # a list
wait $looks
for node in $NODES; do
	want_match "$node: status" '^READY +all routes and rules are in place' "$(on "$node" loden status)"
	want_eq "$node: without a note" '' "$(fact "$node" '.notes[]')"
	cp "$T/$node.json" "$T/doctor.json"
	want_eq "$node: doctor" '' "$(network_findings)"
	want_eq "$node: why" '' "$(must cat "$T/$node.said")"
done
