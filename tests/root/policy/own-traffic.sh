#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Neither node counts, logs or records what `why` sends, in both IP families and policy modes. A pod that imitates the
# probes is recorded and counted.
. "$(dirname "$0")/../kube/policies.sh"

# observed NODE: its drop counts, drop log, connections and history
observed() {
	fact "$1" '.network_policy.denied | tostring'
	agent_log "$1" | sed -n '/policy\.\(would_\)\?drop/p'
	must on "$1" loden flows | sed -n '/shop\//p'
	must on "$1" loden flows --since 1h --all | sed -n '/shop\//p'
}

# ask CODE FROM TO: inside the client, and as in the agent's pod, which injects the packets
ask() {
	want_exit "why $2 $3" "$1" on a loden why "$2" "$3"
	want_exit 'also with injected packets' "$1" \
		on a setpriv --bounding-set=-all,+net_admin,+net_raw,+dac_override loden why "$2" "$3"
}

# ask_all LOCAL REMOTE: the exit codes for a denied port on the same node, and on the other one
ask_all() {
	for node in a b; do observed $node; done >"$T/before"
	ask 0 "$(cat "$T/a1.ip")" "$(cat "$T/b1.ip"):80"
	ask 0 "$(cat "$T/a1.ip6")" "[$(cat "$T/b1.ip6")]:80"
	ask 0 "$(cat "$T/a1.ip")" "$(cat "$T/a2.ip"):80"
	ask "$1" "$(cat "$T/a1.ip")" "$(cat "$T/a2.ip"):81"
	ask "$2" "$(cat "$T/a1.ip6")" "[$(cat "$T/b1.ip6")]:81"
	ask 0 "$(cat "$T/a1.ip")" 192.168.77.2:30080
	ask 0 "$(cat "$T/a1.ip")" 192.168.77.2:30082
	ask "$2" "$(cat "$T/a1.ip")" 192.168.77.2:30081
	want_exit 'why from the node' 0 on a loden why "$(cat "$T/b1.ip"):80"
	sleep 9 # two rounds of flow history
	want_eq 'nothing is observed' "$(cat "$T/before")" "$(for node in a b; do observed $node; done)"
}

IMITATE='import socket, sys
v6 = ":" in sys.argv[1]
s = socket.socket(socket.AF_INET6 if v6 else socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(*((socket.IPPROTO_IPV6, socket.IPV6_UNICAST_HOPS) if v6 else (socket.SOL_IP, socket.IP_TTL)), 255)
s.bind((sys.argv[3], 0xfed0))
s.sendto(b"?", (sys.argv[1], int(sys.argv[2])))'

# imitate POD ADDRESS PORT [SOURCE]: sends a datagram with the hop limit and the source port of a probe
imitate() { in_pod "$1" /usr/bin/python3 -c "$IMITATE" "$2" "$3" "${4:-}"; }

recorded() { # NODE PORT
	on "$1" loden flows --since 1h --all | grep " $2/udp "
}

has_dropped() { # NODE COUNT
	[ "$(fact "$1" .network_policy.denied.ingress)" = "$2" ]
}

is_enforcing() { # NODE
	[ "$(fact "$1" .network_policy.mode)" = on ] && in_force "$1" 1
}

policy_cluster
# Linux announces a new bridge with two IGMP reports. These go on for the whole test, and must not be observed either.
for node in a b; do on $node sysctl -qw net.ipv4.igmp_qrv=250; done
policy_mode audit
printf 1d >"$T/flow-history"
namespace shop ''
for node in a b; do kube_agent_start $node --ip-masq; done
for node in a b; do wait_for 20 "$node is ready" settled $node; done
pod shop a1 '"app":"web"'
pod shop a2 '"app":"db"'
pod shop b1 '"app":"db"'
policy shop db '{podSelector: {matchLabels: {app: db}}, ingress: [{ports: [{port: 80}]}]}'
for node in a b; do wait_for 10 "$node has the policy" in_force $node 1; done

# NodePorts on b, as kube-proxy makes them. One leads back to a.
on b nft -f - <<END
table ip proxy {
	chain pre {
		type nat hook prerouting priority -100
		tcp dport 30080 dnat to $(cat "$T/b1.ip"):80
		tcp dport 30081 dnat to $(cat "$T/b1.ip"):81
		tcp dport 30082 dnat to $(cat "$T/a2.ip"):80
		udp dport 30000-30009 dnat to $(cat "$T/b1.ip")
	}
	chain post { type nat hook postrouting priority 90; ct status dnat masquerade; }
}
END

echo '--- audit'
ask_all 0 0

echo '--- on'
policy_mode on
for node in a b; do wait_for 15 "$node enforces it" is_enforcing $node; done
ask_all 1 1

echo '--- a pod imitates the probes'
imitate a1 "$(cat "$T/b1.ip")" 7000
imitate a1 "$(cat "$T/b1.ip6")" 7001
imitate a1 "$(cat "$T/a2.ip")" 7002
wait_for 10 'the other node counts both drops' has_dropped b 2
wait_for 10 'its own node counts the third' has_dropped a 1
for port in 7000 7001 7002; do wait_for 15 "a records port $port" recorded a $port; done
for port in 7000 7001; do wait_for 15 "b records port $port" recorded b $port; done
want_match 'flows lists it' ' 7000/udp ' "$(on a loden flows)"

echo '--- at a NodePort'
want_match 'why has announced a' 192.168.77.1 "$(on b nft list set ip loden probing_nodes)"
imitate a1 192.168.77.2 30000
wait_for 15 'its pod is recorded all the same' recorded b 30000
on api /usr/bin/python3 -c "$IMITATE" 192.168.77.2 30001 ''
wait_for 15 'so is a load balancer with that TTL' recorded b 30001
on b nft flush set ip loden probing_nodes
for name in a1 b1; do imitate $name 192.168.77.2 65231; done
want_no_match 'no pod can announce' elements "$(must on b nft list set ip loden probing_nodes)"
wait_for 10 'both drops are counted' has_dropped b 4

echo '--- a declared pod of the test stays subject to policies'
want_exit 'an invalid address is refused' 2 on a loden connectivity declare nonsense
want_exit 'a1 is declared' 0 on a loden connectivity declare "$(cat "$T/a1.ip")"
for _ in 1 2; do imitate a1 "$(cat "$T/b1.ip")" 5023; done
sleep 2
want_no_match 'its packets are dropped' 5023 "$(must cat "$T/serve-b1.log")"
want_exit 'and not counted, nor is the repeated one' 0 has_dropped b 4

echo "--- with the address of a Service probe, or of another node's pod"
policy_mode off
wait_for 15 'source addresses are no longer checked' no_tables a
for source in 10.244.1.250 10.244.2.99; do
	on a sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.cni0.rp_filter=0
	in_pod a2 ip address add $source/32 dev eth0
	imitate a2 "$(cat "$T/a1.ip")" 7003 $source
	want_match "$source is counted" "$source .* 7003" "$(on a nft list set ip loden_flows seen)"
done
