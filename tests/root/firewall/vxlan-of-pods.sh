#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A pod sends VXLAN packets of its own. With the cluster's VNI they do not leave its node, so it cannot
# pose as another pod. Another VNI works, and so does any VNI between pods. The guard's rules are
# compared by content.
. "$(dirname "$0")/../../support/netns/pods.sh"

# tunnel WHERE VNI REMOTE ADDRESS: a VXLAN link on the cluster's port, in place of the last one
tunnel() {
	$1 ip link del vx 2>/dev/null || :
	$1 ip link add vx type vxlan id "$2" dstport 8472 remote "$3" dev eth0
	$1 ip link set vx up
	$1 ip addr add "$4" dev vx
}

a1='in_pod a1' b1='in_pod b1'

# poses ADDRESS LINK: how many of three pings with a false source get through that link of b into b1
poses() {
	tunnel "$a1" 1 "$1" 10.244.250.5/32
	$a1 ip route add "$(cat "$T/b1.ip")" dev vx
	$a1 ip neigh add "$(cat "$T/b1.ip")" lladdr "$(on b cat "/sys/class/net/$2/address")" dev vx
	$b1 nft 'flush ruleset; add table ip t; add chain ip t c { type filter hook prerouting priority 0; }
		add rule ip t c ip saddr 10.244.250.5 counter'
	$a1 ping -qnc 3 -i 0.2 -W 0.5 "$(cat "$T/b1.ip")" >/dev/null || :
	$b1 nft -j list ruleset | jq '[.. | .counter? // empty | .packets] | add'
}

etcd_start
etcd_conf "$DUAL_CONF"
ip addr add fd77::fe/64 dev sw nodad
i=0
for n in a b far; do
	i=$((i + 1))
	node_add $n $i
	on $n ip addr add "fd77::$i/64" dev eth0 nodad
	on $n ip route add default via fd77::fe
done
on b ip addr add 192.168.77.22/24 dev eth0
agent_start a --ip-masq --vxlan-guard=false
agent_start b --ip-masq --iface=192.168.77.2
for n in a b; do
	wait_for 30 "$n is ready" works $n ipv6
	pod_add $n ${n}1
done
for ip in ip ip6; do
	wait_for 30 'pods reach each other' in_pod a1 ping -qnc 1 -W 1 "$(cat "$T/b1.$ip")"
done

want_eq 'without the guard on its node a pod poses as another' 3 "$(poses 192.168.77.2 flannel.1)"
want_eq 'by IPv6, too' 3 "$(poses fd77::2 flannel-v6.1)"
agent_stop a
agent_start a --ip-masq
wait_for 30 'a has its guard' on a nft list chain ip6 loden_peers pods
wait_for 30 'and is ready' settled a
want_eq 'with the guard it does not' 0 "$(poses 192.168.77.2 flannel.1)"
want_eq 'nor by an address that b does not publish' 0 "$(poses 192.168.77.22 flannel.1)"
want_eq 'nor by IPv6' 0 "$(poses fd77::2 flannel-v6.1)"
on a nft 'add table ip service; add chain ip service c { type nat hook prerouting priority -100; }
	add rule ip service c ip daddr 10.96.0.9 dnat to 192.168.77.2'
want_eq 'nor through a Service' 0 "$(poses 10.96.0.9 flannel.1)"
on a nft 'add chain ip loden_peers more' # the agent looks now, and not at its next audit
reports_forged_packets() { on a loden status | grep -q 'Pods sent [0-9]* packets that look like'; }
wait_for 30 'the status names the packets' reports_forged_packets

tunnel "$a1" 7 192.168.77.3 172.30.0.1/24
tunnel 'on far' 7 192.168.77.1 172.30.0.3/24
on far nft 'add table ip t; add chain ip t c { type filter hook input priority 0; }
	add rule ip t c iifname vx ip saddr 172.30.0.1 counter'
$a1 ip neigh add 172.30.0.3 lladdr "$(on far cat /sys/class/net/vx/address)" dev vx
$a1 ping -qnc 3 -i 0.2 -W 0.5 172.30.0.3 >/dev/null || : # no answer passes the masquerading
want_eq 'another VNI reaches another machine' 3 "$(on far nft -j list ruleset | jq '[.. | .packets? // empty] | add')"
tunnel "$a1" 1 "$(cat "$T/b1.ip")" 172.30.0.1/24
tunnel "$b1" 1 "$(cat "$T/a1.ip")" 172.30.0.2/24
want_exit 'pods have a network with the same VNI' 0 in_pod a1 ping -qnc 1 -W 10 172.30.0.2

# As many rules, with the same comment.
rule='add rule ip loden_peers input udp dport 8472 drop comment "loden guard 8472 vni 1 3";'
on b nft "flush chain ip loden_peers input; $rule $rule $rule $rule"
wait_for 30 'other rules in the guard are repaired' in_pod a1 ping -qnc 1 -W 1 "$(cat "$T/b1.ip")"
want_match 'and named' 'plan.repair.*nft_chain.set ip loden_peers input .*rule 1 differs.*comm="nft"' "$(agent_log b)"
