#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# With NetworkPolicies, WireGuard and the fast path on, two nodes are upgraded from the last release and rolled back,
# and lose no ping or connection.
# Then they are rolled back to flanneld: with wireguard, as by `kubectl rollout undo`, and with vxlan, as by
# `helm rollback`. Where the agent was killed, doctor names its tables. The test acts as the kubelets; rollout/helm and
# policy/rollout-undo run the two commands with real ones.
# seldom: it boots a kernel of its own, which has both WireGuard and tcx
# timeout: 2400
# shellcheck disable=SC2154 # variables of the helpers
RELEASE=${1:-8797412c}
[ -n "${LODEN_SANDBOX:-}" ] || [ "${LODEN_GUEST:-}" = inside ] ||
	"$(dirname "$0")/../../support/peers/build-released.sh" "$RELEASE" || exit
[ "${LODEN_GUEST:-}" = inside ] || [ "${GUEST_DEBIAN:-}" = trixie ] || unset LODEN_GUEST
export GUEST_DEBIAN=trixie KUBE_FAMILY=46
GUEST_HELPERS=root/kube/policies.sh

# --- outside of the guest

# daemonset LABEL: the agents' DaemonSet, with this label in its template
daemonset() {
	kubectl apply -f - <<-END
		apiVersion: apps/v1
		kind: DaemonSet
		metadata: {name: ds, namespace: kube-flannel}
		spec: {selector: {matchLabels: {app: flannel}},
		  template: {metadata: {labels: {app: flannel, $1}}, spec: {containers: [{name: c, image: i}]}}}
	END
}

# agent_pod: a terminating pod of that DaemonSet, and the permission to read the DaemonSet
agent_pod() {
	kubectl apply -f - <<-END
		apiVersion: v1
		kind: Pod
		metadata: {name: agent, namespace: kube-flannel, labels: {loden-part: agent},
		  ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: ds, uid: "1"}]}
		spec: {nodeName: a, hostNetwork: true, containers: [{name: c, image: i}]}
	END
	kubectl -n kube-flannel delete pod agent --wait=false
	kubectl -n kube-flannel create role rollback --verb=get --resource=daemonsets
	kubectl -n kube-flannel create rolebinding rollback --role=rollback --serviceaccount=kube-flannel:flannel
}

. "$(dirname "$0")/../guest/kube.sh"
. "$(dirname "$0")/wg.sh"
. "$(dirname "$0")/../../support/netns/change.sh"
run_outside policy policy_rights daemonset agent_pod
OLD=$ROOT/build/released/$RELEASE/build
CNI_BIN=/run/cni-bin
export PACE=100

# start_release NODE DIRECTORY: the agent of that version, which installs its plugins
start_release() {
	POD_NAME=agent POD_NAMESPACE=kube-flannel PATH=$2:$PATH kube_agent_start "$1" --ip-masq --fast-path \
		--fast-path-packets=2 --install-cni --cni-bin-dir=$CNI_BIN --cni-conf-file=/dev/null
	wait_for 60 "$1 runs $("$2/loden" version | head -n 1)" settled "$1"
	wait_for 30 'with the policy' in_force "$1" 1
}

has_fast_flows() {
	[ "$(fact a '.fast_path | .flows > 0 and .packets > 0')" = true ]
}

tables() {
	must on "$1" nft list tables | grep -Eo 'loden_(peers|policy|seal)' | sort -u | xargs
}

# replace_agents DIRECTORY OLD_POD NEW_POD
replace_agents() {
	for node in a b; do
		agent_stop $node
		want_eq "$node: the tables stay in between" 'loden_peers loden_policy loden_seal' "$(tables $node)"
		start_release $node "$1"
	done
	wait_for 30 'the connection is fast again' has_fast_flows
	pod_end "$2"
	pod shop "$3" ''
	reaches 'the policy holds for old and new pods' a1 "b1:80 $3:80" "b1:81 $3:81"
}

has_vxlan_route() {
	on "$1" ip route show dev flannel.1 | grep via
}

policy_cluster
kube_conf "$(wg_conf 46)"
daemonset 'loden-part: agent'
agent_pod
namespace shop ''
# Pods of shop accept two ports.
policy shop ports '{podSelector: {}, ingress: [{ports: [{port: 80}, {port: 9}]}]}'

echo '--- the release'
for i in a b; do start_release $i "$OLD"; done
for i in a1 a2 b1 b2; do pod shop $i ''; done
reaches 'the policy holds' a1 b1:80 b1:81
nft 'table bridge wire { counter clear {}; chain c { type filter hook prerouting priority 0
	ip daddr 10.244.0.0/16 counter name clear; ip6 daddr fd00:10:244::/56 counter name clear; }; }'
for i in a2 b1; do
	serves $i
	flow $i a ip netns exec a1 "$STEADY" tcp "$(ip_of $i 4)" 9
done
flow ping a ip netns exec a1 ping -ni 0.1 10.244.2.1
wait_for 30 'the connection within the node is fast' has_fast_flows
keys="$(key_of a) $(key_of b)"

echo '--- upgraded'
replace_agents "$BUILD" b2 b3
echo '--- and back'
replace_agents "$OLD" b3 b4
ping_stop flow-ping
want_eq 'lost pings' 0 "$lost"
failed_of b1
want_eq 'the connection between the nodes has survived' 0 "$failed"
want_eq 'the keys are the same' "$keys" "$(key_of a) $(key_of b)"

echo '--- to flanneld with wireguard'
for i in a b; do
	agent_stop $i
	start_release $i "$BUILD"
done
daemonset ''
for i in a b; do
	agent_stop $i
	want_eq "$i: the agent has removed its tables" '' "$(tables $i)"
done
want_eq 'IPv4 works until flanneld starts' b1:81/4 "$(reached a1 b1:81)"
want_match 'no packet was unencrypted so far' 'packets 0 ' "$(nft list counter bridge wire clear)"
for i in a b; do kube_flanneld_start $i --ip-masq; done
for i in a b; do wait_for 60 "$i: flanneld runs" flanneld_runs $i; done
all_ping 'with flanneld' a1 b1
failed_of a2
want_eq 'the fast connection has survived' 0 "$failed"

echo '--- to flanneld with vxlan; the agent of b is killed'
for i in a b; do flanneld_stop $i; done
for i in a b; do start_release $i "$BUILD"; done
agent_stop a
agent_kill b
want_no_match 'without flanneld, doctor leaves the tables alone' loden-tables-left "$(must_print on b loden doctor)"
kube_conf "$(wg_conf 46 | sed s/wireguard/vxlan/)"
for i in a b; do kube_flanneld_start $i --ip-masq; done
for i in a b; do wait_for 60 "$i: flanneld has its route" has_vxlan_route $i; done
wait_for 10 'a: also for IPv6' leads a b1 flannel.1 flannel-v6.1
reaches 'the pods of b are cut off' a1 a2:81 b1:80
on b loden doctor >"$T/doctor" || :
want_match 'doctor names the tables' '^FAULT: .*loden_seal.*loden_policy.*loden-tables-left' "$(cat "$T/doctor")"
want_exit 'its commands run' 0 on b sh -ec "$(grep -o 'nft delete table .*' "$T/doctor")"
pod shop b5 ''
reaches 'old and new pods talk' a1 'b1:80 b1:81 b5:81'
want_exit 'with packets of full size' 0 in_pod a1 ping -qnc 1 -W 5 -M 'do' -s 1392 "$(ip_of b5 4)"
