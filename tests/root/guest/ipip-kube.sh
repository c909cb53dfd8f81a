#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The backend ipip beside the real flanneld, with Kubernetes: both publish the same, and pods reach each other, also
# with DirectRouting. Then the file names wireguard and a PSK, and no command shows that PSK or the private key
# while the change waits for flanneld.
# seldom: the guest is slow without KVM
. "$(dirname "$0")/../guest/kube.sh"
. "$(dirname "$0")/wg.sh"

published() {
	kube request GET "/api/v1/nodes/$1" | jq -c '.metadata.annotations | with_entries(select(.key | test("backend")))'
}

hides_secrets() {
	out=$(on a loden bundle --keep-names)
	want_match "$1: the bundle is whole" '==== loden history' "$out"
	want_no_match "$1: it has no secret" "$2" "$out$(agent_log a)"
}

export POD_MTU=1480
kube_up
kube_conf '{"Network":"10.244.0.0/16","EnableNFTables":true,"Backend":{"Type":"ipip"}}'
i=0
for n in a b; do
	node_add $n
	kube_node_add $n "10.244.$((i += 1)).0/24"
done
forwards b
kube_agent_start a --ip-masq
kube_flanneld_start b --ip-masq
wait_for 20 'flanneld runs' flanneld_runs b
pod_add b b1
ready a
all_ways 'beside flanneld' a b
want_eq 'the annotations are the same' "$(published b)" "$(published a)"

echo '--- DirectRouting; c is behind a router'
kube_conf '{"Network":"10.244.0.0/16","EnableNFTables":true,"Backend":{"Type":"ipip","DirectRouting":true}}'
sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.sw.send_redirects=0
ip addr add 192.168.78.254/24 dev sw
node_add c
on c sh -ec 'ip addr flush dev eth0; ip addr add 192.168.78.3/24 dev eth0; ip route add default via 192.168.78.254'
kube_node_add c 10.244.3.0/24
kube_agent_start c --ip-masq
flanneld_stop b
kube_flanneld_start b --ip-masq
ready c
leads() { on "$1" ip route show "10.244.$2.0/24" | grep "dev $3"; }
for way in 'a 2 eth0' 'b 1 eth0' 'a 3 flannel.ipip' 'b 3 flannel.ipip' 'c 1 flannel.ipip' 'c 2 flannel.ipip'; do
	# shellcheck disable=SC2086 # several words
	wait_for 20 "node, subnet and link: $way" leads $way
done
all_ping 'with DirectRouting' a1 b1 c1
want_eq 'the annotations are still the same' "$(published b)" "$(published a)"
agent_stop c

kube_conf "$(wg_conf 4 "\"PSK\":\"$PSK\"")"
waits() { on a loden status | grep 'the change to wireguard waits for 192.168.77.2: flannel'; }
wait_for 20 'the change begins, and waits for flanneld' waits
secrets="$PSK|$(on a wg show flannel-wg private-key | sed 's/+/[+]/g')"
hides_secrets 'during the change' "$secrets"
agent_stop a
kube_agent_start a --ip-masq
wait_for 20 'the agent goes on after a restart' waits
hides_secrets 'after a restart' "$secrets"
all_ping 'flanneld keeps its traffic' a1 b1
