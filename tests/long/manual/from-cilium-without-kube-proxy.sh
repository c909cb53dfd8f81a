#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 3000
# seldom: it builds and runs Cilium
# large: the image of Cilium
# As from-cilium.sh, for a Cilium that replaces kube-proxy, and masquerades and routes in eBPF.
command -v docker-registry >/dev/null || { echo 'skip: no docker-registry' && exit 77; }
export KUBE_ADMISSION=no # the chart has these policies
. "$(dirname "$0")/../../root/kube/cilium.sh"
. "$(dirname "$0")/../../root/kube/laptop.sh"
. "$(dirname "$0")/migration-cases.sh"

migration_cluster_up
image_cilium
KUBE_PROXY_MODE=none
migration_machines_add
for node in a b; do cilium_confine $node; done
cilium_install --set kubeProxyReplacement=true,bpf.masquerade=true,k8sServiceHost=192.168.77.253,k8sServicePort=6443
workload_add

want_exit 'the check stops' 1 on_laptop "kubectl loden check --image $IMAGE"
want_match 'for kube-proxy' 'STOPS +Loden needs kube-proxy' "$out"
KUBE_PROXY_MODE=
for node in a b; do
	machine_proxy $node
	wait_for 60 "$node has kube-proxy's rules" on $node sh -c 'iptables-save | grep KUBE-SVC'
done
step_check Cilium
step_prepare_cilium '--set kubeProxyReplacement=false,bpf.masquerade=false,socketLB.enabled=true'
step_install
step_cilium_policies never
move_both 05-cilium.conflist
step_enforce
step_uninstall_cilium
step_clean cilium
quiet kubectl rollout restart deployment/web
want_exit "the Service gets endpoints that Cilium's maps lack" 0 kubectl rollout status deployment/web --timeout=5m
step_finish
