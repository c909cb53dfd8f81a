#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `loden why` at the ends of a way: routes and sockets in pods, neighbour discovery, and a client outside.
. "$(dirname "$0")/why.sh"

WHY_DUAL=1
WHY_CONF='{"Network":"10.244.0.0/16","EnableIPv6":true,"IPv6Network":"fd00:10:244::/56","Backend":{"Type":"vxlan"}}'
watched_nodes
A6=$(cat "$T/a1.ip6") B6=$(cat "$T/b1.ip6")
with_rights() { FEW=--no-new-privs && both "$@"; }

echo '--- sockets'
want_verdict 1 '\[port-closed].*TCP port 81.* ports: 80$' with_rights "$A" "$B:81"
on_bg b local ip netns exec b1 /usr/bin/python3 -c 'import socket, time
all = [socket.create_server(at) for at in (("127.0.0.1", 82), ("0.0.0.0", 83), ("0.0.0.0", 84))]
all[2].setsockopt(socket.IPPROTO_IP, 21, 255); time.sleep(99)'
wait_for 10 'it listens' in_pod b1 sh -c 'ss -Hltn | grep :83'
want_verdict 1 "\[listen-address].*82 .* 127.0.0.1, not to $B" with_rights "$A" "$B:82"
wait_for 10 'IPv6 works' why "$A6" "$B6"
want_verdict 1 '\[listen-address].*83 .* 0.0.0.0 \(IPv4\)' with_rights "$A6" "[$B6]:83"
in_pod b1 sysctl -qw net.ipv4.icmp_echo_ignore_all=1
want_verdict 3 '\[ping-ignored]' with_rights "$A" "$B"

echo '--- routes'
vpn() { in_pod "$1" sh -ec "ip link add vpn up type veth peer name vpn2; ip link set vpn2 up; ip route add ${2%.*}.0/24 dev vpn"; }
vpn b1 "$A"
want_verdict 1 "\[pod-route-conflict].*pod $B, route ${A%.*}.0/24 .* vpn instead of eth0" with_rights "$A" "$B:80"
in_pod b1 ip link del vpn
vpn a1 "$B"
want_verdict 1 "\[pod-route-conflict].*pod $A, route ${B%.*}.0/24 .* vpn instead of eth0" why "$A" "$B:80"
in_pod a1 sh -ec "ip link del vpn; ip route add prohibit $B"
want_verdict 1 "\[pod-route-missing].*$A .* $B .* prohibit" why "$A" "$B:80"
in_pod a1 ip route del prohibit "$B"

echo '--- neighbour discovery'
rule a input 'iifname cni0 icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } drop'
on a ip -6 neigh flush dev cni0
in_pod a1 ip -6 neigh flush dev eth0
want_verdict 1 '\[ndp-dropped].*chain inet x c' why "$A6" "[$B6]:80"
rule

echo '--- a client outside'
CLIENT=192.168.77.254
on a nft "table ip port { chain c { type nat hook prerouting priority 0; tcp dport 30080 dnat to $B:80; }
	chain m { type nat hook postrouting priority 0; ct status dnat masquerade; }; }"
want_verdict 3 '\[upstream-untested].*port 30080 .* replies get there' in_agent $CLIENT 192.168.77.1:30080
rule a forward "iifname eth0 ip saddr $CLIENT drop"
want_verdict 1 '\[firewall-drop].*handle 2 in chain inet x c .* 30080' in_agent $CLIENT 192.168.77.1:30080
rule
want_verdict 1 '\[port-closed].*NodePort .* 30081' \
	in_agent $CLIENT 192.168.77.1:30081
