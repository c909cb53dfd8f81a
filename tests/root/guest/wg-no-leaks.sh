#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Never in clear, in both families. A capture on a node's wire shows no address of a pod: before the first handshake,
# while the link is down or deleted, the agent is dead, a peer has no key, or a stray route exists. Clear packets from
# such an address do not come in. Without the rules they do both. All else works as before.
. "$(dirname "$0")/../guest/lib.sh"
. "$(dirname "$0")/wg.sh"

# counted_on WHERE HOOK PRIORITY MATCH4 MATCH6: from now on `counted WHERE` prints how many packets have matched
counted_on() {
	$1 nft "add table inet t; delete table inet t; add table inet t; add counter inet t n
		add chain inet t c { type filter hook $2 priority $3; }
		add rule inet t c $4 counter name n; add rule inet t c $5 counter name n"
}

counted() {
	$1 nft list counter inet t n | sed -n 's/.*packets \([0-9]*\).*/\1/p'
}

# send: one packet in each family from a1 to b1, one from the node, and one to a Service. UDP needs no answer.
send() {
	in_pod a1 bash -c "for to in $b1 $b6 10.96.0.9; do echo secret >/dev/udp/\$to/9; done" 2>/dev/null || :
	on a bash -c "echo secret >/dev/udp/$b1/9" 2>/dev/null || :
}

# in_clear: sends, and leaves in $clear how many packets with a pod's address the wire has had since the last time. A
# marker shows that the capture has got so far.
in_clear() {
	send
	marker=$((marker + 1))
	on a bash -c "echo >/dev/udp/192.168.77.254/$marker"
	wait_for 10 'the capture runs' grep -q "254\.$marker:" "$T/wire.log" >/dev/null
	clear=$(grep -c '10\.244\.[0-9]*\.[0-9]*\.9:\|fd00:10:244:.*\.9:' "$T/wire.log" || :)
	clear=$((clear - before))
	before=$((before + clear))
}

sealed() {
	in_clear
	want_eq "$1: packets in clear" 0 "$clear"
}

stray() { on a sh -c "ip route $1 $b1 via 192.168.77.254; ip route $1 $b6 via fd77::fe"; }
held_back() { [ "$(fact a .never_in_clear.held_back)" -ge "$1" ]; }

# forge ADDRESS4 ADDRESS6: how many clear packets from these addresses get from the switch into a1
forge() {
	counted_on 'in_pod a1' input 0 'icmp type echo-request' 'icmpv6 type echo-request'
	for pair in "$1 $a1 192.168.77.1" "$2 $a6 fd77::1"; do
		# shellcheck disable=SC2086 # three words
		set -- $pair
		ip addr add "$1" dev lo
		ip route add "$2" via "$3"
		ping -qnc 1 -W 0.2 -I "$1" "$2" >/dev/null || :
		ip route del "$2"
		ip addr del "$1" dev lo 2>/dev/null
	done
	counted 'in_pod a1'
}

etcd_start
etcd_conf "$(wg_conf 46 | sed 's/^{/{"SubnetMax":"10.244.199.0",/')"
i=0
for n in a b; do
	node_add $n
	dual_stack $n $((i += 1))
	on $n ip neigh add fd77::fe lladdr 02:fe:00:00:00:fe dev eth0
done
# The nodes have a second network, inside Network.
ip addr add 10.244.250.254/24 dev sw
on a ip addr add 10.244.250.1/24 dev eth0
on b nft 'add table inet wall; add chain inet wall in { type filter hook input priority 0; }
	add rule inet wall in udp dport 51820-51821 drop'
for n in b a; do
	agent_start $n --ip-masq --iface=eth0 --vxlan-guard=false --vxlan-guard-stays=false --audit-interval=2 -v=1
	ready $n
done
wait_for 10 'a knows b' on a sh -c 'wg show flannel-wg-v6 peers | grep .'
read -r a1 <"$T/a1.ip" && read -r a6 <"$T/a1.ip6" && read -r b1 <"$T/b1.ip" && read -r b6 <"$T/b1.ip6"
on a nft "add table ip service; add chain ip service c { type nat hook prerouting priority -100; }
	add rule ip service c ip daddr 10.96.0.9 dnat to $b1"
wait_for 10 'a1 has its router' in_pod a1 ping -qnc 1 -W 1 "${a6%:*}:1"
tcpdump -Z root -lni sw-a --immediate-mode udp >"$T/wire.log" 2>"$T/tcpdump.log" &
wait_for 10 'the capture begins' grep -q listening "$T/tcpdump.log"
marker=1000 before=0

want_eq 'the rules come first, subnet.env last' 'chain route envfile' \
	"$(agent_log a | sed -nE 's/.*(chain).add ip loden_seal out.*/\1/p; s/.*(route).add 10.244.* dev flannel-wg.*/\1/p
		s/.*(envfile)\.(add|set).*/\1/p' | uniq | paste -sd ' ')"
