#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# seldom: it needs two more kubelets; unit/diag/conntest and sick/connectivity cover the checks and the probes
# timeout: 1200
# `kubectl loden test` passes on a stock dual-stack cluster of one node and of two, says what it could not check, and
# leaves nothing behind, however it ends.
KUBE_FAMILY=46
. "$(dirname "$0")/../kube/kubelet.sh"
PATH=${PLUGIN_DIR:-$ROOT/deploy}:$KUBE_BIN:$PATH

# run CODE ARGUMENT…
run() {
	code=$1 began=$(date +%s)
	shift
	want_exit "test $*" "$code" kubectl loden test "$@"
	printf '%s\n(%d s)\n' "$out" $(($(date +%s) - began)) | sed '/^{/,/^}/d'
}
json() {
	printf '%s\n' "$out" | sed -n '/^{/,$p' | jq -r "$1"
}
nothing_stays() {
	kubectl get namespaces -o name >"$T/all" && ! grep loden-test "$T/all"
}
has_pods() {
	[ "$(kubectl get pods -A -l role --field-selector status.phase=Running -o name | wc -l)" = 6 ]
}
# start_test: in the background, and with SIGINT as on a terminal. Sets pid and space.
start_test() {
	wait_for 30 'the earlier namespaces are gone' nothing_stays
	env --default-signal=INT HOME="$T" TMPDIR="$T" KUBECONFIG="$KUBE_CONF/admin.conf" kubectl-loden test \
		--target 192.168.77.254:9 >"$T/background" 2>&1 &
	pid=$!
	wait_for 30 'its pods run' has_pods
	space=$(kubectl get namespaces -l loden-part=test -o 'jsonpath={..metadata.name}')
}

cluster_up
image_test
image_loden
machine_add a 1
wait_for 60 'the Node exists' kubectl get node a
quiet kubectl label node a node-role.kubernetes.io/control-plane=
quiet kubectl taint node a node-role.kubernetes.io/control-plane:NoSchedule
quiet kubectl apply -k "$ROOT/deploy/kustomize/dual-stack"
want_exit 'CoreDNS runs' 0 kubectl -n kube-system rollout status deployment/coredns --timeout=5m

echo '--- one tainted node'
run 0
want_match 'both IP families' '^ok +pod to pod on one node +IPv4 1/1 +IPv6 1/1$' "$out"
want_match 'what needs two nodes is skipped' '^skipped +pod to pod across nodes$' "$out"
want_match 'with the reason' '^skipped: only one node is tested$' "$out"

echo '--- two nodes, and only the documented RBAC permissions'
machine_add b 2
wait_for 120 'b joins' settled b
quiet kubectl wait node b --for=condition=Ready --timeout=2m
quiet kubectl create secret docker-registry pull -n kube-flannel --docker-server=localhost \
	--docker-username=u --docker-password=p
for page in kubectl connectivity-test; do
	# shellcheck disable=SC2016 # Markdown
	sed -n '/^```yaml/,/^```$/p' "$ROOT/docs/$page.md" | grep -v '^```' | quiet kubectl apply -f -
done
quiet kubectl create clusterrolebinding nodes --clusterrole=loden-nodes --user=tester
quiet kubectl -n kube-flannel create rolebinding ask --role=loden-ask --user=tester
run 2 --as tester
want_match 'a missing permission is named' 'cannot create the namespace .*cannot create resource "namespaces"' "$out"
want_no_match 'and nothing is left to delete' 'Cannot delete' "$out"
quiet kubectl create clusterrolebinding test --clusterrole=loden-test --user=tester
# The sandbox is the nodes' default gateway. It also runs kubectl. Its port 53 gets the queries of CoreDNS, and the
# outside probes of the agents and canaries.
nft 'table inet outside { chain c { type filter hook prerouting priority 0; ip saddr 192.168.77.253 accept
	ip daddr 192.168.77.254 meta l4proto { tcp, udp } th dport 53 accept
	ether daddr 02:fe:00:00:00:fe meta l4proto { tcp, udp } counter; }; }'
run 0 --as tester -o json
want_eq 'all but one check pass' 'api-server IPv6 skipped' \
	"$(json '.checks[] | select(.result != "ok") | "\(.id) \(.family) \(.result)"' | sort -u)"
