#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 3000
# seldom: it runs kubelets for minutes
# As from-cilium.sh, for Calico with VXLAN. Calico is imitated from its source, because the module proxy does not serve
# its API module. The imitation has its interfaces, routes, masquerading and reverse path check, but no policies.
[ -n "${LODEN_SANDBOX:-}" ] || "$(dirname "$0")/../../support/peers/build.sh" helm || exit 77
command -v docker-registry >/dev/null || { echo 'skip: no docker-registry' && exit 77; }
export KUBE_ADMISSION=no # the chart has these policies
. "$(dirname "$0")/../../root/kube/kubelet.sh"
. "$(dirname "$0")/../../root/kube/laptop.sh"
. "$(dirname "$0")/migration-cases.sh"

# imitate_felix NODE NUMBER NUMBER_OF_PEER
imitate_felix() {
	install "$ROOT/tests/tools/calico-cni.sh" "$T/disk-$1/opt/cni/bin/calico"
	on "$1" sh -e <<-END
		sysctl -qw net.ipv4.ip_forward=1
		ip link add vxlan.calico up address 66:00:00:00:00:0$2 mtu 1450 type vxlan id 4096 dstport 4789 dev eth0 nolearning
		ip address add 172.16.$2.0/32 dev vxlan.calico
		ip route add blackhole 172.16.$2.0/26 proto 80
		ip route add 172.16.$3.0/26 via 172.16.$3.0 dev vxlan.calico onlink
		ip neigh add 172.16.$3.0 lladdr 66:00:00:00:00:0$3 dev vxlan.calico
		bridge fdb add 66:00:00:00:00:0$3 dev vxlan.calico dst 192.168.77.$3
		iptables -t raw -N cali-PREROUTING
		iptables -t raw -A cali-PREROUTING -i cali+ -m rpfilter --validmark --invert -j DROP
		iptables -t raw -I PREROUTING -j cali-PREROUTING
		iptables -t nat -N cali-POSTROUTING
		iptables -t nat -A cali-POSTROUTING -s 172.16.0.0/16 ! -d 172.16.0.0/16 -j MASQUERADE --random-fully
		iptables -t nat -I POSTROUTING -j cali-POSTROUTING
		mkdir -p /etc/cni/net.d
		echo '{"cniVersion": "0.3.1", "name": "k8s-pod-network", "plugins": [{"type": "calico",
			"ipam": {"type": "host-local", "subnet": "172.16.$2.0/26"}}]}' >/etc/cni/net.d/10-calico.conflist
	END
}

migration_cluster_up
migration_machines_add
cat >"$T/calico.yml" <<-'END'
	apiVersion: apiextensions.k8s.io/v1
	kind: CustomResourceDefinition
	metadata: {name: globalnetworkpolicies.crd.projectcalico.org}
	spec:
	  group: crd.projectcalico.org
	  scope: Cluster
	  names: {kind: GlobalNetworkPolicy, plural: globalnetworkpolicies}
	  versions:
	  - name: v1
	    served: true
	    storage: true
	    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
	---
	apiVersion: apiextensions.k8s.io/v1
	kind: CustomResourceDefinition
	metadata: {name: ippools.crd.projectcalico.org}
	spec:
	  group: crd.projectcalico.org
	  scope: Cluster
	  names: {kind: IPPool, plural: ippools}
	  versions:
	  - name: v1
	    served: true
	    storage: true
	    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
	---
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
	      containers: [{name: calico-node, image: "localhost/test:1", command: [httpd, -f, -p, "127.0.0.1:9099"]}]
END
want_exit 'Calico is installed' 0 kubectl apply -f "$T/calico.yml"
cat >"$T/pool.yml" <<-'END'
	apiVersion: crd.projectcalico.org/v1
	kind: IPPool
	metadata: {name: default-ipv4-ippool}
	spec: {cidr: 172.16.0.0/16, vxlanMode: Always, natOutgoing: true}
END
wait_for 20 'it has a pool' kubectl apply -f "$T/pool.yml"
imitate_felix a 1 2
imitate_felix b 2 1
workload_add

step_check Calico
step_install
step_install_back
step_install
step_suspend_calico
move_both 10-calico.conflist
step_enforce
run_inline 'kubectl delete globalnetworkpolicies.crd.projectcalico.org default.migration'
quiet kubectl delete -f "$T/calico.yml"
step_clean calico
step_finish
