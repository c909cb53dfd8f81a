#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Release 0.2.0, and then flanneld, take over a node without any preparation, while a policy closes
# all pods. The tables stay behind. New pods start and are open, and the documented command opens the
# old ones.
if [ -z "${LODEN_SANDBOX:-}" ]; then
	"$(dirname "$0")/../peers/build-released.sh" || exit
fi
. "$(dirname "$0")/policies.sh"
OLD=$ROOT/build/released/32796390/build

nothing_waits() {
	on a cat /run/flannel/subnet.env >"$T/env" && ! grep loden.sock "$T/env"
}

# It is null until a probe has shown it.
not_cut_off() {
	[ "$(fact a '.pods_cut_off | "\(.ipv4) \(.ipv6)"')" = 'false false' ]
}

policy_cluster
kube_agent_start a --ip-masq
kube_agent_start b --ip-masq --network-policy=off
for i in a b; do
	wait_for 20 "$i is ready" settled $i
done
namespace shop ''
pod shop a1 ''
pod shop b1 ''
policy shop all '{podSelector: {}, policyTypes: [Ingress, Egress]}'
wait_for 20 'the policy is in force' in_force a 1
reaches 'it closes the pod' b1 b1:80 a1:80
want_exit 'new pods wait for the agent' 1 nothing_waits

agent_stop a
PATH=$OLD:$PATH kube_agent_start a --ip-masq
wait_for 20 '0.2.0 has taken over' nothing_waits
pod shop a2 '' # the plugins are replaced later
CNI_BIN=$T/bin
mkdir "$CNI_BIN"
for name in flannel bridge host-local; do
	ln -s "$OLD/loden-cni" "$CNI_BIN/$name"
done
pod shop a3 ''
reaches 'under 0.2.0 new pods are open' b1 'a2:80 a3:80' a1:80
reaches 'also for what they send' a3 'a2:80 b1:80' a1:80

agent_stop a
kube_agent_start a --ip-masq
wait_for 20 'this version is back' in_force a 1
reaches 'it closes the pods of 0.2.0' b1 b1:80 'a1:80 a2:80 a3:80'
wait_for 20 'its probes do not take that for a fault' not_cut_off

agent_stop a
kube_flanneld_start a --ip-masq
wait_for 20 'flanneld has taken over' nothing_waits
ln -sf /usr/lib/cni/bridge /usr/lib/cni/host-local "$CNI_BIN"
pod shop a4 ''
pod shop a5 ''
reaches 'under flanneld new pods are open' b1 'a4:80 a5:80' a1:80
reaches 'also for what they send' a4 'a5:80 b1:80' a1:80

on a sh -ec "$(grep '^for family' "$ROOT/docs/policies.md")"
reaches 'the command of the manual opens the old pods' b1 'a1:80 a2:80 a3:80'
