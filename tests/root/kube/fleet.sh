# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shell helpers for many real agents n1, n2, … with a pod each (n1p, …), and the real plugin. The agents have the
# manifest's ConfigMap, permissions and admission policies. These helpers stand in for kubelet, kube-proxy and CoreDNS.
# They include those of tests/root/kube/policies.sh.
. "$(dirname "$0")/../../root/kube/policies.sh"
! kube_is_before 1.30 || skip 'admission policies need Kubernetes 1.30'
# shellcheck disable=SC2034 # of kube.sh
KUBE_IN_POD=1 KUBE_ACCOUNT=system:serviceaccount:kube-flannel:loden

merge() { # PATH JSON
	must quiet kube -type application/strategic-merge-patch+json request PATCH "/api/v1/$1" "$2"
}

node_is_ready() { # NODE STATUS
	merge "nodes/$1/status" "{\"status\":{\"conditions\":[{\"type\":\"Ready\",\"status\":\"$2\"}]}}"
}

each_node() { # COMMAND…
	for each_ in $(seq "$N"); do "$@" "n$each_"; done
}

dns_start() {
	on_bg api dns dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ \
		--address=/example.com/203.0.113.5 --host-record="kubernetes.default.svc.cluster.local,$KUBE_SERVICE"
}

proxy_rules() { # NODE
	for hook_ in prerouting output; do
		echo "table ip proxy { chain $hook_ { type nat hook $hook_ priority -100
			ip daddr $KUBE_SERVICE tcp dport 443 dnat to $KUBE_AT:6443
			ip daddr 10.96.0.10 udp dport 53 dnat to $KUBE_AT; }; }"
	done | on "$1" nft -f -
}

# fleet_boot NODE: a machine on which no agent runs yet
fleet_boot() {
	node_add "$1" "${1#n}"
	kube_mount "$1"
	on "$1" cp "$KUBE_CONF/$1.token" /var/run/secrets/kubernetes.io/serviceaccount/token
	proxy_rules "$1"
}

fleet_agent() { # NODE
	kube_agent_start "$1" --ip-masq --healthz-port=8081 \
		--net-config-path="$T/config/net-conf.json"
}

# fleet_pod NODE: starts its pod
fleet_pod() {
	(
		CNI_ARGS=$(pod_args "${1}p")
		export CNI_ARGS
		pod_add "$1" "${1}p"
	)
	read -r ip_ <"$T/${1}p.ip"
	merge "namespaces/default/pods/${1}p/status" \
		"{\"status\":{\"phase\":\"Running\",\"startTime\":\"$(date -u +%FT%TZ)\",
		\"podIP\":\"$ip_\",\"podIPs\":[{\"ip\":\"$ip_\"}]}}"
}

