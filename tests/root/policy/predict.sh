#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What `policy try`, `flows` and `why` predict in the mode audit is what then happens in the mode on: for established
# connections, after SNAT, for the address check and for multicast. Each case has its own port.
. "$(dirname "$0")/../kube/policies.sh"
PORTS="$(seq 7001 7009 | xargs) 7010u 7011u"

ip_of() { cat "$T/$1.ip"; }
hold() { # PORT POD ADDRESS
	on_bg a "held-$1" ip netns exec "$2" "$TALK" hold "$3" "$1"
}
progress() { # a line for each case, with a number that grows while its packets arrive
	for port in $(seq 7001 7009); do echo "$port $(wc -l <"$T/held-$port.log")"; done
	for port in 7010 7011; do
		for p in a1 a3 a4; do echo "$port:$p $(grep -c "^${port}u " "$T/serve-$p.log")"; done
	done
}
stalled_are() {
	was=$({ progress && sleep 0.7 && progress; } | sort | uniq -d | cut -d ' ' -f 1 | xargs)
	echo "stalled: $was"
	[ "$was" = "$1" ]
}
dropped() { # the same names, from a table. The pings are those of why.
	awk '$3 !~ /icmp/ && $5 ~ /^(WOULD-DROP|ENDED|DENIED)$/ {
		sub(/.*\//, "", $2); print ($3 + 0) ($3 ~ /udp/ ? ":" $2 : "") }' | sort -u | xargs
}
flows_drop() {
	[ "$(on a loden flows | tee /dev/stderr | dropped)" = "$1" ]
}

policy_cluster
quiet kubectl apply --validate=false -f "$ROOT/deploy/from-flannel/rights.yml"
on a sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1 || skip 'no br_netfilter'
policy_mode audit
echo vpn >"$T/network-policy-routers"
for i in home vpn; do namespace $i ''; done
for i in a b; do kube_agent_start $i --ip-masq; done
for i in a b; do wait_for 20 "$i is ready" settled $i; done
ROUTER='"flannel.alpha.coreos.com/loden-router":"true"'
pod home a1 '"app":"db"'
pod home a2 '"app":"web"'
pod home a3 '"app":"all"' 80 "$ROUTER"
pod vpn a4 '' 80 "$ROUTER"
pod home b1 '"app":"db"'
reaches 'the servers run' a2 'a1:7001 a2:7001 a3:7001 a4:7001 b1:7001'
on a nft -f - <<-END
	table ip proxy {
		chain pre {
			type nat hook prerouting priority -100
			ip daddr 192.168.77.1 dnat to tcp dport map { 7003 : $(ip_of b1), 7004 : $(ip_of b1), 7005 : $(ip_of a1) }
		}
		chain post { type nat hook postrouting priority 100; ct status dnat masquerade; }
	}
END
for i in 3 4; do # virtual addresses
	in_pod a$i ip address add 10.8.0.$i/32 dev eth0
	in_pod a2 ip route add 10.8.0.$i via "$(ip_of a$i)"
done
in_pod a3 ip route add "$(ip_of a2)" dev eth0 src 10.8.0.3
hold 7001 a2 "$(ip_of a1)"
hold 7002 a2 "$(cat "$T/b1.ip6")"
for port in 7003 7004 7005; do hold $port a2 192.168.77.1; done
hold 7006 a3 "$(ip_of a2)"
hold 7007 a2 10.8.0.3
hold 7008 a2 10.8.0.4
on_bg a held-7009 "$TALK" hold "$(ip_of a1)" 7009
on_bg a announce ip netns exec a2 /usr/bin/python3 -c 'import socket as s, time
four, six = s.socket(type=s.SOCK_DGRAM), s.socket(s.AF_INET6, s.SOCK_DGRAM)
four.setsockopt(s.SOL_SOCKET, s.SO_BROADCAST, 1)
while not time.sleep(0.1):
    four.sendto(b"?", ("10.244.1.255", 7010))
    six.sendto(b"?", ("ff02::1", 7011, 0, s.if_nametoindex("eth0")))'
for p in a1 a3 a4; do # their answers would be further cases
	in_pod $p nft 'table netdev quiet { chain out { type filter hook egress device eth0 priority 0
		udp sport 7010-7011 drop; }; }'
done
wait_for 10 'all packets arrive' stalled_are ''

mkdir "$T/chart"
echo 'not YAML: [' >"$T/chart/README.md"
manifest() {
	printf 'apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: %s}\nspec: %s\n' "$1" \
		"{podSelector: {matchLabels: {app: $1}}, ingress: [$2]}"
}
manifest db '{from: [{podSelector: {}}], ports: [{port: 7001}, {port: 7003}, {port: 7005}]},
  {from: [{ipBlock: {cidr: 10.244.1.0/32}}], ports: [{port: 7004}]}' >"$T/chart/db.yaml"
manifest all '{}' >"$T/all.yml"
want_match 'a missing namespace is named' 'without a namespace \(1\) .* default' "$(on a loden policy try "$T/all.yml")"
want_match 'and an unknown one' 'namespace hmoe of policy all does not' "$(on a loden policy try "$T/all.yml" -n hmoe)"
want_exit 'policy try predicts drops' 1 on a loden policy try -f "$T/chart" -n home --filename="$T/all.yml"
echo "$out"
predicted=$(echo "$out" | dropped)
want_eq 'of each sort' '7002 7003 7010:a1 7011:a1' "$predicted"
wait_for 10 'the address check needs no policy' flows_drop '7006 7007'
predicted='7002 7003 7006 7007 7010:a1 7011:a1'

quiet kubectl apply --validate=false -n home -f "$T/chart" -f "$T/all.yml"
for i in a b; do wait_for 20 "$i has the policies" in_force $i 2; done
wait_for 10 'flows predicts the same' flows_drop "$predicted"
for to in "$(ip_of a1):7001" "[$(cat "$T/b1.ip6")]:7002" 192.168.77.1:7003 192.168.77.1:7004 192.168.77.1:7005 \
	10.8.0.3:7007; do
	case $predicted in *"${to##*:}"*) verdict=deny ;; *) verdict=allow ;; esac
	want_match "so does why for $to" "^NetworkPolicies $verdict" "$(on a loden why home/a2 "$to" 2>&1)"
done
want_eq 'doctor names the pod that is not exempt' 'Pod home/a3 sends or receives packets with an address that is not its own' \
	"$(on a loden doctor --json | jq -r '.findings[] | select(.id == "policy-foreign-address").cause')"
wait_for 5 'the audit drops nothing' stalled_are ''

policy_mode on
wait_for 10 'the mode on drops what was predicted, and nothing else' stalled_are "$predicted"
wait_for 10 'and flows shows it' flows_drop "$predicted"

for port in 7006 7007; do stop held-$port; done
shows_forged() {
	in_pod a3 "$TALK" send "$(ip_of a2)" "$(ip_of a1)" 9u
	on a loden flows | grep " 9/udp .* home/a3 uses $(ip_of a2)"
}
wait_for 10 'a forged packet is shown' shows_forged
want_match "but not blamed on the owner's connection" '^home/a2 +home/a1 +7001/tcp .* allowed ' "$(on a loden flows)"
