#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# unsanitized: the sanitizers do not fit the migration patch's memory limit of 32 MiB
# timeout: 3600
# seldom: it waits for a dozen rollouts
# The manual works as written. The commands of six pages are taken from the pages, and run on a laptop without loden
# against a stock cluster of two nodes. They print what the pages show, and real traffic proves what the pages promise.
#
# Stand-ins: the image busybox is Debian's busybox, and flannel's image has the real flanneld with Loden's CNI plugin.
for program in skopeo docker-registry; do
	command -v $program >/dev/null || { echo "skip: no $program" && exit 77; }
done
if [ -z "${LODEN_SANDBOX:-}" ] && [ "$(id -u)" = 0 ]; then
	"$(dirname "$0")/../../support/peers/build-released.sh" 8797412c || exit
	"$(dirname "$0")/../../support/peers/build.sh" helm || { echo 'skip: Helm could not be built' && exit 77; }
fi
. "$(dirname "$0")/../../root/kube/kubelet.sh"
. "$(dirname "$0")/../../root/kube/laptop.sh"
[ -e /proc/sys/net/bridge ] || skip 'the module br_netfilter is not loaded'

PREVIOUS=8797412c PREVIOUS_VERSION=0.7.0
VERSION=$(loden version | sed -n '1s/loden //p')

# --- the pods a1 and b1, and the traffic between them ---------------------------------------------

# start_pod POD: an echo server with a Service, on the node that its name begins with
start_pod() {
	quiet kubectl run "$1" --image=localhost/test:1 --port=7 --expose --command \
		--overrides="{\"spec\":{\"nodeName\":\"${1%?}\",\"terminationGracePeriodSeconds\":1}}" -- nc -ll -p 7 -e busybox cat
	want_exit "$1 starts" 0 kubectl wait --for=condition=Ready "pod/$1" --timeout=5m
	name_pod "$1"
}

pod_identities() {
	kubectl "$@" get pods -o json |
		jq -c '.items[] | [.metadata.uid, .status.podIP, .status.containerStatuses[]?.restartCount]'
}

# traffic_start: pings in both directions, and one TCP connection that echoes a line every 0.1 s
traffic_start() {
	pods_before=$(pod_identities)
	rm -f "$T/stream.log" "$T/a1.log" "$T/b1.log"
	on_bg a a1 ip netns exec a1 ping -ni 0.05 "$(cat "$T/b1.ip")"
	on_bg b b1 ip netns exec b1 ping -ni 0.05 "$(cat "$T/a1.ip")"
	# shellcheck disable=SC2016 # expanded by the inner shell
	on_bg a stream ip netns exec a1 bash -ec 'exec 3<>"/dev/tcp/$0/7"
		while echo hello >&3 && read -r line <&3; do echo "$line"; sleep 0.1; done' "$(cat "$T/b1.ip")"
	wait_for 10 'a TCP connection is open' has_echoed_more_than 0
}

has_echoed_more_than() {
	[ "$(grep -c hello "$T/stream.log")" -gt "$1" ]
}

traffic_survived() {
	wait_for 10 'the TCP connection has survived' has_echoed_more_than "$(grep -c hello "$T/stream.log")"
	stop stream
	for pod in a1 b1; do
		ping_stop $pod
		want_eq "$pod has lost none of $(grep -c 'bytes from' "$T/$pod.log") pings" 0 "$lost"
	done
	want_eq 'no pod was replaced or restarted' "$pods_before" "$(pod_identities)"
	wait_for 10 'DNS and a Service work' echoes a1 b1
}

# --- the nodes ------------------------------------------------------------------------------------

# agents_are loden|flanneld: each node runs this program. Its name proves nothing: Loden also runs as flanneld.
agents_are() {
	program=$BUILD/loden
	[ "$1" = loden ] || program=$LODEN_PEERS/flanneld
	for node in a b; do
		agent=$(pgrep --oldest --ns "$(cat "$T/$node.node")" --nslist net -x 'loden|flanneld' || :)
		want_exit "$node runs $1" 0 cmp "/proc/$agent/exe" "$program"
	done
}

# pods_are_routed_by INTERFACE
pods_are_routed_by() {
	want_match "a sends pod traffic through $1" " dev $1 " "$(on a ip route get "$(cat "$T/b1.ip")")"
	want_match 'and so does b' " dev $1 " "$(on b ip route get "$(cat "$T/a1.ip")")"
}