# fleet_objects_ NODE: its Node, the Pods of its agent and of its pod, and the agent's token
fleet_objects_() {
	agents_=namespaces/kube-flannel agent_=kube-flannel-ds-z$((1000 + ${1#n})) # a suffix of five characters
	api POST /api/v1/nodes "$(sed "s/@NUMBER/${1#n}/g" "$T/node.json")" >/dev/null
	api POST /api/v1/$agents_/pods "$(sed "s/@NODE/$1/; s/@NAME/$agent_/" "$T/agent.json")" >/dev/null
	merge "$agents_/pods/$agent_/status" '{"status":{"phase":"Running",
		"containerStatuses":[{"name":"kube-flannel","ready":true,"state":{"running":{}}}]}}'
	api POST /api/v1/$agents_/serviceaccounts/loden/token "{\"spec\":{\"expirationSeconds\":86400,
		\"boundObjectRef\":{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"name\":\"$agent_\"}}}" |
		jq -j .status.token >"$KUBE_CONF/$1.token"
	pod_object default "${1}p" ''
}

# fleet_templates_: a Node as large as a kubelet's, and an agent's Pod
fleet_templates_() {
	quiet kube nodes 1
	api GET /api/v1/nodes | jq -c '.items[0] | {spec: {podCIDR: "10.244.@NUMBER.0/24"}, status,
		metadata: {name: "n@NUMBER", labels: .metadata.labels, annotations: {"node.alpha.kubernetes.io/ttl": "0"}}}
		| .status.addresses = [{type: "InternalIP", address: "192.168.77.@NUMBER"}]
		| del(.status.conditions[] | select(.type == "NetworkUnavailable"))' >"$T/node.json"
	api DELETE /api/v1/nodes >/dev/null
	kubectl -n kube-flannel get daemonset kube-flannel-ds -o json | jq -c '.spec.template | del(.spec.initContainers)
		| .metadata.name = "@NAME" | .spec.nodeName = "@NODE"' >"$T/agent.json"
}

# fleet_kubectl_: a kubectl whose `exec` enters the node
fleet_kubectl_() {
	mkdir "$T/bin"
	cat >"$T/bin/kubectl" <<-END
		#!/bin/sh
		case " \$* " in *" exec "*) ;; *) exec $KUBE_BIN/kubectl "\$@" ;; esac
		while [ "\$1" != -- ]; do case \$1 in kube-flannel-ds-*) node=n\$((\${1##*-z} - 1000)) ;; esac; shift; done
		shift 2
		[ -e $T/agent-\$node.pid ] || { echo 'Error from server: error dialing backend' >&2; exit 1; }
		export NODE_NAME=\$node KUBERNETES_SERVICE_HOST=$KUBE_SERVICE KUBERNETES_SERVICE_PORT=443
		exec nsenter -t \$(cat $T/\$node.node) -n -m -u -r -w -- loden "\$@"
	END
	chmod +x "$T/bin/kubectl"
}

# fleet_up NUMBER: the control plane and the machines. No agent runs yet.
fleet_up() {
	N=$1
	kube_up
	quiet kubectl apply --validate=false -f "$ROOT/deploy/kube-loden.yml"
	kubectl -n kube-flannel get configmap kube-flannel-cfg -o json >"$T/map.json"
	# Each agent watches the directory of its configuration, and other files in $T change all the time.
	mkdir "$T/config"
	for key_ in $(jq -r '.data | keys[]' "$T/map.json"); do
		jq -r ".data[\"$key_\"]" "$T/map.json" >"$T/config/$key_"
	done
	api POST /api/v1/namespaces/kube-system/services '{"metadata":{"name":"kube-dns","labels":{"k8s-app":"kube-dns"}},
		"spec":{"clusterIP":"10.96.0.10","ports":[{"name":"dns","port":53,"protocol":"UDP"}]}}' >/dev/null
	api POST /apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices '{"addressType":"IPv4",
		"metadata":{"name":"kube-dns","labels":{"k8s-app":"kube-dns","kubernetes.io/service-name":"kube-dns"}},
		"endpoints":[{"addresses":["'"$KUBE_HOST"'"],"conditions":{"ready":true}}],
		"ports":[{"name":"dns","port":53,"protocol":"UDP"}]}' >/dev/null
	dns_start
	fleet_templates_
	fleet_kubectl_
	each_node fleet_objects_
	each_node fleet_boot
}

# fleet_status [FLAG…]: `kubectl loden status`. $PLUGIN chooses another build of it.
fleet_status() {
	PATH=$T/bin:$PATH HOME=$T KUBECONFIG=$KUBE_CONF/admin.conf "${PLUGIN:-$BUILD/kubectl-loden}" status "$@"
}

# fleet_status_is FILTER: whether this is true of its JSON. In it, `unwell` are the nodes that need attention.
fleet_status_is() {
	fleet_status -o json >"$T/status.json" || :
	[ "$(jq 'def unwell: .nodes | map(select(.state | startswith("ok") | not));
		def all_ok: (.nodes | length) as $n | unwell == [] and all(.outcomes[]?; .ok == $n);'"$1" "$T/status.json")" = true ]
}
