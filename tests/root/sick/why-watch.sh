#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `loden why` sees where a real packet ends, also with the rights of the agent's pod, and at both nodes.
# It marks only its own packets, and leaves nothing behind.
. "$(dirname "$0")/why.sh"

watched_nodes
pod_add a a2
all_ping pods a1 a2 b1
A2=$(cat "$T/a2.ip")

echo '--- rules that cannot be read'
rule a forward 'tcp flags syn tcp dport 80 numgen inc mod 4 0 drop'
want_verdict 1 '\[firewall-drop].*[0-9]+ of [0-9]+ .* handle 2 in chain inet x c .numgen.' why "$A" "$B:80"
rule
for kind in nft legacy; do
	on a iptables-$kind -t nat -A PREROUTING -p tcp --dport 80 -j REDIRECT --to-ports 8080
	want_verdict 1 '\[unexpected-dnat].*rule 1 in chain .* nat PREROUTING .REDIRECT. .* port 8080' why "$A" "$B:80"
	on a iptables-$kind -t nat -F
done
on a iptables-legacy -A FORWARD -p udp -m u32 --u32 '0>>22&0x3C@0&0xFFFF=53' -j DROP
want_verdict 1 '\[firewall-drop].*rule 1 in chain legacy filter FORWARD .* UDP port 53' why "$A" "$B:53/udp"
on a iptables-legacy -F

echo '--- a DNS server'
on_bg b dns ip netns exec b1 /usr/bin/python3 -c 'import socket
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.bind(("", 53))
while True:
    query, client = s.recvfrom(512)
    if query[12:].lower() == b"\nkubernetes\7default\3svc\7cluster\5local\0\0\1\0\1":
        s.sendto(query[:2] + b"\x81\x83" + query[4:], client)'
wait_for 10 'it answers' why "$A" "$B:53/udp"

echo '--- what is no firewall'
on a tc qdisc add dev eth0 clsact
on a tc filter add dev eth0 ingress u32 match ip dport 8472 0xffff action mirred egress redirect dev lo
want_verdict 1 "\[lost-in-host].*overlay packets from .* ingress of eth0.*: tc filter u32 on eth0\$" why "$A" "$B"
doctor_knows() { on a loden doctor | grep 'Candidates: tc filter u32 on eth0'; }
wait_for 90 'doctor follows a packet to the silent node' doctor_knows
on a tc qdisc del dev eth0 clsact
on a tc qdisc add dev flannel.1 root pfifo limit 0
want_verdict 1 '\[lost-in-host].*postrouting and flannel.1.* qdisc pfifo' why "$A" "$B"
on a tc qdisc del dev flannel.1 root
if on a ip xfrm policy add dst 10.0.0.0/8 dir out tmpl src 192.168.77.1 dst 192.168.77.254 proto esp mode tunnel; then
	want_verdict 1 '\[(lost-in-host|kernel-drop)].*on this node, .*IPsec policy "out" .* to 10.0.0.0/8' why "$A" "$B"
	on a ip xfrm policy flush
fi

echo "--- in the agent's pod"
for to in "$B:80" "$B:53/udp" "$A2" 192.168.77.2; do
	want_exit "it reaches $to" 0 in_agent "$A" "$to"
done
want_match 'it says what it does not see' '^\? +pod .*Not known: the routes and rules in the pod' "$out"
rule a forward "iifname cni0 ip saddr $A drop"
want_verdict 1 '\[firewall-drop].*handle 2 in chain inet x c' in_agent "$A" "$B:80"
rule
in_pod a1 ip route flush via "${A%.*}.1"
want_verdict 3 "\[client-silent].*pod $A" in_agent "$A" "$B:80"
in_pod a1 ip route add default via "${A%.*}.1"

echo '--- at both nodes'
want_exit 'all is well' 0 both "$A" "$B:80"
want_match 'the story goes on there' '^ok +request +on node 192.168.77.2: eth0 .encapsulated., flannel.1, .*cni0, veth' "$out"
rule b forward 'tcp sport 80 drop'
want_verdict 1 "\[firewall-drop].*handle 2 in chain inet x c on node 192.168.77.2 .* replies from $B" both "$A" "$B:80"
rule
switch 'ip saddr 192.168.77.1 udp dport 8472 drop'
want_verdict 1 '\[underlay-drop].*forward path' both "$A" "$B:80"
switch 'ip saddr 192.168.77.2 udp dport 8472 numgen inc mod 4 0 drop'
want_verdict 1 '\[underlay-drop].*[0-9]+ of [0-9]+ .* return path' both "$A" "$B:80"
nft delete table bridge x

echo '--- only its own packets, and nothing stays'
node_state() { on a sh -c 'nft -s list ruleset; ip -o link | cut -d: -f2 | sort; cat /sys/class/net/cni0/address'; }
node_state >"$T/before"
is_as_before() { node_state | diff - "$T/before"; }
has_link() { on a ip link | grep -q vethwhy; }
rule b forward drop
on_bg a trace nft monitor trace
on_bg a others ip netns exec a1 ping -qi 0.01 "$A2"
in_agent "$A" "$B" >/dev/null || :
stop others
stop trace
want_match 'its pings are traced' "ip daddr $B" "$(cat "$T/trace.log")"
want_no_match 'other pings are not' "ip daddr $A2" "$(must cat "$T/trace.log")"
want_exit 'nothing stays' 0 is_as_before
# stopped_run: a run that has made its link, and stands still. Its process is $pid.
stopped_run() {
	until
		on a sh -c "echo \$\$ >$T/pid; exec setpriv $FEW loden why $A $B" >/dev/null &
		wait_for 10 'it has a link' has_link
		pid=$(cat "$T/pid")
		kill -STOP "$pid" && has_link
	do kill -CONT "$pid" || :; done
}
stopped_run
kill -KILL "$pid"
wait_for 10 'nothing stays of a run that is killed' is_as_before
stopped_run
kill -KILL "$(pgrep -P "$pid")" "$pid"
wait_for 10 'both have ended' prints_no loden_why on a cat /proc/net/unix
marks() { on a nft list ruleset | grep 'nftrace set'; }
until=$(marks | sed -n 's/.*meta time < "\([^"]*\)".*/\1/p' | sort | tail -n 1)
want_exit 'its marks expire within seconds' 0 test "$(date -d "${until:-tomorrow}" +%s)" -le $(($(date +%s) + 4))
agent_stop a
agent_start a
wait_for 10 'the next agent sweeps the rest' is_as_before

why "$A" "$B:80" --facts >"$T/facts"
cd "$ROOT" || exit
want_exit 'all real facts are declared' 0 "$BUILD/tests/doctor/doctor" --declared "$T/facts"

echo "--- the agent's pod cannot take the pod's way"
on a ip link set cni0 type bridge stp_state 1
want_match 'the first line says so' "not tested from the pod|\[not-probed]" \
	"$(in_agent "$A" "$B" | head -n 1)"
