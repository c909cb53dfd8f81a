#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The source address check for ptp pods, of our plugin and of the reference's. backends.sh has their verdicts.
. "$(dirname "$0")/../kube/policies.sh"

# dropped: the packets that the check has counted
dropped() {
	on a nft -j list chain inet loden_policy other_address | jq '[.. | .counter?.packets // empty] | add'
}

# forge POD SOURCE: a datagram to db
forge() {
	case $2 in *:*) to=$(cat "$T/a1.ip6") ;; *) to=$(cat "$T/a1.ip") ;; esac
	in_pod "$1" "$TALK" send "$2" "$to" 7000u
}

arrived() { grep -c '^7000u' "$T/serve-a1.log" || :; }
count_is() { [ "$($1)" -eq "$2" ]; }

# cannot_forge WHAT POD: as web, as the node, and as an admitted host outside, in both families
cannot_forge() {
	n_dropped=$(dropped) n_arrived=$(arrived)
	for source in $(addresses a2 | tr , ' ') 192.168.77.1 fd77::1 192.168.77.9 fd77::9; do
		forge "$2" "$source"
	done
	wait_for 5 "$1: six forged datagrams are counted" count_is dropped $((n_dropped + 6))
	want_eq "$1: none has arrived" "$n_arrived" "$(arrived)"
}

can_forge() { # WHAT POD
	n_arrived=$(arrived)
	for source in $(addresses a2 | tr , ' '); do forge "$2" "$source"; done
	wait_for 5 "$1" count_is arrived $((n_arrived + 2))
}

# is_logged POD EVENT: sends again, because the log omits a pair of addresses that another pod has just used
is_logged() {
	grep "policy.$2 from=shop/$1 .*its source $(cat "$T/a2.ip") is not" "$T/agent-a.log" && return
	forge "$1" "$(cat "$T/a2.ip")"
	return 1
}

checked() { on a nft list set inet loden_policy pod_ports | grep -o '"[^"]*"' | tr -d '"' | sort; }
veths() { for pod; do veth_of "$pod"; done | sort; }
checks() { [ "$(checked)" = "$(veths "$@")" ]; }

policy_cluster
quiet kubectl apply --validate=false -f "$ROOT/deploy/from-flannel/rights.yml"
kube_node_del b
namespace shop ''
namespace vpn ''
echo vpn >"$T/network-policy-routers"
printf 7d >"$T/flow-history"
on a sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0
kube_agent_start a --ip-masq
wait_for 20 'a is ready' settled a

echo '--- pods that are older than the policies'
CNI_DELEGATE=ptp
pod shop a1 '"app":"db"'
CNI_BIN=$(reference_plugins)
pod shop a2 '"app":"web"'
pod shop a3 ''
# As of Calico: a Pod with an address of the subnet, behind a veth without the gateway's address.
pod_object shop a9 ''
echo 10.244.1.200 >"$T/a9.ip"
: >"$T/a9.ip6"
pod_status a9
on a sh -ec 'ip netns add a9; ip link add cali1 up type veth peer name eth0 netns a9; ip route add 10.244.1.200 dev cali1
	ip -n a9 link set eth0 up; ip -n a9 address add 10.244.1.200 dev eth0'
policy_mode off
wait_for 10 'with the mode off there is no table' no_tables a
wait_for 10 'the pods talk' reaches_ a3 a1:7001u ''
can_forge 'and a pod can forge its address' a3

policy_mode on
policy shop db '{podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: {matchLabels: {app: web}}},
	{ipBlock: {cidr: 192.168.77.9/32}}, {ipBlock: {cidr: "fd77::9/128"}}]}]}'
wait_for 20 'the policy is in force' in_force a 1
want_exit "only the ptp pods' interfaces are checked" 0 checks a1 a2 a3
want_eq 'a Pod on another interface has no marker that would end its isolation' '' \
	"$(must on a ip route show table local proto 102 | grep -F 244.1.200)"
reaches 'web reaches db' a2 a1:7001u
reaches 'another pod does not' a3 a2:80 a1:7001u
cannot_forge 'rp_filter 0' a3
on a sysctl -qw net.ipv4.conf.all.rp_filter=2
cannot_forge 'rp_filter 2' a3
wait_for 10 'the log names the pod' is_logged a3 dropped
want_match 'and so does flows' 'address check: shop/a3 uses' "$(on a loden flows)"
want_match 'flows names both pods' '^shop/a2 +shop/a1 +7001/udp' "$(on a loden flows)"
wait_for 30 'and so does flow history' on a sh -c 'loden flows --since 1h --all | grep "shop/.*a2 .*shop/.*a1 .*7001/udp"'
want_no_match 'doctor does not take the check for a firewall' 'nftables drops' "$(must_print on a loden doctor)"
want_exit 'why finds them by name' 0 on a loden why shop/a2 shop/a1:80
want_exit 'and a denied connection' 1 on a loden why shop/a3 shop/a1:80
want_match 'with its policy' 'NetworkPolicy.*db' "$out"
gateway=$(on a ip -j -6 address show dev "$(veth_of a3)" scope link | jq -r '[.. | .local? // empty][0]')
want_exit 'a link-local source does not reach the node' 1 in_pod a3 ping -qnc 1 -W 0.3 "$gateway%eth0"

