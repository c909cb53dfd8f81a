#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# If a VPN takes packets for the pod network, status names its route, and blames no firewall: a routing rule with a
# table (b), more specific routes in the main table (c), and a rule that rejects (d).
. "$(dirname "$0")/../../support/netns/lib.sh"

all_answer() { [ "$(on "$1" loden nodes --json | grep -o '"answers": *"yes"' | wc -l)" = 3 ]; }

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
for n in a b c d; do
	node_add $n
	on $n sh -ec 'ip link add vpn0 up type veth peer name vpn1; ip link set vpn1 up'
	agent_start $n
done
for n in a b c d; do wait_for 60 "all peers answer $n" all_answer $n; done

on a ip route add 10.0.0.0/8 dev vpn0 # Loden's routes are more specific
on b sh -ec 'ip route add 10.0.0.0/8 dev vpn0 table 52; ip rule add priority 5270 table 52'
for subnet in $(on c ip -j route show dev flannel.1 | jq -r '.[].dst'); do
	on c ip route add "${subnet%/*}/25" dev vpn0
done
on d ip rule add to 10.0.0.0/8 priority 100 prohibit
for n in b c d; do
	wait_for 60 "$n names the cause" problem_id_is $n peers-diverted
	want_no_match 'no firewall is blamed' '[Ff]irewall' "$(fact $n .conditions)"
done
want_exit 'the table' 0 problem_is b 'the route 10.0.0.0/8 in table 52 sends packets for its pods to vpn0'
want_exit 'the route' 0 problem_is c 'the route 10.244.[0-9]*.0/25 sends packets for its pods to vpn0'
want_exit 'the rejection' 0 problem_is d 'a routing rule of this node rejects packets for its pods'
for n in b c d; do
	# shellcheck disable=SC2046 # several words
	want_exit "$n: the command of status finds the fault" 1 on $n $(fact $n .problem | sed 's/.*Try: //')
	want_match 'in routing' '^BROKEN: .*rout' "$out"
done
wait_for 30 'a has lost its peers' problem_id_is a all-nodes-lost
want_exit 'and names the command that shows them' 0 problem_is a 'Try: loden nodes'
want_no_match 'it prints no fix that it cannot know' 'UDP port' "$(fact a .conditions)"