want_match 'the status says so' '^encryption enforced for pod traffic between nodes; 0 ' "$(on a loden status)"
sealed 'before the first handshake'
on b nft delete table inet wall
all_ping 'encrypted' a1 b1
sealed 'with a session'

echo '--- what must go on working'
pod_add a a2
all_ping 'on one node' a1 a2
on a sh -c "ip netns add ptp; ip link add ptp0 up type veth peer name eth0 netns ptp; ip route add ${a1%.*}.200 dev ptp0
	ip addr add ${a1%.*}.1/32 dev ptp0; ip -n ptp link set eth0 up; ip -n ptp addr add ${a1%.*}.200/32 dev eth0
	ip -n ptp route add default via ${a1%.*}.1 dev eth0 onlink"
want_exit 'a pod on a link of its own' 0 on a ip netns exec ptp ping -qnc 1 -W 5 "$b1"
want_exit 'a Service' 0 in_pod a1 ping -qnc 1 -W 5 10.96.0.9
want_exit 'the outside' 0 in_pod a1 sh -c 'ping -qnc 1 -W 5 192.168.77.254 && ping -qnc 1 -W 5 fd77::fe'
want_exit "the node's own link" 0 on a ping -qnc 1 -W 5 "${a1%.*}.0"
want_exit "the nodes' network inside Network" 0 ping -qnc 1 -W 5 10.244.250.1
ip addr add 10.244.251.1/32 dev lo
on a ip route add 10.244.251.0/24 via 192.168.77.254
wait_for 10 'a network there behind a router' on a ping -qnc 1 -W 1 -I 192.168.77.1 10.244.251.1
one_way 'ports of the node' a b
want_eq 'nothing was held back' 0 "$(fact a .never_in_clear.held_back)"

echo '--- the agent runs'
stray add
sealed 'a stray route'
wait_for 10 'the status counts them' held_back 4
stray del
lease=$(etcdctl_ get --prefix --keys-only /coreos.com/network/subnets/ | grep "/${b1%.*}.0-")
agent_kill b
etcdctl_ put "$lease" '{"PublicIP":"192.168.77.2","PublicIPv6":"fd77::2","BackendType":"wireguard"}' >/dev/null
wait_for 10 'b has no key' peers_are a
sealed 'a peer without a key'
agent_stop a
sealed 'the agent has stopped'
agent_start a --ip-masq --iface=eth0
wait_for 10 'a runs again' settled a

echo '--- the agent is dead'
agent_kill a
want_eq 'clear packets from a pod of b that come in' 0 "$(forge "${b1%.*}.9" "${b6%:*}:9")"
want_eq 'or from a pod of a' 0 "$(forge "${a1%.*}.9" "${a6%:*}:9")"
in_pod a1 bash -c 'echo secret >/dev/udp/10.244.222.2/9; echo secret >/dev/udp/fd00:10:244:de::2/9'
sealed 'a pod whose lease the node does not know'
on a sh -c 'ip link set flannel-wg down; ip link set flannel-wg-v6 down'
sealed 'the link is down'
on a sh -c 'ip link del flannel-wg; ip link del flannel-wg-v6'
sealed 'the link is deleted'
stray add
sealed 'and there is a stray route'
agent_start a --ip-masq --iface=eth0
wait_for 10 'the next agent counts those of pods, too' held_back 18
agent_kill a

echo '--- without the rules'
for table in loden_seal loden_peers; do on a nft "delete table ip $table; delete table ip6 $table"; done
want_eq 'clear packets come in' 2 "$(forge "${b1%.*}.9" "${b6%:*}:9")"
in_clear
want_eq 'a stray route lets packets out' 4 "$clear"
stray del
on a sh -c 'ip link del flannel-wg; ip link del flannel-wg-v6'
in_clear
want_eq 'the default route lets them out' 4 "$clear"

echo '--- how they go'
left() {
	must on a nft list tables | sed -n /seal/p
	must on a sh -ec 'ip route show type unreachable; ip -6 route show type unreachable'
}
is_gone() { ! left | grep .; }
agent_start a --ip-masq --iface=eth0
wait_for 10 'they are back' settled a
want_eq 'two tables' 2 "$(left | wc -l)"
agent_stop a
want_exit 'uninstall' 0 on a loden uninstall
want_exit 'removes them' 0 is_gone
want_eq 'and links and keys' '' "$(must on a sh -ec 'ip -br link show type wireguard; find /run /var/lib -name "*wgkey*"')"
etcdctl_ del "$lease" >/dev/null
agent_start a --ip-masq --iface=eth0
wait_for 10 'they are back again' settled a
agent_stop a
etcd_conf "$(wg_conf 46 | sed 's/wireguard/vxlan/')"
agent_start a --ip-masq --iface=eth0
wait_for 10 'another backend removes them' is_gone
want_eq 'and the status promises nothing' null "$(fact a .never_in_clear)"