want_eq 'the checks' 'api-server dns full-size hairpin node-port pod-local pod-remote policy-allow policy-deny service-local service-remote' \
	"$(json '[.checks[].id] | unique | join(" ")')"
want_eq 'at the MTU of vxlan' 'IPv4 1450 bytes, IPv6 1430 bytes' \
	"$(json '[.checks[] | select(.id == "full-size" and .from != .to)
		| "\(.family) \(.detail)"] | unique | join(", ")')"
want_match 'no packet has left the cluster' 'counter packets 0 ' "$(nft list table inet outside)"

echo '--- new namespaces get a default deny'
deny_new_namespace() {
	space=$(kubectl get namespaces -l loden-part=test -o 'jsonpath={..metadata.name}')
	[ -n "$space" ] && kube request POST "/apis/networking.k8s.io/v1/namespaces/$space/networkpolicies" \
		'{"metadata":{"name":"default-deny"},"spec":{"podSelector":{},"policyTypes":["Ingress","Egress"]}}'
}
wait_for 30 'the earlier namespaces are gone' nothing_stays
kubectl loden test >"$T/background" 2>&1 &
pid=$!
wait_for 30 'the namespace gets the policy' deny_new_namespace
wait $pid || fail "the test fails: $(cat "$T/background")"

echo '--- a target'
"$BUILD/tests/netns/tcp_probe" serve 80 outside &
run 0 --target 192.168.77.254:80 --nodes b --no-policy
want_match 'is reached' '^ok +target +IPv4 1/1$' "$out"
want_match 'outside the cluster' 'counter packets [1-9]' "$(nft list table inet outside)"
want_match 'from that node' '^Tested 1 node: b$' "$out"
run 2 --target 192.168.77.254
want_match 'needs a port' 'HOST:PORT' "$out"

echo '--- a pull secret, and Ctrl-C'
quiet kubectl -n kube-flannel patch daemonset kube-flannel-ds -p '{"spec":{"template":{"spec":{"imagePullSecrets":[{"name":"pull"}]}}}}'
want_exit 'the agents have it' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=5m
nft 'table inet silent { chain c { type filter hook input priority 0; tcp dport 9 drop; }; }' # keeps the test busy
start_test
want_eq 'the namespace is restricted' restricted \
	"$(kubectl get namespace "$space" -o 'jsonpath={.metadata.labels.pod-security\.kubernetes\.io/enforce}')"
want_eq 'it has the secret' "$(kubectl -n kube-flannel get secret pull -o 'jsonpath={.type}{.data}')" \
	"$(kubectl -n "$space" get secret pull -o 'jsonpath={.type}{.data}')"
want_eq 'its pods use it' pull "$(kubectl -n "$space" get pod client-1 -o 'jsonpath={.spec.imagePullSecrets[*].name}')"
kill -INT $pid
code=0 && wait $pid || code=$?
want_eq 'it was interrupted' 130 $code

echo '--- SIGKILL'
start_test
has_owner() { kubectl get namespace "$space" -o 'jsonpath={.metadata.ownerReferences}' | grep IPAddress; }
kube_is_before 1.33 || wait_for 10 'the namespace has an owner' has_owner
kill -KILL $pid
quiet kubectl -n "$space" patch job owner -p '{"spec":{"activeDeadlineSeconds":1}}'
is_empty() { [ -z "$(must kubectl -n "$space" get pods,services,networkpolicies,secrets,jobs -o name)" ]; }
wait_for 30 'at its deadline, Kubernetes deletes the objects' is_empty
kube_is_before 1.33 || wait_for 30 'and the namespace' nothing_stays

echo '--- pods cannot start on b'
on b tee /etc/cni/net.d/00-other.conflist >/dev/null <<-'END'
	{"name": "other", "cniVersion": "0.4.0", "plugins": [{"type": "uninstalled"}]}
END
run 3 --timeout 5
want_match 'those checks are unknown' '^UNKNOWN +pod to pod on one node +IPv4 1/2 +IPv6 1/2$' "$out"
want_match "with kubelet's reason" '^UNKNOWN: Pod/client-1 is Pending: .*uninstalled' "$out"
