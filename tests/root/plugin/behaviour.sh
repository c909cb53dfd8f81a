#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 5400
# seldom: it replaces the agents eight times, and plugin/behaviour-recorded has the same commands
# Programs that were written for 0.7.0 keep working. One cluster goes through four states. In each, it runs the
# agents of the release, and then today's. Exit codes, JSON and alerts must stay, with today's plugin and with the
# release's own (tests/support/released/README.md). TODAY=COMMIT puts a release in the place of this version.
RELEASE=8797412c
[ -n "${LODEN_SANDBOX:-}" ] || "$(dirname "$0")/../../support/peers/build-released.sh" $RELEASE || exit
. "$(dirname "$0")/../kube/kubelet.sh"
. "$(dirname "$0")/../../support/released/behaviour.sh"
command -v promtool >/dev/null || skip "no promtool: install Debian's package prometheus"
PATH=$ROOT/deploy:$KUBE_BIN:$PATH
NODES='a b'

# deploy NAME NODE COMMAND: its pod is not evicted from a node that is off
deploy() {
	kubectl -n shop create deployment "$1" --image=localhost/test:1 --dry-run=client -o json -- sh -c "$3" |
		jq --arg node "$2" '.spec.template.spec += {nodeName: $node, tolerations: [{operator: "Exists"}]}' |
		quiet kubectl -n shop create -f -
}

# has_settled NODE VERSION: that version runs there, and knows its outcomes
has_settled() {
	sleep 1 # each attempt takes several calls of kubectl
	on "$1" curl -fsS http://127.0.0.1:8081/metrics | grep -F "loden_build_info{version=\"$2\"" &&
		kubectl -n kube-flannel wait --for=condition=Ready pods -l app=flannel --field-selector "spec.nodeName=$1" &&
		kubectl loden status "$1" -o json --timeout 8s | tee /dev/stderr |
		jq -en --argjson most "$UNKNOWN_OUTCOMES" 'input | .ready and .network_policy.in_force
			and ([.outcomes[] | select(.state == "unknown")] | length) <= $most'
}

# install_agents VERSION: applies its manifest, and replaces the pods of the nodes that are on
install_agents() {
	manifest=$(tree_of "$1")/deploy/kube-loden.yml
	IMAGE=$(sed -n 's/^ *image: *//p' "$manifest")
	sed '/^  net-conf.json:/i\  flow-history: 1d
		s/^    type: RollingUpdate/    type: OnDelete/' "$manifest" | quiet kubectl apply -f - -l 'loden-part!=canary'
	for node in $NODES; do quiet kubectl -n kube-flannel delete pods --field-selector "spec.nodeName=$node"; done
	for node in $NODES; do wait_for 60 "$node runs $IMAGE" has_settled "$node" "${IMAGE##*:}"; done
}

# collect_alerts STATE VERSION
collect_alerts() {
	mkdir -p "$T/results/$2"
	: >"$T/metrics-b"
	for node in $NODES; do must on "$node" curl -fsS http://127.0.0.1:8081/metrics >"$T/metrics-$node"; done
	"$ROOT/tests/support/released/alerts.py" "$(tree_of "$2")/deploy/prometheus-alerts.yml" "$1" \
		a="$T/metrics-a" b="$T/metrics-b" >"$T/results/$2/alerts-$1.json"
}

# collect_live STATE PLUGIN_VERSION NAME
collect_live() {
	wait_for 60 'the policy of the last connectivity test is deleted' prints_no loden-test kubectl get networkpolicies -A
	HOME=$T KUBECONFIG=$KUBE_CONF/admin.conf IMAGE=$IMAGE collect "$1" live "$2" "$3"
}

# visit STATE COMMAND…: collects all results. COMMAND succeeds once the new agents have seen the state.
visit() {
	state=$1
	shift
	echo "--- $state"
	for version in $RELEASE today; do
		install_agents "$version"
		wait_for 60 "$version has seen it" "$@"
		# The metrics stand for an hour, so they must not show what the commands cause for a moment.
		collect_alerts "$state" "$version"
		collect_live "$state" "$version" "$version"
	done
	collect_live "$state" $RELEASE plugin-$RELEASE
	cp "$T/results/today/alerts-$state.json" "$T/results/plugin-$RELEASE"
}

# web_has_flow IS_ALLOWED
web_has_flow() {
	sleep 1
	kubectl loden flows -n shop -o json | jq -en "input | any(.flows[]; .port == \"8080/tcp\" and .allowed == $1)"
}

is_denied() {
	web_has_flow false && kubectl loden flows -n shop --dropped | grep DENIED
}

has_no_connection_to_b() {
	sleep 1
	prints_no 8080/tcp kubectl loden flows a -n shop
}

has_lost_b() {
	kubectl loden nodes a -o json | jq -en 'input | .nodes[0].answers != "yes"'
}

cluster_up
upstream_start # without it, doctor's proofs vary with the rate limit of ICMP errors
image_test
image_loden
image_released $RELEASE
machine_add a 1
machine_add b 2
wait_for 60 'the Nodes exist' kubectl get nodes a b
quiet kubectl -n kube-system patch deployment coredns \
	-p '{"spec":{"replicas":1,"template":{"spec":{"nodeSelector":{"kubernetes.io/hostname":"a"}}}}}'
quiet kubectl create namespace shop
wait_for 30 'the namespace has its ServiceAccount' kubectl -n shop get serviceaccount default
deploy db b 'httpd -f -p 8080'
deploy web a 'while :; do echo | nc -w 1 db 8080; sleep 1; done'
quiet kubectl -n shop expose deployment db --port=8080

UNKNOWN_OUTCOMES=0
visit healthy web_has_flow true

kube_node_add virtual
visit no-agent web_has_flow true
kube_node_del virtual

quiet kubectl -n shop apply -f "$ROOT/tests/support/released/inputs/shop/deny.yml"
visit denied is_denied
quiet kubectl -n shop delete networkpolicy deny

stop kube-controller-manager
kube_controllers_start --allocate-node-cidrs=true --cluster-cidr="$KUBE_PODS" --node-monitor-grace-period=50s
machine_kill b
NODES=a UNKNOWN_OUTCOMES=1
wait_for 60 'Kubernetes has noticed it' eval 'kubectl get node b | grep NotReady'
wait_for 120 'conntrack has forgotten the connections to b' has_no_connection_to_b
visit node-off has_lost_b

compare $RELEASE today
compare $RELEASE plugin-$RELEASE
want_no_differences