has_no_loden_table() {
	! must on "$1" nft list tables | grep -E "$2"
}

is_back_on_flannel() {
	want_eq 'the canary is gone' '' "$(must kubectl get daemonsets,priorityclasses -A -l loden-part=canary -o name)"
	agents_are flanneld
	for node in a b; do
		want_exit "$node has no table that would drop pod traffic" 0 has_no_loden_table $node 'loden_(policy|seal|peers)'
	done
}

# runs_version VERSION
runs_version() {
	for agent in $(kubectl -n kube-flannel get pods -l loden-part=agent -o name); do
		want_match "$agent is $1" "^loden $1\$" "$(kubectl -n kube-flannel exec "$agent" -- /loden version)"
	done
}

rolled_out() {
	want_exit "$1" 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=5m
}

config_map() {
	kubectl -n kube-flannel get configmap kube-flannel-cfg -o json | jq "${1:-.data}"
}

reaches_db() {
	kubectl -n shop exec "deploy/$1" -- nc -w 2 db 5432
}

# --- the cluster ----------------------------------------------------------------------------------

unset HTTP_PROXY HTTPS_PROXY http_proxy https_proxy
KUBE_ADMISSION=no cluster_up
# A new cluster has nothing of flannel.
quiet kubectl delete namespace/kube-flannel clusterrole/flannel clusterrolebinding/flannel
laptop_up
image_test
image_flannel
image_released $PREVIOUS
machine_add a 1
machine_add b 2
for tag in $(cd "$ROOT" && grep -rhoE 'busybox:[0-9.]+' docs/getting-started.md examples | sort -u); do
	for node in a b; do quiet on $node ctr -n k8s.io images tag localhost/test:1 "docker.io/library/$tag"; done
done
wait_for 60 'the Nodes exist' kubectl get nodes a b
want_exit 'the laptop has no loden' 127 on_laptop 'loden version'

page docs/getting-started.md
want_exit 'the nodes are NotReady' 0 kubectl wait --for=condition=Ready=False nodes --all --timeout=1m
run_block './dev image'
run_block 'apply -f build/manifests/kubeadm.yml'
for byte in 1 2; do
	want_match "192.168.77.$byte has pulled the image" "^192.168.77.$byte .*GET /v2/loden/blobs/" "$(cat "$T/registry.log")"
done
run_block 'kubectl loden status'
want_match 'both nodes are ok' '^ok +a, b$' "$out"
run_block 'run web'
want_match 'the name resolves' "Address: $(kubectl get service web -o 'jsonpath={.spec.clusterIP}')" "$out"
run_block 'kubectl loden why'
want_match 'the web server answers' '^HTTP/1.[01] ' "$(kubectl exec client -- sh -c '(echo GET / HTTP/1.0; echo; sleep 1) | nc web 80')"
run_block 'delete --now'
want_eq 'nothing is left' service/kubernetes "$(kubectl get pods,services -o name)"
start_pod a1
start_pod b1
pods_are_routed_by flannel.1
wait_for 30 'a pod reaches a Service on the other node' echoes a1 b1

page docs/policy-tutorial.md
agents_before=$(pod_identities -n kube-flannel -l loden-part=agent)
run_block 'examples/shop/app.yml'
run_block '"flow-history":"7d"'
run_block 'flows -n shop --since'
run_block 'shop rollout restart'
run_block 'policy suggest -n shop >'
want_match 'reports is listed as silent' '^warning: .* silent.*Deployment reports' "$out"
want_no_match 'each start is recorded' 'rollout restart' "$out"
run_block 'shop --internet'
run_block 'policy try'
for client in web reports; do want_exit "nothing has cut off $client yet" 0 reaches_db $client; done
run_block 'get networkpolicies'
run_inline 'kubectl loden flows --dropped'
run_block '"network-policy":"on"'
run_block 'flows -n shop --dropped'
run_block 'kubectl loden why'
want_eq 'it prints two policies' 2 "$(echo "$out" | grep -c 'kind: NetworkPolicy')"
run_inline 'kubectl loden history'
want_match 'the history has the drop' 'shop/reports' "$out"
want_match 'and so has the log' 'policy.dropped.*shop/reports' "$(kubectl -n kube-flannel logs -l loden-part=agent --tail=-1)"
run_block 'policy allow'
want_no_match 'the drop is no longer listed' DENIED "$(must on_laptop 'kubectl loden flows -n shop --dropped')"
run_block 'delete namespace shop'
want_eq 'no policy is left' '' "$(must kubectl get networkpolicies -A -o name)"
want_eq 'the mode stays on' '"on"' "$(config_map '.data["network-policy"]')"
want_eq 'no agent has restarted' "$agents_before" "$(pod_identities -n kube-flannel -l loden-part=agent)"

