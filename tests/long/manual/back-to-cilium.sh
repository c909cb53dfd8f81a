#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 3000
# seldom: it builds and runs Cilium
# large: the image of Cilium
# The rollbacks of the migration from the real Cilium: first of an installation that no pod uses yet,
# then of a finished migration, step by step. No request fails, and Cilium ends as it began.
command -v docker-registry >/dev/null || { echo 'skip: no docker-registry' && exit 77; }
export KUBE_ADMISSION=no # the chart has these policies
. "$(dirname "$0")/../../root/kube/cilium.sh"
. "$(dirname "$0")/../../root/kube/laptop.sh"
. "$(dirname "$0")/migration-cases.sh"

cilium_settings() {
	kubectl -n kube-system get configmap cilium-config -o json | jq -S .data
	for node in a b; do on $node ip -j link show cilium_host | jq '.[0].mtu'; done
}

pings_a_replica() {
	kubectl exec daemonset/client -- \
		ping -c 1 -W 2 "$(kubectl get pods -l app=web -o 'jsonpath={.items[0].status.podIP}')"
}

want_enforced_by_cilium() { # WHEN
	wait_for 30 "$1: Cilium enforces its policy" eval 'pings_a_replica | grep "100% packet loss"'
}

step_prepare_back() {
	run_inline 'helm -n kube-system upgrade cilium cilium/cilium --version VERSION --reset-values -f original.yaml' \
		"s|cilium/cilium --version VERSION|$CILIUM_CHART|"
	want_exit 'Cilium restarts' 0 kubectl -n kube-system rollout status daemonset/cilium --timeout=10m
	want_no_request_failed 'with the original values'
	want_eq 'its settings and MTU are as before' "$original" "$(cilium_settings)"
	want_enforced_by_cilium 'with the original values'
}

migration_cluster_up
image_cilium
migration_machines_add
for node in a b; do cilium_confine $node; done
# shellcheck disable=SC2119 # the defaults
cilium_install
quiet kubectl apply -f - <<-'END'
	apiVersion: cilium.io/v2
	kind: CiliumNetworkPolicy
	metadata: {name: clients}
	spec:
	  endpointSelector: {matchLabels: {app: client}}
	  egress: [{toPorts: [{ports: [{port: "53"}, {port: "80"}]}]}]
END
workload_add
original=$(cilium_settings)

echo '--- before a node has moved'
step_check Cilium
step_prepare_cilium ''
step_install
want_enforced_by_cilium 'beside Loden'
step_install_back
step_prepare_back

echo '--- after the last step'
step_prepare_cilium ''
step_install
step_cilium_policies never
wait_for 30 'the policy is not enforced' pings_a_replica
for node in a b; do step_move $node 05-cilium.conflist; done
step_enforce
step_uninstall_cilium
step_clean cilium
step_finish

step_finish_back
want_exit 'Cilium is installed again' 0 on_laptop "helm -n kube-system install cilium $CILIUM_CHART -f prepared.yaml"
want_exit 'and ready' 0 kubectl -n kube-system rollout status daemonset/cilium --timeout=10m
want_no_request_failed 'beside Cilium again'
step_enforce_back
for node in a b; do step_move_back $node 05-cilium.conflist; done
step_cilium_policies default
want_enforced_by_cilium 'after the rollback of step 4'
step_install_back
step_prepare_back
