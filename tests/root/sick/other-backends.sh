#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# doctor and why on healthy nodes with udp, and with alloc, whose routes are in another table. The port of udp is
# guarded against strangers and pods, and a rule that closes it is named.
. "$(dirname "$0")/../../support/netns/pods.sh"
. "$(dirname "$0")/lib.sh"

is_healthy() { # BACKEND [FINDING]
	on a loden doctor --json >"$T/doctor.json" || :
	want_eq "$1: doctor finds no fault" "${2:-}" "$(network_findings)"
	want_exit "$1: why" 0 on a loden why "$a1" "$b1"
	want_no_match 'without a doubt' '^\?' "$out"
}

# forge COMMAND…: sends a packet from 10.244.250.5 to b1 into the port of b
forge() {
	"$@" /usr/bin/python3 -c 'import socket, struct, sys
head = struct.pack("!BBHIBBH4s4s", 0x45, 0, 28, 0, 64, 17, 0, bytes([10, 244, 250, 5]), socket.inet_aton(sys.argv[1]))
check = 0xffff - sum(struct.unpack("!10H", head)) % 0xffff
packet = head[:10] + struct.pack("!H", check) + head[12:] + struct.pack("!4H", 9, 9, 8, 0)
socket.socket(type=socket.SOCK_DGRAM).sendto(packet, ("192.168.77.2", 8285))' "$b1"
}

# arrived N: so many forged packets are in b1. The answer to a ping shows that the forwarder has got so far.
arrived() {
	pings a1 b1 && in_pod b1 nft list ruleset | grep "packets $1 "
}

start_agents() {
	for n in a b; do agent_start $n --ip-masq --audit-interval=1 "$@"; done
	for n in a b; do wait_for 10 "$n is ready" settled $n; done
}

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","SubnetMax":"10.244.199.0","Backend":{"Type":"udp"}}'
for n in a b; do node_add $n; done
start_agents --vxlan-guard=false
for n in a b; do pod_add $n ${n}1; done
all_ping 'with udp' a1 b1
a1=$(cat "$T/a1.ip") b1=$(cat "$T/b1.ip")
in_pod b1 nft 'add table ip t; add chain ip t c { type filter hook prerouting priority 0; }
	add rule ip t c ip saddr 10.244.250.5 counter'
forge command
forge in_pod a1
wait_for 5 'without the guard a stranger and a pod pose as another pod' arrived 2

for n in a b; do agent_stop $n; done
start_agents
all_ping 'with the guard' a1 b1
is_healthy udp
on a nft 'add table ip wall; add chain ip wall in { type filter hook input priority 0; }
	add rule ip wall in udp dport 8285 drop'
want_exit 'why: a rule closes the port' 1 on a loden why "$a1" "$b1"
want_match 'it is named' '\[firewall-drop].*ip wall in drops the overlay packets' "$(echo "$out" | head -n 2 | paste -s)"
cure vxlan-port-closed
forge command
forge in_pod a1
plain_status_has() { on "$1" loden status | grep "$2"; }
wait_for 10 'the guard drops the packet of the stranger' plain_status_has b '1 overlay packets from unknown source addresses'
wait_for 10 'and that of the pod' plain_status_has a 'Pods sent 1 packets'
want_exit 'neither has arrived' 0 arrived 2
"$BUILD/tests/netns/udp_probe" serve 8285 outside &
wait_for 5 'a pod may use that port of other machines' in_pod a1 "$BUILD/tests/netns/udp_probe" ask 192.168.77.254 8285 4000

for n in a b; do agent_stop $n; done
on a nft delete table ip wall
etcd_conf '{"Network":"10.244.0.0/16","SubnetMax":"10.244.199.0","Backend":{"Type":"alloc"}}'
start_agents
on a sh -c "ip rule add lookup 52 priority 5270; ip route add ${b1%.*}.0/24 via 192.168.77.2 table 52"
on b ip route replace "${a1%.*}.0/24" via 192.168.77.1
all_ping 'with alloc' a1 b1
is_healthy alloc agent-notes
want_match 'the only note is about the old pod' '^1 pod\(s\) keep the MTU 1472[^|]*$' "$(fact a '.notes | join("|")')"