echo '--- new pods'
pod_object shop a4 ''
pod_sandbox a4
cannot_forge "the reference's plugin, before the Pod has a status" a4
CNI_BIN=
pod_object shop a5 ''
pod_sandbox a5
cannot_forge 'our plugin' a5
pod vpn a6 '' 80 '"flannel.alpha.coreos.com/loden-router":"true"'
can_forge 'a router may use other addresses' a6

echo '--- a restart, and a pod that has changed its address'
stop agent-a KILL
cannot_forge 'without an agent' a5
in_pod a5 sh -ec "ip address add $(cat "$T/a2.ip")/24 dev eth0 noprefixroute; ip route replace default via 10.244.1.1 onlink dev eth0"
kube_agent_start a --ip-masq
wait_for 20 'the next agent takes over' in_force a 1
cannot_forge 'with it' a5
want_exit 'it checks the same interfaces' 0 checks a1 a2 a3 a4 a5
pod_end a5
wait_for 5 'a pod that ends leaves the set' checks a1 a2 a3 a4

echo '--- a pod on the bridge beside them'
CNI_DELEGATE=
pod shop a7 '"app":"web"'
wait_for 10 'it reaches db' reaches_ a7 a1:80 ''
wait_for 10 'and is reached' reaches_ a3 a7:80 a1:80
cannot_forge 'a mixed node' a3
want_eq 'nothing was taken for damage' 0 "$(fact a .repairs)"

echo '--- audit, and off'
policy_mode audit
wait_for 10 'the rules only count' on a sh -c 'nft list chain inet loden_policy other_address | grep "counter.*accept"'
can_forge 'an audit drops nothing' a4
wait_for 10 'and logs it' is_logged a4 would_drop
policy_mode off
wait_for 10 'off removes all tables' no_tables a

echo '--- the first ptp pod of a node, in an IPv4 cluster'
for pod in a1 a2 a3 a4 a6 a7; do stop "serve-$pod" KILL; done
node_del a
kube_node_del a
api DELETE /api/v1/namespaces/shop/pods >/dev/null
api DELETE /api/v1/namespaces/vpn/pods >/dev/null
kube_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
policy_mode on
kube_node_add b 10.244.2.0/24
kube_agent_start b --ip-masq
wait_for 20 'b has the policy' in_force b 1
want_exit 'without a ptp pod there is no table for them' 1 on b nft list table inet loden_policy
CNI_DELEGATE=ptp
pod_object shop b1 ''
pod_sandbox b1
want_match 'it is there when the plugin returns' "$(veth_of b1)" "$(on b nft list set inet loden_policy pod_ports)"
want_match 'with its rules' 'drop' "$(on b nft list chain inet loden_policy other_address)"
in_pod b1 ip address add fd99::1/64 dev eth0 nodad
in_pod b1 "$TALK" send fd99::1 ff02::1 7000u
want_match 'IPv6 is checked, too' 'packets [1-9]' "$(on b nft list chain inet loden_policy other_address)"

echo '--- IPv6 only, and no bridge'
stop serve-b1 KILL
node_del b
kube_node_del b
api DELETE /api/v1/namespaces/shop/pods >/dev/null
kube_conf '{"EnableIPv4":false,"EnableIPv6":true,"IPv6Network":"fd00:10:244::/56","Backend":{"Type":"vxlan"}}'
node_add c 3
dual_stack c 3
kube_node_add c fd00:10:244:3::/64
kube_agent_start c --ip-masq --bridge=none
wait_for 20 'c has the policy' in_force c 1
pod shop c1 '"app":"db"'
pod shop c2 '"app":"web"'
pod shop c3 ''
wait_for 10 'web reaches db' reaches_ c2 c1:80 ''
reaches 'another pod does not' c3 c2:80 c1:80
in_pod c3 "$TALK" send "$(cat "$T/c2.ip6")" "$(cat "$T/c1.ip6")" 7000u
want_match "nor with web's address" 'packets [1-9]' "$(on c nft list chain inet loden_policy other_address)"
want_exit 'why finds the pods' 0 on c loden why shop/c2 shop/c1:80
on c ip link set "$(veth_of c2)" down
want_match 'doctor knows a pod whose link has lost the gateway' "$(cat "$T/c2.ip6"), is down" "$(on c loden doctor || :)"
