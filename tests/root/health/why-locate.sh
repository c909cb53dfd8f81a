#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# To find the nodes at the ends of a connection, an agent reads only their Nodes. It lists all Nodes only for an address
# that it does not know.
. "$(dirname "$0")/../kube/kube.sh"

# locate FROM TO: sets $out, and $n_lists to the number of lists of all Nodes
locate() {
	kube_forget
	want_exit "$1 to $2" 0 on a loden cluster where default "$@"
	n_lists=$(must jq -s 'map(select(.stage == "ResponseComplete" and .requestURI == "/api/v1/nodes?resourceVersion=0")) | length' \
		"$T/audit.json")
}
# set_endpoints JSON
set_endpoints() {
	kubectl apply -f - >/dev/null <<-END
		apiVersion: discovery.k8s.io/v1
		kind: EndpointSlice
		metadata: {name: dns, labels: {kubernetes.io/service-name: dns}}
		addressType: IPv4
		ports: [{name: dns, port: 53, protocol: UDP}]
		endpoints: $1
	END
}
has_both_peers() { [ "$(on a ip route show dev flannel.1 | grep -c .)" = 2 ]; }

kube_up
quiet kubectl create clusterrole names --verb=get,list --resource=services,pods,endpointslices.discovery.k8s.io
quiet kubectl create clusterrolebinding names --clusterrole=names --serviceaccount=kube-flannel:flannel
kube_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
for node in a:1 b:2 c:3; do
	node_add "${node%:*}" "${node#*:}"
	kube_node_add "${node%:*}" "10.244.${node#*:}.0/24"
	kube_agent_start "${node%:*}"
done
for node in a b; do
	quiet kubectl patch node $node --subresource=status -p '{"status":{"conditions":[{"type":"Ready","status":"True"}]}}'
done
kubectl apply -f - >/dev/null <<-'END'
	{apiVersion: v1, kind: Service, metadata: {name: dns},
	 spec: {clusterIP: 10.96.0.10, ports: [{name: dns, port: 53, protocol: UDP}]}}
END
wait_for 30 'a knows the others' has_both_peers

set_endpoints '[{addresses: [10.244.2.5], nodeName: b}]'
locate 10.244.1.9 10.96.0.10:53/udp
want_match 'the probes leave from a' '^a 10.244.1.9 10.96.0.10:53/udp$' "$out"
want_match 'and b watches' '^b 192.168.77.2 10.244.1.9 10.244.2.5:53/udp$' "$out"
want_no_match 'c is not involved' 'not Ready' "$out"
want_eq 'no list is needed' 0 "$n_lists"

set_endpoints '[{addresses: [10.244.3.5], nodeName: c, conditions: {ready: false}}]'
locate 10.244.2.9 10.96.0.10:53/udp
want_match "another node's pod" '^b 10.244.2.9 ' "$out"
want_match 'the node of an unready endpoint is named' '^Node c is not Ready' "$out"
want_eq 'also without a list' 0 "$n_lists"

locate 10.244.2.9 192.168.77.1:22
want_match "the agent's own node" '^a 192.168.77.1 10.244.2.9 192.168.77.1:22$' "$out"
want_eq 'needs none either' 0 "$n_lists"

kube_node_add d 10.244.4.0/24
locate 10.244.4.9 10.244.1.9
want_match 'a Node without an agent is found' '^d 10.244.4.9 ' "$out"
want_eq 'in the list' 1 "$n_lists"
