#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 1200
# The unchanged manifest gives a stock cluster working Services and DNS, without br_netfilter (node a) and with it
# (node b). The packaged CNI plugins stay as they are, and the agent's memory limit is enforced. A cluster that is
# upgraded from 0.3.0 keeps its Services if a reboot turns br_netfilter off. With builtinPlugins set to false, its
# status reports the broken Services, and the fix works.
# smoke: the manifest with kubelets
# sanitized: the agent, plugins and commands in pods
[ -n "${LODEN_SANDBOX:-}" ] || [ -z "${LODEN_SELDOM:-}" ] ||
	"$(dirname "$0")/../../support/peers/build-released.sh" 0fb26e20 || exit
. "$(dirname "$0")/../kube/kubelet.sh"
PATH=$ROOT/deploy:$KUBE_BIN:$PATH
[ -e /proc/sys/net/bridge ] || skip 'the module br_netfilter is not loaded'

# roll_out FILE
roll_out() {
	want_exit "kubectl apply -f ${1##*/}" 0 kubectl apply -f "$1"
	want_exit 'it is rolled out' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=5m
}

# start_pods POD…: each runs on the node that its name begins with, and tells clients their address and its name
start_pods() {
	for pod; do
		quiet kubectl run "$pod" --image=localhost/test:1 --command \
			--overrides="{\"spec\":{\"nodeName\":\"${pod%?}\",\"terminationGracePeriodSeconds\":1}}" -- \
			tcp_probe serve 80 "$pod"
	done
	want_exit "$* run" 0 kubectl wait --for=condition=Ready pods "$@" --timeout=5m
	for pod; do name_pod "$pod"; done
}

# asks POD ADDRESS REGEX
asks() {
	in_pod "$1" "$BUILD/tests/netns/tcp_probe" ask "$2" 80 | grep -x "$3"
}

resolves() {
	kubectl exec "$1" -- nslookup -type=a a1.default.svc.cluster.local | grep -F $SERVICE_A
}

# first_line_is NODE REGEX
first_line_is() {
	on "$1" loden status | head -n 1 | grep -E "$2"
}

# builtin_key_is VALUE: in the CNI configuration of node a
builtin_key_is() {
	on a jq -e ".plugins[0].builtinPlugins == $1" /etc/cni/net.d/10-flannel.conflist
}

# reboot_a: returns when the node's pods and its kube-proxy run again
reboot_a() {
	restarts=$(kubectl get pod a1 -o 'jsonpath={.status.containerStatuses[0].restartCount}')
	machine_kill a
	machine_add a 1
	for pod in a1 a3; do
		wait_for 120 "$pod runs again" pod_has_restarted $pod "$restarts"
		name_pod $pod
	done
	wait_for 30 'the node reaches the Service' on a "$BUILD/tests/netns/tcp_probe" ask $SERVICE_A 80
}

SERVICE_A=10.96.0.81 SERVICE_B=10.96.0.82
cluster_up
image_programs "$T/test" "$BUILD/tests/netns/tcp_probe"
image_test
image_loden
[ -z "${LODEN_SELDOM:-}" ] || image_released 0fb26e20

echo '--- a new cluster'
# As after `kubeadm init`, both CoreDNS pods start on the first node.
machine_add a 1
wait_for 60 'the Node exists' kubectl get node a
manifest=$T/manifests/kubeadm.yml
if kube_is_before 1.30; then
	without_admission "$manifest" >"$T/old-kubernetes.yml"
	manifest=$T/old-kubernetes.yml
fi
roll_out "$manifest"
want_exit 'CoreDNS runs' 0 kubectl -n kube-system rollout status deployment/coredns --timeout=5m
machine_add b 2
wait_for 120 'b joins' settled b
start_pods a1 a2 b1 b2
quiet kubectl expose pod a1 --port=80 --cluster-ip=$SERVICE_A
quiet kubectl expose pod b1 --port=80 --cluster-ip=$SERVICE_B
for pod in a2 b2; do
	wait_for 30 "$pod reaches the Service on a, with its own address" asks $pod $SERVICE_A "$(cat "$T/$pod.ip") a1"
	wait_for 30 'and that on b' asks $pod $SERVICE_B "$(cat "$T/$pod.ip") b1"
	wait_for 30 'and DNS' resolves $pod
done
want_exit 'a1 reaches itself through its Service' 0 asks a1 $SERVICE_A '.* a1'
want_exit 'so does b1' 0 asks b1 $SERVICE_B '.* b1'
for plugin in /usr/lib/cni/*; do
	[ "${plugin##*/}" = flannel ] || on a cmp "$plugin" "/opt/cni/bin/${plugin##*/}" || fail "$plugin was replaced"
done
wait_for 30 'kubectl loden status finds no fault' kubectl loden status
want_no_match 'the admission policies confine the agents' admission-policy-missing "$(must_print kubectl loden doctor)"
wait_for 20 'the reports are enough for the status' eval 'LODEN_TEST_NODES_MAX=0 kubectl loden status |
	grep "pods reach Services: ok on 2"'
want_eq 'and have refused none of their writes' '' "$(kube_asked system:serviceaccount:kube-flannel:loden |
	grep -E '^(patch|create) .* 4..$' | grep -v dryRun || :)"
all_ok() { on "$1" loden status --json | jq -e '.outcomes | ., all(.state == "ok")'; }
for n in a b; do wait_for 30 "all outcomes of $n are ok" all_ok $n; done

