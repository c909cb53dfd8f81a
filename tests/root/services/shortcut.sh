#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The ConfigMap chooses the level of acceleration, and NetworkPolicies hold on the shortcut.
# sanitized: the default data path
KUBE_FAMILY=46
. "$(dirname "$0")/../kube/policies.sh"
. "$(dirname "$0")/../kube/policy-cases.sh"
. "$ROOT/tests/root/fast/cluster.sh"

policy_cluster
namespace shop ''
sysctl -qw net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0
for i in a b; do kube_agent_start $i --ip-masq; done
for i in a b; do wait_for 20 "$i is ready" settled $i; done
pod shop a1 '"app":"web"'
pod shop a2 '"app":"other"'
pod shop b1 '"app":"db"'
all_ping pods a1 a2 b1
want_eq 'without the key it is off' null "$(fact a .shortcut)"
echo on >"$T/shortcut"
wait_for 10 'the agent reads the key' status_has a '^shortcut '
! on a loden status | grep -q 'no tcx' || skip 'this kernel has no tcx'

export HOME="$T" KUBECONFIG="$KUBE_CONF/admin.conf" KUBECTL="$KUBE_BIN/kubectl"
cases keys key policy audit needs_restart
for i in a b; do
	agent_stop $i
	kube_agent_start $i --ip-masq
	wait_for 20 "$i is ready again" settled $i
done
cases keys levels rule_while_off accounting
