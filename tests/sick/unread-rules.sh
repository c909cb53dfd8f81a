#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What why and doctor say about a rule is held against what real packets do. Of a rule that cannot
# be read they say so, and name it.
. "$(dirname "$0")/why.sh"

two_nodes vxlan
A=$(cat "$T/a1.ip") B=$(cat "$T/b1.ip")
all_ping pods a1 b1

# rules FAMILY TEXT: the table t of node a has this content
rules() {
	on a nft -f - <<-EOF
		table ip t; delete table ip t; table inet t; delete table inet t
		table netdev t; delete table netdev t
		table $1 t {
			$2
		}
	EOF
}
# at HOOK RULES [NAME]: a base chain
at() { printf 'chain %s { type filter hook %s priority 0; %s; }\n' "${3:-c}" "$1" "$2"; }
said() { out=$(on a loden why "$A" "$B") || :; }
unknown_to_doctor() { on a loden doctor --all | grep '^UNKNOWN.*firewall/' || :; }

passes() {
	said
	want_match "$1: passes" '^ok +firewall +no rule drops it' "$out"
	want_match 'and packets arrive' '^ok +arrives' "$out"
}
# dropped WHAT CHAIN: `why` is certain, and right
dropped() {
	said
	want_match "$1: dropped" "^BROKEN: .*chain $2 drops" "$out"
}
# in_doubt WHAT CHAIN CAUSE
in_doubt() {
	said
	want_match "$1: not known" "^\\? +firewall +rule [0-9]+ in chain $2 may drop .*not known: $3" "$out"
	want_no_match 'and nobody else is accused' '^(BROKEN|ENDS|ok +firewall)' "$out"
}

echo '--- sets'
pairs() { echo "set s { type ipv4_addr . ipv4_addr; flags interval; elements = { $1 }; }"; }
rules ip "$(pairs '10.0.0.0/24 . 10.244.0.0/16'; at forward 'ip saddr . ip daddr @s drop')"
passes 'ranges of two fields'
rules ip "$(pairs '10.244.0.0/16 . 10.244.0.0/16'; at forward 'ip saddr . ip daddr @s drop')"
dropped 'ranges of two fields' 'ip t c'
want_match 'doctor agrees' 'pods-not-forwarded' "$(on a loden doctor)"
rules inet "$(at input 'udp dport { 1-53, 8000-8471, 8473-9000 } drop; meta mark { 1-9, 20 } drop')"
passes 'between two ranges'
rules inet "$(at input 'meta mark set 5; udp dport { 53, 8472-9000 } meta mark { 1-9, 20 } drop')"
dropped 'at the beginning of a range' 'inet t c'
if rules ip "$(echo 'map m { type ipv4_addr : verdict; elements = { 10.0.0.1 : accept, * : drop }; }'
	at forward 'ip daddr vmap @m')"; then
	dropped 'the element that catches all' 'ip t c'
fi

echo '--- other hooks'
rules netdev "$(echo 'set s { type ipv4_addr; elements = { 192.168.77.2 }; }'
	echo 'chain ban { ip saddr @s drop; }'; at 'ingress device eth0' 'jump ban')"
dropped 'a set behind a jump, at the network card' 'netdev t ban'
rules ip "$(at prerouting "ip daddr $B meta mark set 7" pre; at postrouting 'meta mark 7 drop')"
dropped 'a mark from an earlier hook' 'ip t c'

echo '--- what cannot be read'
rules ip "$(at forward 'limit rate 1000/second meta mark set 1; meta mark 1 drop')"
in_doubt 'a mark that a rule may have set' 'ip t c' mark
want_match 'doctor names it' 'pods-not-forwarded.*rule with handle 3 in chain c' "$(unknown_to_doctor)"
rules netdev "$(at 'ingress device eth0' 'udp dport 8472 ip ttl 64 drop')"
in_doubt 'at the network card' 'netdev t c' payload
rules ip "$(at forward 'limit rate over 1000/second drop')"
in_doubt 'a limit' 'ip t c' limit
if rules ip "$(at forward 'queue num 7')"; then in_doubt 'a queue' 'ip t c' queue; fi
rules ip "$(at forward 'limit rate 1/second counter; limit rate 1/second return')"
passes 'limits that change nothing'

echo '--- healthy nodes stay known'
rules inet "$(at prerouting 'fib saddr . mark . iif oif missing drop; meta pkttype broadcast drop')"
passes 'the reverse path filter of firewalld'
want_eq 'also to doctor' '' "$(unknown_to_doctor)"
for set in kube-proxy.iptables docker.iptables ufw.iptables kube-proxy.nft firewalld.nft; do
	on a nft flush ruleset
	case $set in
	*.nft) on a nft -f "$ROOT/tests/netns/firewalls/$set" ;;
	*) on a iptables-nft-restore <"$ROOT/tests/netns/firewalls/$set" ;;
	esac
	want_eq "$set: all is known" '' "$(unknown_to_doctor)"
done

{ on a loden doctor --facts && on a loden why "$A" "$B:80" --facts; } >"$T/facts"
cd "$ROOT" || exit
want_exit 'all real facts are declared' 0 "$BUILD/tests/doctor/doctor" --declared "$T/facts"