on a nft add rule ip port c tcp dport 30082 dnat to "${A%.*}.77:80"
on a ip neigh add "${A%.*}.77" lladdr 02:00:00:00:00:77 dev cni0
want_verdict 1 "\[stale-dnat-rule].*cni0 .* ${A%.*}.77" in_agent $CLIENT 192.168.77.1:30082
on_bg a direct ip netns exec a1 "$BUILD/tests/netns/tcp_probe" serve 85
wait_for 10 'a1 listens' on a "$BUILD/tests/netns/tcp_probe" ask "$A" 85
want_verdict 1 "\[client-route-missing].*$CLIENT" in_agent $CLIENT "$A:85"
ip route add "$A" via 192.168.77.1
want_match 'with a route, pings from the pod get answers' '^probe/client-pod answer' "$(in_agent $CLIENT "$A:85" --facts)"
want_verdict 3 '\[upstream-untested].*via eth0' in_agent $CLIENT "$A:85"
ip route del "$A"
on_bg a hidden "$BUILD/tests/netns/tcp_probe" serve 30080
wait_for 10 'the node listens' on a sh -c 'ss -Hltn | grep -q :30080'
want_verdict 3 '\[port-shadowed].*30080' in_agent $CLIENT 192.168.77.1:30080
stop hidden
want_no_match 'no link stays' vethwhy "$(must on a ip link)"

echo '--- a pod asks its own Service; an address of the node that is only for its link'
on_bg a own ip netns exec a1 "$BUILD/tests/netns/tcp_probe" serve 80
on a nft add rule ip port c ip daddr 10.96.0.9 dnat to "$A"
wait_for 10 'it reaches itself' in_pod a1 "$BUILD/tests/netns/tcp_probe" ask 10.96.0.9 80
want_exit 'and why sees that' 0 in_agent "$A" 10.96.0.9:80
on a ip address add 169.254.20.10/32 dev lo
want_exit 'as that of NodeLocal DNSCache' 0 why "$A" 169.254.20.10

echo '--- what the kernel counts'
want_verdict 1 '\[kernel-drop].*TCPMinTTLDrop' with_rights "$A" "$B:84"

echo '--- a machine outside has an address of the pods'
ip address add "${A%.*}.53/32" dev lo
want_verdict 1 "\[network-overlap].*${A%.*}.53" why "${A%.*}.53"

echo '--- what differs from a probe that passes'
# This server takes only queries whose checksum is complete, as if a card had spoilt the others.
on_bg b dns ip netns exec b1 /usr/bin/python3 -c 'import socket, struct
raw, udp = socket.socket(type=socket.SOCK_RAW, proto=17), socket.socket(type=socket.SOCK_DGRAM)
udp.bind(("", 53))
while p := raw.recv(999):
    summed = p[12:20] + b"\0\21" + p[24:26] + p[20:] + bytes(len(p) % 2)
    if int.from_bytes(summed, "big") % 0xffff == 0:
        udp.sendto(p[28:30] + b"\x81\x80" + p[32:], (socket.inet_ntoa(p[12:16]), struct.unpack("!H", p[20:22])[0]))'
wait_for 10 'it listens' in_pod b1 sh -c 'ss -Hlun | grep :53'
want_verdict 1 '\[checksum-offload].*6 of 24' why "$B:53/udp"
# pausing_server SECONDS: pauses after its fourth reply, as on a busy node
pausing_server() {
	stop dns
	on_bg b dns ip netns exec b1 /usr/bin/python3 -c 'import itertools, socket, sys, time
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(("", 53))
for number in itertools.count():
    query, client = udp.recvfrom(999)
    if number == 4:
        time.sleep(int(sys.argv[1]))
    udp.sendto(query[:2] + b"\x81\x80" + query[4:], client)' "$1"
	wait_for 10 'it listens' in_pod b1 sh -c 'ss -Hlun | grep :53'
}
pausing_server 1
want_exit 'late replies are no packet loss' 0 why "$A" "$B:53/udp"
pausing_server 60
want_verdict 1 '\[packet-loss].*20 of 24' why "$A" "$B:53/udp"
on a ip route add 203.0.113.0/24 via $CLIENT
ip address add 203.0.113.9/32 dev lo
nft 'table ip far { chain c { type filter hook input priority 0; tcp dport 81 drop; }; }'
want_verdict 1 '\[port-filtered].*203.0.113.0/24' why 203.0.113.9:81
on a sh -ec "ip link add vpn up type veth peer name vpn2; ip link set vpn2 up
	ip route add default dev vpn table 51
	ip rule add priority 10 fwmark 7 table 51"
rule a prerouting "ip saddr $A meta mark set 7"
want_verdict 1 '\[ip-rule].*vpn on this node.* mark 0x7.* rule 10' why "$A" 192.168.77.1:30080