page docs/backends/change.md
traffic_start
run_block '>old-net-conf.json'
run_block 'kubectl loden plan'
want_no_match 'nothing must be fixed first' '^FIRST' "$out"
pods_are_routed_by flannel.1
run_block 'patch configmap'
run_block 'status --for'
pods_are_routed_by eth0
for node in a b; do want_exit "$node has removed the old backend" 1 on $node ip link show flannel.1; done
run_block 'patch configmap' 's/new-net-conf/old-net-conf/'
run_block 'status --for' 's/host-gw/vxlan/'
pods_are_routed_by flannel.1
traffic_survived
want_eq 'no agent has restarted' "$agents_before" "$(pod_identities -n kube-flannel -l loden-part=agent)"

page docs/upgrading.md
# The cluster first gets br_netfilter, new pods and the previous release.
for node in a b; do on $node sysctl -qw net.bridge.bridge-nf-call-iptables=1; done
quiet kubectl -n kube-system delete pods -l k8s-app=kube-dns --timeout=2m
quiet kubectl delete pod/a1 pod/b1 service/a1 service/b1 --timeout=2m
start_pod a1
start_pod b1
want_exit 'CoreDNS runs again' 0 kubectl -n kube-system rollout status deployment/coredns --timeout=5m
quiet kubectl apply -f "$ROOT/build/released/$PREVIOUS/deploy/kube-loden.yml" -l 'loden-part!=config'
rolled_out "Loden $PREVIOUS_VERSION runs"
runs_version $PREVIOUS_VERSION
quiet kubectl -n kube-flannel patch configmap kube-flannel-cfg -p '{"data":{"FLANNELD_IFACE":"eth0"}}'
settings=$(config_map)
traffic_start
run_block './dev image'
run_block 'kubeadm-upgrade.yml'
for node in a b; do want_match "it lists $node with the new version" "^$node +$VERSION(,|\$)" "$out"; done
runs_version "$VERSION"
want_eq 'the ConfigMap is kept' "$settings" "$(config_map)"
start_pod b2
run_block 'rollout undo'
run_inline 'kubectl delete daemonset,priorityclass -A -l loden-part=canary'
runs_version $PREVIOUS_VERSION
want_exit 'the previous version deletes a pod of the new one' 0 kubectl delete pod/b2 service/b2 --timeout=2m
wait_for 10 'and frees its address' on b test ! -e "/var/lib/cni/networks/cbr0/$(cat "$T/b2.ip")"
page docs/reference/old-versions.md
run_block '"containerPort":8081'
page docs/upgrading.md
run_block 'kubeadm-upgrade.yml'
want_eq 'kubectl apply keeps the declared port' healthz \
	"$(kubectl -n kube-flannel get daemonset kube-flannel-ds -o 'jsonpath={..ports[*].name}')"
traffic_survived

page docs/install/remove.md
run_block 'delete -f build/manifests/kubeadm.yml'
want_eq 'the namespace is gone' '' "$(must kubectl get namespace kube-flannel --ignore-not-found -o name)"
run_block 'apply -f build/manifests/kubeadm-remove.yml'
want_match 'the logs list what was removed' 'flannel\.1' "$out"
for node in a b; do
	want_no_match "$node has no interface of Loden" ': (flannel|cni0)' "$(must on $node ip -o link)"
	want_eq 'no route' '' "$(must on $node ip route show table all proto 102)"
	want_exit 'no table' 0 has_no_loden_table $node loden
	for file in /run/loden /var/lib/loden /etc/cni/net.d/10-flannel.conflist /opt/cni/bin/flannel; do
		want_exit "no $file" 1 on $node test -e $file
	done
	want_exit "another project's plugin is kept" 0 on $node cmp /usr/lib/cni/bridge /opt/cni/bin/bridge
	want_exit 'and so is /var/lib/cni' 0 on $node test -d /var/lib/cni
