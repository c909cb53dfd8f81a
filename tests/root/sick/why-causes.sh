#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# seldom: it takes 40 s
# The real kernel loses packets for the reasons in src/diag/core/why/counters.c, and `loden why`
# names each. Limits of the
# whole machine are not touched: those of conntrack, neighbours, memory and processors.
. "$(dirname "$0")/why.sh"

watched_nodes
FEW=--no-new-privs
on_bg b sockets ip netns exec b1 /usr/bin/python3 -c 'import signal, socket, struct, sys
signed, full = socket.create_server(("", 81)), socket.create_server(("", 82), backlog=0)
signed.setsockopt(6, 14, struct.pack("H2x4s122xH4x80s", socket.AF_INET, socket.inet_aton(sys.argv[1]), 1, b"k"))
waiting = socket.create_connection(("127.0.0.1", 82))
deaf = socket.socket(type=socket.SOCK_DGRAM)
deaf.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
deaf.bind(("", 53))
for _ in range(9): deaf.sendto(bytes(999), ("127.0.0.1", 53))
half = socket.create_server(("", 83), backlog=0)
signal.pause()' "${A%.*}.0"
wait_for 10 'the pod listens' in_pod b1 sh -c 'ss -Hltn | grep :83'
agent_stop b # it would repair some of this
on b sysctl -qw net.bridge.bridge-nf-call-iptables=0 || :

# spoil LINK RULE: changes what comes in on node b
spoil() {
	on b nft "table netdev x { chain c { type filter hook ingress device $1 priority 0; $2; }; }"
}
inner() { spoil flannel.1 "ip daddr $B $1"; }
outer() { spoil eth0 "udp dport 8472 udp checksum set 0 $1"; }
chain() { on b nft "table ip x { chain c { type $1 hook $2 priority 0; $3; }; }"; }

# lost PORT WORDS [UNDO…]
lost() {
	want_verdict 1 "^BROKEN: .*\[kernel-drop].*$2" both "$A" "$B:$1"
	on b nft 'add table netdev x; delete table netdev x; add table ip x; delete table ip x'
	shift 2
	"$@"
}

echo '--- counters'
inner 'ip ttl set 1'
lost 80 'expired TTL'
inner 'ip length set 2000'
lost 80 'truncated'
inner 'tcp dport 80 tcp checksum set 1'
lost 80 'their checksum is wrong'
on b sysctl -qw net.ipv4.ipfrag_low_thresh=0 net.ipv4.ipfrag_high_thresh=0
inner 'ip frag-off set 0x2000'
lost 80 'reassembly'
outer 'udp dport set 8473'
lost 80 "overlay's UDP port"
on b ip route add "$B" dev cni0 mtu lock 600
chain filter output 'icmp type destination-unreachable drop'
lost 80 'DF is set' on b ip route del "$B"
chain nat postrouting "ip daddr $B tcp dport 80 snat to ${B%.*}.1:999"
lost 80 'conntrack insertion'
in_pod b1 ip rule add ipproto tcp sport 80 unreachable
lost 80 'no return route' in_pod b1 ip rule del ipproto tcp sport 80
in_pod b1 ip xfrm policy add dst "$B" dir in action block
lost 80 'IPsec rejects' in_pod b1 ip xfrm policy flush
lost 81 'TCP-MD5'
lost 82 'accept queue'
lost 53/udp 'receive buffer'
in_pod b1 sysctl -qw net.ipv4.tcp_syncookies=0
lost 83 'SYN cookies are off' in_pod b1 sysctl -qw net.ipv4.tcp_syncookies=1

echo '--- reasons'
printf '6.14\n%s\n' "$(uname -r)" | sort -CV && why "$A" "$B:84" --facts | grep -q '^dropped/' || exit 0
inner "ip saddr set ${B%.*}.1"
lost 80 'source address is local'
inner 'ip saddr set 255.255.255.255'
lost 80 'martian'
outer '@th,96,24 set 7'
lost 80 'their VNI'
outer '@th,64,8 set 0x09'
lost 80 'unknown flags'
outer "@th,176,48 set 0x$(on b cat /sys/class/net/flannel.1/address | tr -d :)"
lost 80 'the same MAC address'
outer 'ip ecn set ce'
lost 80 'ECN'
spoil "$(on b ls /sys/class/net/cni0/brif | grep -v loden)" 'ether saddr set 01:00:00:00:00:01'
lost 80 'source MAC'
