#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 3000
# seldom: it builds and runs Cilium
# large: the image of Cilium
# A cluster with the real Cilium and its defaults moves to Loden as the manual says, and no request fails.
# One node also moves back.
command -v docker-registry >/dev/null || { echo 'skip: no docker-registry' && exit 77; }
export KUBE_ADMISSION=no # the chart has these policies
. "$(dirname "$0")/../../root/kube/cilium.sh"
. "$(dirname "$0")/../../root/kube/laptop.sh"
. "$(dirname "$0")/migration-cases.sh"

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
	  egress: [{toEndpoints: [{matchLabels: {app: web}}]}, {toPorts: [{ports: [{port: "53"}]}]}]
END
workload_add

step_check Cilium
want_match 'and counts its policy' '1 object.*CiliumNetworkPolicy will stop' "$out"
want_match 'and avoids its port' 'backendPort=8473' "$VALUES"
step_prepare_cilium ''
step_install
step_cilium_policies never
step_move a 05-cilium.conflist
step_move_back a 05-cilium.conflist
move_both 05-cilium.conflist
step_enforce

on_laptop 'kubectl loden doctor a --fix --yes --allow=leftovers' || :
want_exit 'doctor removes nothing of a Cilium that runs' 0 on a sh -ec 'ip link show cilium_vxlan; ls /sys/fs/bpf/cilium'
step_uninstall_cilium
step_clean cilium
step_finish
want_match 'the policy is reported' 'nothing enforces 1 .*CiliumNetworkPolicy' "$(on_laptop 'kubectl loden status')"