done
want_exit 'the pods have lost their network' 1 quiet pings a1 b1
want_exit 'the nodes are NotReady' 0 kubectl wait --for=condition=Ready=False nodes --all --timeout=2m
# Step 3, with flannel as the other network. It needs br_netfilter.
kube_flannel_manifest >"$T/flannel.yml"
want_exit 'flannel is installed' 0 kubectl apply -f "$T/flannel.yml"
rolled_out 'and runs'
for machine in a:1 b:2; do
	machine_kill "${machine%:*}"
	KUBE_BR_NETFILTER=1 machine_add "${machine%:*}" "${machine#*:}"
	wait_for 120 'after a reboot, the pod runs again' pod_has_restarted "${machine%:*}1"
	name_pod "${machine%:*}1"
done
wait_for 60 'DNS and a Service work with flannel' echoes a1 b1
rolled_out 'flannel runs on both nodes'

# The migrations and rollbacks run under the admission policies.
page docs/install/admission.md
want_eq 'the removal has deleted them' '' "$(must kubectl get validatingadmissionpolicies -l k8s-app=flannel -o name)"
run_block 'kubectl apply'
run_block 'kubectl delete'
run_block 'kubectl apply'

page docs/install/from-flannel.md
new_terminal
agents_are flanneld
settings=$(config_map)
traffic_start
run_block 'kubectl loden check'
want_match 'Loden fits' "^Loden $VERSION fits" "$out"
agents_are flanneld
mkdir "$LAPTOP/clone/flannel"
cp "$T/flannel.yml" "$LAPTOP/clone/flannel/kube-flannel.yml"
run_block 'loden-kustomize.tgz'
sed -n '/^resources:/,/^- loden.canary/p' "$ROOT/docs/install/from-flannel.md" >"$LAPTOP/clone/flannel/kustomization.yaml"
# rollout/gitops and rollout/ansible roll it out.
want_exit 'the kustomization is accepted' 0 kubectl apply --dry-run=server -k "$LAPTOP/clone/flannel"
# Without jq, as the laptop has been so far.
run_block 'build/manifests/patch.yml'
agents_are loden
run_inline 'kubectl -n kube-flannel rollout undo daemonset/kube-flannel-ds'
run_inline 'kubectl delete daemonset,priorityclass -A -l loden-part=canary'
rolled_out 'the rollback ends'
is_back_on_flannel
traffic_survived

laptop_install jq
traffic_start
run_block 'make-patch.sh >switch.sh'
agents_are flanneld
run_block 'sh switch.sh'
# A slow node has reported its isolated ports before the upgrade above.
for node in a b; do want_match "$node is ok" "^ok( again)? +(a, )?$node\\b" "$out"; done
agents_are loden
want_eq 'the configuration is kept' "$settings" "$(config_map)"
want_exit 'a policy that denies everything' 0 kubectl apply -f - <<'END'
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, spec: {podSelector: {}}}
END
has_logged_a_drop() {
	echoes a1 b1 && kubectl -n kube-flannel logs -l loden-part=agent --tail=-1 | grep 'policy.would_drop.*default/b1'
}
wait_for 30 'is audited, and not enforced' has_logged_a_drop
run_block 'make-patch.sh --back'
is_back_on_flannel
traffic_survived
run_block 'debug node/NODE' 's/NODE/a/'
want_match 'doctor runs on a node without Loden' 'checks found nothing wrong' "$out"
want_no_match 'and finds no table' loden-tables-left "$out"
quiet kubectl delete networkpolicy deny

echo '--- the same with Helm'
laptop_install "$LODEN_PEERS/helm"
quiet kubectl delete -f "$T/flannel.yml"
quiet kubectl create namespace kube-flannel
want_exit "flannel's chart is installed" 0 helm install flannel "$LODEN_PEERS/flannel-deploy/chart" \
	--set-string flannel.image.repository=localhost/flannel,flannel.image.tag=1 \
	--set-string flannel.flannel_cni.image.repository=localhost/flannel,flannel.flannel_cni.image.tag=1
rolled_out 'and runs'
traffic_start
run_block 'upgrade flannel build/manifests/loden-chart.tgz'
agents_are loden
run_block 'rollback flannel REVISION' 's/REVISION/1/'
is_back_on_flannel
want_eq 'the Role is deleted' '' "$(must kubectl -n kube-flannel get roles,rolebindings -o name)"
traffic_survived
