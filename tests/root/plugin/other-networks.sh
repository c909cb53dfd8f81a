#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 900
# seldom: it takes two minutes, and needs a cluster of its own
# `kubectl loden check` in a dual-stack cluster whose objects are those of Calico. It fits only while it recognizes
# the mode and each kind of policy, and while no pod has an address of either family in Loden's network.
export KUBE_FAMILY=46 KUBE_DNS=
. "$(dirname "$0")/../kube/kubelet.sh"

PATH=$ROOT/deploy:$KUBE_BIN:$PATH
image=$(sed -n 's/^ *image: *//p' "$ROOT/deploy/kube-loden.yml")

# add KIND PLURAL GROUP NAME SPEC: defines the kind, and applies an object
add() {
	quiet kubectl apply -f - <<-END
		apiVersion: apiextensions.k8s.io/v1
		kind: CustomResourceDefinition
		metadata: {name: $2.$3, annotations: {api-approved.kubernetes.io: unapproved}}
		spec: {group: $3, scope: Cluster, names: {kind: $1, plural: $2}, versions: [{name: v1, served: true,
		  storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}
	END
	printf '%s\n' --- "{apiVersion: $3/v1, kind: $1, metadata: {name: $4}, spec: $5}" >"$T/object.yml"
	wait_for 20 "the $1 $4 exists" kubectl apply -f "$T/object.yml"
}
check() { # WHAT EXIT_CODE
	want_exit "$1" "$2" kubectl loden check --image "$image" --allow-unenforced-policies a
}
# break_api GROUP: registers an aggregated API without a server
break_api() {
	printf '%s\n' --- "{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.$1}, spec: {group: $1,
		version: v1, groupPriorityMinimum: 9, versionPriority: 9, service: {namespace: default, name: none}}}" |
		tr -d '\t' | quiet kubectl create -f -
	quiet kubectl wait --for=condition=Available=False "apiservice/v1.$1"
}

cluster_up
image_test
image_loden
machine_add a 1
wait_for 60 'the Node' kubectl get node/a
quiet kubectl -n kube-system create configmap calico-config --from-literal=calico_backend=vxlan
quiet kubectl apply -f - <<-END
	apiVersion: apps/v1
	kind: DaemonSet
	metadata: {name: calico-node, namespace: kube-system}
	spec:
	  selector: {matchLabels: {k8s-app: calico-node}}
	  template:
	    metadata: {labels: {k8s-app: calico-node}}
	    spec:
	      hostNetwork: true
	      terminationGracePeriodSeconds: 0
	      tolerations: [{operator: Exists}]
	      containers:
	      - name: calico-node
	        image: localhost/test:1
	        envFrom: [{configMapRef: {name: kubernetes-services-endpoint, optional: true}}]
	        env:
	        - {name: CALICO_NETWORKING_BACKEND, valueFrom: {configMapKeyRef: {name: calico-config, key: calico_backend}}}
END
quiet kubectl -n kube-system rollout status daemonset/calico-node --timeout=5m

echo '--- the mode that the manual covers'
check 'without a pool the mode is unknown' 3
want_match 'it says so' '^\? .*no IPPool' "$out"
add IPPool ippools crd.projectcalico.org v4 '{cidr: 172.16.0.0/16, vxlanMode: CrossSubnet, natOutgoing: true}'
add GlobalNetworkPolicy globalnetworkpolicies projectcalico.org deny '{types: [Ingress]}'
add AdminNetworkPolicy adminnetworkpolicies policy.networking.k8s.io deny '{ingress: [{action: Deny}]}'
add ScalingPolicy scalingpolicies example.com up '{}'
add QuotaPolicy quotapolicies example.com few null
add BGPConfiguration bgpconfigurations crd.projectcalico.org default '{serviceLoadBalancerIPs: [{cidr: 192.0.2.0/24}]}'
break_api metrics.k8s.io
on a nft add table arp calico-arp # Felix makes it with each data plane
want_exit 'policies need consent' 1 kubectl loden check --image "$image" a
want_match 'it names the flag' '^STOPS .*2 policy object.*--allow-unenforced-policies' "$out"
check 'VXLAN fits' 0
want_match 'by its pool' '^ok .*pool v4 .* uses VXLAN' "$out"
for kind in GlobalNetworkPolicy AdminNetworkPolicy QuotaPolicy; do want_match "$kind" "^differs .*kind $kind" "$out"; done
want_match 'announced Services' '^differs .*serviceLoadBalancerIPs' "$out"
want_no_match 'policies of other subjects are left out' 'Scaling|Admission' "$out"

echo '--- what it does not cover, or does not recognize'
add IPPool ippools crd.projectcalico.org v6 '{cidr: "fd99::/48", vxlanMode: Never}'
add IPPool ippools projectcalico.org ipip '{cidr: 172.17.0.0/16, ipipMode: Always}'
add FelixConfiguration felixconfigurations crd.projectcalico.org default '{wireguardEnabled: true}'
add ZonePolicy zonepolicies example.com dmz '{egress: [{to: nobody}]}'
quiet kubectl -n kube-system create configmap kubernetes-services-endpoint --from-literal=FELIX_BPFENABLED=true
on a nft add table ip6 calico
break_api policy.example.org
check 'the result is not known' 3
for reason in 'v6 .*BGP without' 'uses IPIP' WireGuard eBPF 'nftables data plane on this node' 'kind ZonePolicy' \
	'cannot list .*policy.example.org'; do
	want_match "$reason" "^\\? .*$reason" "$out"
done

echo "--- a pod's second address is in Loden's network"
kube_node_add z # it has no kubelet, which would overwrite the pod's status
quiet kubectl run web --image=none --overrides='{"spec": {"nodeName": "z", "tolerations": [{"operator": "Exists"}]}}'
quiet kubectl patch pod web --subresource=status --type=merge \
	-p '{"status": {"phase": "Running", "podIP": "172.16.0.5", "podIPs": [{"ip": "172.16.0.5"}, {"ip": "fd00:10:244::5"}]}}'
check 'that stops the migration' 1
want_match 'it names the pod' '^STOPS .*fd00:10:244::/.*default/web' "$out"

echo '--- a network that Loden does not know'
quiet kubectl -n kube-system delete daemonset calico-node
check 'the result is not known' 3
want_match 'and flannel is not assumed' '^It is NOT KNOWN .* replace the present pod network' "$out"
