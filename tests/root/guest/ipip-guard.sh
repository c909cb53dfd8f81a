#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The guard of ipip: neither a stranger nor a pod can send with the address of a pod through the tunnel. Load balancers
# and the host's other ipip tunnels work as before. doctor and why find nothing on a healthy node, and name the rule
# that drops protocol 4.
# seldom: the guest is slow without KVM
. "$(dirname "$0")/../guest/lib.sh"
. "$(dirname "$0")/../sick/lib.sh"

# tunnel WHERE REMOTE: a link "pipe", in place of the last one
tunnel() {
	$1 sh -c "ip link del pipe 2>/dev/null; ip link add pipe up type ipip remote $2"
}

# arrive WHERE ADDRESS: how many of two pings from 10.244.250.5 to this address get through "pipe" into b1
arrive() {
	in_pod b1 nft 'flush ruleset; add table ip t; add chain ip t c { type filter hook prerouting priority 0; }
		add rule ip t c ip saddr { 10.244.250.5, 172.30.0.3 } counter'
	$1 sh -c "ip addr replace ${3:-10.244.250.5} dev pipe; ip route replace $2 dev pipe
		ping -qnc 2 -i 0.1 -W 0.2 -I ${3:-10.244.250.5} $2" >/dev/null || :
	in_pod b1 nft list ruleset | sed -n 's/.*packets \([0-9]*\).*/\1/p'
}

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","SubnetMax":"10.244.199.0","Backend":{"Type":"ipip"}}'
for n in a b far; do node_add $n; done
for n in a b; do agent_start $n --ip-masq --vxlan-guard=false --probe=false; done
for n in a b; do
	wait_for 20 "$n is ready" on $n loden status
	pod_add $n ${n}1
done
# Without ports, masquerade works only while the node's own tunnel has no entry in conntrack, and then blocks that.
on a sysctl -qw net.netfilter.nf_conntrack_generic_timeout=1
a1=$(cat "$T/a1.ip") b1=$(cat "$T/b1.ip")
on b nft "add table ip service; add chain ip service c { type nat hook prerouting priority -100; }
	add rule ip service c ip daddr 10.96.0.9 dnat to $b1"
tunnel 'on far' 192.168.77.2
tunnel 'in_pod a1' 192.168.77.2
want_eq 'without the guard a pod poses as another' 2 "$(arrive 'in_pod a1' "$b1")"
want_eq 'and a stranger sends to a pod' 2 "$(arrive 'on far' "$b1")"

for n in a b; do
	agent_stop $n
	agent_start $n --ip-masq --audit-interval=1
	wait_for 20 "$n has its guard" on $n nft list chain ip loden_peers tag
	wait_for 20 "and is ready" settled $n
done
want_eq 'with the guard the stranger does not' 0 "$(arrive 'on far' "$b1")"
want_eq 'nor from its own address' 0 "$(arrive 'on far' "$b1" 172.30.0.3)"
want_eq 'nor as a pod through a Service' 0 "$(arrive 'on far' 10.96.0.9)"
want_eq 'a load balancer reaches the Service' 2 "$(arrive 'on far' 10.96.0.9 172.30.0.3)"
want_eq 'nor does the pod' 0 "$(arrive 'in_pod a1' "$b1")"
tunnel 'in_pod b1' 192.168.77.2
in_pod b1 sh -c "ip route add $a1 dev pipe"
want_exit 'nor through its own node' 1 in_pod b1 ping -qnc 1 -W 0.3 "$a1"
in_pod a1 ip link del pipe
in_pod b1 ip link del pipe
plain_status_has() { on "$1" loden status | grep "$2"; }
wait_for 10 'the status names the stranger' plain_status_has b '7 overlay packets from unknown source addresses'
wait_for 10 'and the pod' plain_status_has a 'Pods sent 2 packets'
all_ping 'pods reach each other' a1 b1

# The kernel gives the packets of a tunnel that names neither end to flannel.ipip.
on b sh -c 'ip addr add 172.31.0.2/32 dev tunl0; ip link set tunl0 up
	ip route add 172.30.0.3 via 192.168.77.3 dev tunl0 onlink'
on far ip route add 172.31.0.2 dev pipe
want_exit "tunl0 works, as Calico uses it" 0 on far ping -qnc 1 -W 5 -I 172.30.0.3 172.31.0.2
on b sh -c 'ip link add office up type ipip local 192.168.77.2 remote 192.168.77.3; ip addr add 172.30.0.2/32 dev office
	ip route replace 172.30.0.3 dev office'
want_eq "an administrator's tunnel reaches even pods" 2 "$(arrive 'on far' "$b1" 172.30.0.3)"
tunnel 'in_pod a1' 192.168.77.3
on far nft 'add table ip t; add chain ip t c { type filter hook input priority 0; }; add rule ip t c ip protocol 4 counter'
in_pod a1 sh -c 'ip route add 172.30.0.3 dev pipe; ping -qnc 1 -W 0.2 172.30.0.3' >/dev/null || :
want_match "a pod's tunnel reaches other machines" 'packets [1-9]' "$(on far nft list ruleset)"

on b sh -c 'nft -s list table ip loden_peers >/run/saved; (echo delete table ip loden_peers; cat /run/saved) | nft -f -'
agent_stop a
agent_start a --ip-masq
wait_for 20 'a starts anew' settled a
want_eq 'no rule was repaired, also after nft has saved and restored them' '0 0' "$(fact a .repairs) $(fact b .repairs)"

want_exit 'why: the pods reach each other' 0 on a loden why "$a1" "$b1"
want_no_match 'without a doubt' '^\?' "$out"
on a nft 'add table inet wall; add chain inet wall in { type filter hook input priority 0; }
	add rule inet wall in meta l4proto 4 drop'
want_exit 'why: a rule drops protocol 4' 1 on a loden why "$a1" "$b1"
want_match 'it is named' '\[firewall-drop].*inet wall in .* overlay packets from 192.168.77.2' "$(echo "$out" | head -n 2 | paste -s)"
want_match 'with a fix' ' do +nft insert rule inet wall in ip saddr 192.168.77.2/32 meta l4proto 4 accept$' "$out"
cure ipip-closed
want_exit "doctor's remedy helps" 0 pings a1 b1
on a loden doctor --json >"$T/doctor.json" || :
want_eq "and then it has only a hint about the test's table" firewall-rules-unrecognized "$(network_findings)"
