#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# doctor and why with WireGuard: they find nothing on a healthy node, also if one link carries both families. A closed
# port is "no handshake", with its rule. They name a lost route, a lost peer, and another link that has the port.
# seldom: the guest is slow without KVM
. "$(dirname "$0")/../guest/lib.sh"
. "$(dirname "$0")/wg.sh"
. "$(dirname "$0")/../sick/lib.sh"
. "$(dirname "$0")/../sick/why.sh"

# wall FAMILY: a drops WireGuard's ports
wall() {
	on a nft "add table $1 wall; add chain $1 wall in { type filter hook input priority 0; }
		add rule $1 wall in udp dport 51820-51821 drop"
}

# is_healthy: doctor has only a hint about the table "wall", which belongs to no known program
is_healthy() {
	on a loden doctor --json >"$T/doctor.json" || :
	network_findings
	[ "$(network_findings)" = firewall-rules-unrecognized ]
}

why_works() {
	for v in '' 6; do
		want_exit "$1: why" 0 on a loden why "$(cat "$T/a1.ip$v")" "$(cat "$T/b1.ip$v")"
		want_match 'it names the handshake' '^ok +handshake +with .* s ago: packets are encrypted' "$out"
		want_no_match 'and has no doubt' '^\?' "$out"
	done
}

etcd_start
etcd_conf "$(wg_conf 46)"
i=0
for n in a b; do
	node_add $n
	dual_stack $n $((i += 1))
done
on a sh -c 'ip link add wg0 type wireguard; wg set wg0 listen-port 51820; ip link set wg0 up'
wall inet
for n in a b; do agent_start $n --ip-masq --probe=false; done
wait_for 20 'a cannot have its port' problem_is a 'port 51820'
want_match 'doctor names the link that has it' 'udp/51820: by wireguard wg0' "$(finding port-held-by-link)"
on a ip link del wg0
ready a b
wait_for 10 'a knows b' on a sh -c 'wg show flannel-wg-v6 peers | grep .'
a1=$(cat "$T/a1.ip") b1=$(cat "$T/b1.ip")

want_match 'the status names both ports' "UDP ports 51820 and 51821. .* inet wall in " "$(on a loden status)"
want_exit 'why: the port is closed' 1 on a loden why "$a1" "$b1"
want_match 'no handshake, and the rule' '\[firewall-drop].*no WireGuard handshake with node 192.168.77.2: .*chain inet wall in' "$(verdict)"
want_exit 'why on the other node' 1 on b loden why "$b1" "$a1"
want_match 'no handshake, and the port' '\[overlay-no-reply].*no WireGuard handshake with node 192.168.77.1.* UDP port 51820' "$(verdict)"
out=$(on a loden doctor || :)
want_match 'doctor names the rule' 'inet/wall/in: drops port 51820 .* handle [0-9]+' "$out"
want_match 'and says no handshake' 'causes +WireGuard has no handshake with 192.168.77.2' "$out"
unanswered() { finding no-handshake b | grep 'unanswered at 192.168.77.1'; }
wait_for 10 'so does doctor on the other node' unanswered
cure vxlan-port-closed
all_ping 'its remedy opens both ports' a1 b1
wait_for 5 'doctor finds no fault' is_healthy
why_works 'two links'
want_exit 'why: to a node' 0 on a loden why "$a1" 192.168.77.2
want_match 'that is not encrypted' '^ok +encryption .* not encrypted' "$out"
switch 'ip saddr 192.168.77.1 udp dport 51820 drop'
want_verdict 1 '\[underlay-drop].*forward path.* UDP port 51820' both "$a1" "$b1"
nft delete table bridge x
rule b input 'udp dport 51820 drop'
want_verdict 1 '\[firewall-drop].*reach node 192.168.77.2, .* chain inet x c on node 192.168.77.2' both "$a1" "$b1"
rule

agent_stop a
agent_start a --probe=false
wait_for 20 'a runs without masquerade' settled a
want_exit "why: from the pod to a node" 1 on a loden why "$a1" 192.168.77.2:6443
want_match 'needs it' '\[(not-masqueraded|unencrypted-dropped)].*be masqueraded' "$(verdict)"
want_exit "why: from the node's address to a pod" 1 on a loden why 192.168.77.1 "$b1"
want_match 'needs it, too' '\[(not-masqueraded|unencrypted-dropped)].*be masqueraded' "$(verdict)"
on b nft 'add chain ip loden_seal more' # the agent looks now
is_named() { on b loden status | grep 'unencrypted packets from.*--ip-masq'; }
wait_for 10 'the other node names the packets' is_named
agent_stop a
agent_start a --ip-masq --probe=false
wait_for 20 'a masquerades again' settled a
want_exit "and its address reaches the pod" 0 on a loden why 192.168.77.1 "$b1"

on a nft delete table inet wall
wall ip6
etcd_conf "$(wg_conf 46 '"Mode":"ipv4"')"
one_link() { prints_no flannel-wg-v6 on "$1" ip -br link && settled "$1"; }
for n in a b; do wait_for 20 "$n has one link" one_link $n; done
all_ping 'through one link' a1 b1
wait_for 5 'a rule for the unused family is no finding' is_healthy
want_no_match 'and no note' 'drops? (overlay|pod)' "$(must_print on a loden status)"
why_works 'one link'

wait_for 20 'the peer is saved' on a sh -c 'loden doctor --facts --run-dir=/run/none | grep -q ^peer/192.168.77.2'
agent_kill a
on a wg set flannel-wg peer "$(key_of b)" remove
want_exit 'why: the peer is gone' 1 on a loden why "$a1" "$b1"
want_match 'it says so' '\[wireguard-peer-missing].*flannel-wg' "$(verdict)"
on a ip route flush dev flannel-wg
want_exit 'why: the route is gone' 1 on a loden why "$a1" "$b1"
want_match "it does not blame Loden's own route" '\[route-missing].*flannel-wg.* unencrypted' "$(verdict)"
on a ip link set flannel-wg down
want_exit 'why: the link is down' 1 on a loden why "$b1"
want_match 'it says so' '\[interface-down].*flannel-wg' "$(verdict)"