echo '--- the memory limit'
want_eq 'no agent was restarted' '0 0' \
	"$(kubectl -n kube-flannel get pods -l loden-part=agent -o 'jsonpath={.items[*].status.containerStatuses[0].restartCount}')"
container=$(kubectl -n kube-flannel get pods -l loden-part=agent --field-selector spec.nodeName=b \
	-o 'jsonpath={.items[0].status.containerStatuses[0].containerID}')
# shellcheck disable=SC2046 # a list
limit=$(find $(cgroups "$KUBELET_CGROUP/b") -path "*/${container##*/}/*" \( -name memory.max -o -name memory.limit_in_bytes \))
want_eq "the agent's cgroup has it" $((128 << 20)) "$(cat "$limit")"
# allocate SIZE: in that cgroup
allocate() {
	sh -c "$ENTER_" allocate "${limit%/*}" choom -n 1000 -- dd if=/dev/zero of=/dev/null bs="$1" count=1
}
want_exit 'half of it is free' 0 allocate 64M
allow_crash loden OOM
want_exit 'a process that exceeds it is killed' 137 allocate 256M

[ -n "${LODEN_SELDOM:-}" ] || exit 0 # the rest needs an old release
machine_kill b
quiet kubectl delete node b
quiet kubectl delete pods -A --field-selector spec.nodeName=b --force

echo '--- release 0.3.0, with its ConfigMap'
# As docs/reference/old-versions.md requires for this rollback. The setting lasts until the reboot below.
on a sysctl -qw net.bridge.bridge-nf-call-iptables=1
roll_out "$ROOT/build/released/0fb26e20/deploy/kube-loden.yml"
want_exit 'it deletes a pod of the built-in plugins' 0 kubectl delete pod a2 --timeout=2m
wait_for 10 'and frees its address' on a test ! -e "/var/lib/cni/networks/cbr0/$(cat "$T/a2.ip")"
start_pods a3
all_ping 'old and new pods' a1 a3
wait_for 10 'also through the Service' asks a3 $SERVICE_A '.* a1'

echo '--- the current plugin prints its text unparsed'
want_match 'doctor' '^==== node a$' "$(kubectl loden doctor | tee "$T/doctor")"
want_match 'with its summary' '^[0-9]+ checks found nothing wrong' "$(cat "$T/doctor")"
want_exit 'flows' 0 kubectl loden flows
want_match 'with its table' '^default/a3 +default/a1 ' "$out"
want_exit 'why' 1 kubectl loden why a3 svc/a1:81
want_match 'with its verdict' '^BROKEN: the Service has no port 81' "$out"
want_no_match 'and no protocol lines' '^(@|story|sent)|tagged' "$out"

echo '--- it merges their records, and says what that release cannot do'
want_exit 'status' 0 kubectl loden status --wait
want_match 'has its backend' '^backend +vxlan' "$out"
for words in 'status -o json' 'history -o json' 'flows -n default -o json' 'nodes -o json'; do
	# shellcheck disable=SC2086 # several words
	want_eq "$words" '"a"' "$(kubectl loden $words | jq '.nodes[].name | select(. == "a")')"
done
want_exit 'a Deployment in why' 2 kubectl loden why deploy/web a1
want_match 'needs a newer agent' 'older than 0.4.0' "$out"
want_exit 'so does test' 2 kubectl loden test
want_match 'it says so' 'too old for this command' "$out"
want_exit 'policy try works' 1 kubectl loden policy try - <<'END'
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, spec: {podSelector: {}}}
END
want_match 'with its table' '^default/a3 +default/a1 .* WOULD-DROP' "$out"
want_exit 'and so does explain' 0 kubectl loden explain 'cni plugin not initialized'

echo '--- upgraded, and rebooted'
roll_out "$T/manifests/kubeadm-upgrade.yml"
reboot_a
want_eq 'br_netfilter is off' 0 "$(on a sysctl -n net.bridge.bridge-nf-call-iptables)"
want_exit 'the configuration selects no plugins' 0 builtin_key_is null
want_exit 'a pod reaches the Service, with the built-in plugins' 0 asks a3 $SERVICE_A '.* a1'
wait_for 30 'and DNS' resolves a3
wait_for 60 'status finds no fault' kubectl loden status

echo '--- the reference bridge, without br_netfilter'
kubectl -n kube-flannel get configmap kube-flannel-cfg -o json |
	jq '.data["cni-conf.json"] |= (fromjson | .plugins[0].builtinPlugins = false | tojson)' >"$T/reference.json"
want_exit 'builtinPlugins is set to false' 0 kubectl replace -f "$T/reference.json"
quiet kubectl -n kube-flannel rollout restart daemonset/kube-flannel-ds
wait_for 60 'the node has that configuration' builtin_key_is false
reboot_a
want_exit 'a pod does not reach the Service' 1 asks a3 $SERVICE_A '.* a1'
wait_for 60 'the first line of status says so' first_line_is a '^READY, BUT.*br_netfilter'
want_exit 'so does the cluster status' 1 kubectl loden status
want_match 'with the cause' br_netfilter "$out"
fix=$(on a loden status | grep -o 'modprobe br_netfilter.*' | head -n 1)
want_exit "the fix runs: $fix" 0 on a sh -c "$fix"
want_exit 'the pod reaches the Service' 0 asks a3 $SERVICE_A '.* a1'
wait_for 30 'and DNS' resolves a3
wait_for 60 'the fault is gone' kubectl loden status
