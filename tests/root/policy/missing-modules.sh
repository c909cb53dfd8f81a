#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The kernel lacks a part that NetworkPolicies need. The first line of the status and doctor say what does not hold.
. "$(dirname "$0")/../kube/policies.sh"

[ "$(uname -m)" = x86_64 ] || skip "deny.c knows the registers of x86-64 only"
start_without() { # NODE PART
	on_bg "$1" "agent-$1" env NODE_NAME="$1" "$BUILD/tests/netns/deny" "$2" -- loden agent --ip-masq --kube-subnet-mgr \
		--net-config-path="$T/net-conf.json" --kubeconfig-file="$KUBE_CONF/flannel.conf"
}
first_line() { # NODE REGEX
	status_joined "$1" | head -n 1 | tee /dev/stderr | grep -Eq "$2"
}

policy_cluster
namespace shop ''
policy shop db '{podSelector: {matchLabels: {app: db}}}'
start_without a nftables-bridge
start_without b nft_fib
wait_for 20 'without the bridge family the policy is in force' in_force a 1
wait_for 20 'and the node is ready' on a loden status
pod shop a1 '"app":"db"'
pod shop a2 ''
reaches 'pods start' a1 a2:80
reaches 'and are isolated at their own addresses' a2 '' a1:80
wait_for 5 'enforcement is reported as incomplete' first_line a '^READY, BUT.* is incomplete: .*link-local'
want_exit 'doctor finds a fault' 3 on a loden doctor
want_match 'and names the kernel option' CONFIG_NF_TABLES_BRIDGE "$out"
want_no_match 'it does not call the table optional' 'optional change' "$out"

wait_for 20 'without nft_fib the policy is in force, too' in_force b 1
wait_for 20 'the missing module is named' status_has b 'no module nft_fib'
want_exit 'but the node is ready' 0 on b loden status
pod shop b1 '"app":"db"'
pod shop b2 ''
reaches 'pods start, and are isolated' a2 b2:80 b1:80
reaches "kubelet's probes pass" b b1:80

policy_del shop
wait_for 10 'without policies the missing bridge family is no fault' first_line a '^READY[^,]*$'
want_exit 'but it is named' 0 has_condition a policy-incomplete
wait_for 10 'and the policy tables need no nft_fib' prints_no loden_policy on b loden status
policy_mode audit
wait_for 10 'an audit without policies misses nothing' prints_no 'kernel refuse' on a loden status

echo '--- the bridge family is there, but one of its modules is not'
agent_stop a
policy_mode on
policy shop db '{podSelector: {matchLabels: {app: db}}}'
start_without a nft_meta_bridge
wait_for 20 'the module is named' first_line a '^READY, BUT.* is incomplete: .*no module nft_meta_bridge'
want_no_match 'no other program is blamed' contested "$(must_print on a loden status)"
