#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What is measured between nodes is used. Where a link loses large packets, the route gets a smaller
# MTU, until the link is mended. Where a network card damages checksums, the overlay makes them.
. "$(dirname "$0")/../../support/netns/lib.sh"

# mtus NODE: those of its routes that have one of their own
mtus() {
	on "$1" ip -j -d route | jq '.[].metrics[]?.mtu'
}

# mtus_are NODE MTU
mtus_are() {
	[ "$(mtus "$1")" = "$2" ]
}

# logged NODE TEXT
logged() {
	agent_log "$1" | grep -qF -- "$2"
}

# narrow NODE BYTES: its link loses larger packets of the overlay, whatever its interface says
narrow() {
	for hook in prerouting output; do
		on "$1" nft "add table ip narrow; add chain ip narrow $hook { type filter hook $hook priority -350; }
			add rule ip narrow $hook udp dport 8472 ip length > $2 drop"
	done
}

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
for node in a b c; do
	node_add $node
	[ $node != b ] || narrow b 1407
	agent_start $node
done
wait_for 10 'a is ready' on a loden status
wait_for 25 'a has found the size that arrives at b' mtus_are a 1357
wait_for 10 'b has found it for both ways' mtus_are b '1357
1357'
want_match 'nodes says why' '^192.168.77.2 .* yes .*packets larger than 1357 bytes are lost' "$(on a loden nodes)"
want_match 'status, too' 'drops packets larger than 1357 bytes, so Loden lowered' "$(on a loden status)"
want_match 'the log, too' 'node.narrow node=192.168.77.2 subnet=.* mtu=1357' "$(agent_log a)"

# Another agent keeps what this one has found, until it has measured that the link is mended.
agent_stop a
agent_start a
wait_for 10 'a is ready again' on a loden status
want_eq 'the size stays after a restart' 1357 "$(mtus a)"
on b nft delete table ip narrow
wait_for 25 'a has found that all arrives' mtus_are a ''

# From a to c the checksums get lost that the kernel leaves to the card. Pings have others.
agent_stop a
nft 'add table netdev card; add chain netdev card in { type filter hook ingress device sw-a priority 0; }
	add rule netdev card in ip daddr 192.168.77.3 udp dport 8472 drop'
python3 "$ROOT/tests/support/netns/careless_card.py" sw-a sw-c &
card=$!
c=$(on c ip -j addr show flannel.1 | jq -r '.[0].addr_info[] | select(.family == "inet").local')
on_bg c web /usr/bin/python3 -m http.server --bind "$c" 8000
wait_for 10 'pings pass' on a ping -c 1 -W 1 "$c"
want_exit 'TCP does not' 28 on a curl -sS -m 2 "http://$c:8000/"
agent_start a
wait_for 25 'a makes checksums itself' logged a 'checksums offloaded -> in software'
wait_for 10 'TCP passes' on a curl -sS -m 1 -o /dev/null "http://$c:8000/"
want_match 'status says why' 'off on flannel.1. That equals: ethtool -K flannel.1 tx off' "$(on a loden status)"

# A change of the card is a reason to try it again. This one is as bad as before.
on a ip link set eth0 mtu 1480
wait_for 25 'a tries the card again' logged a 'checksums in software -> offloaded'
wait_for 10 'TCP passes' on a curl -sS -m 1 -o /dev/null "http://$c:8000/"
want_match 'without the card' 'off on flannel.1. That equals' "$(on a loden status)"
kill $card
nft delete table netdev card
# Two tries within seconds would use up the six answers that a kernel gives at once.
for n in b c; do on $n sysctl -qw net.ipv4.icmp_ratelimit=0; done
on a ip link set eth0 mtu 1500
card_is_used() { # the last change says so, and another one would have come by now
	agent_log a | grep -o 'checksums [^)]*' | tail -n 1 | grep -q 'in software -> offloaded' && sleep 1
}
wait_for 25 'the card is mended, and makes checksums again' card_is_used
want_exit 'and it stays so' 0 card_is_used

echo '--- with host-gw, only the card itself can be told'
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"host-gw"}}'
has_host_gw() { [ "$(fact "$1" '"\(.backend.type) \(.change)"')" = 'host-gw null' ]; }
for n in a c; do wait_for 40 "$n has changed" has_host_gw $n; done
agent_stop a
agent_start a
wait_for 10 'a is ready' on a loden status
c=$(on c sed -n 's/^FLANNEL_SUBNET=\(.*\)\/.*/\1/p' /run/flannel/subnet.env)
nft "add table netdev card; add chain netdev card in { type filter hook ingress device sw-a priority 0; }
	add rule netdev card in ip daddr $c drop"
python3 "$ROOT/tests/support/netns/careless_card.py" sw-a sw-c "$c" &
names_the_command() {
	status_joined a | grep -q '^READY, BUT .*NIC corrupts checksums.* ethtool -K eth0 tx off'
}
wait_for 40 'a names the command' names_the_command
