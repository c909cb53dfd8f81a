#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The CPU time of idle agents under real kubelets: flannel on one node and Loden on the other, each from its own
# manifest. It counts each pod's whole cgroup, which includes child processes and exec probes.
# Prints that and their memory as lines of JSON, between other output.
#
#	sh tests/long/bench/idle-pods.sh [SECONDS=120 [NODES=5000]]	first with two Nodes, then with NODES more
KUBE_ETCD=${KUBE_ETCD:-new}
export KUBE_ETCD
. "$(dirname "$0")/../../root/kube/kubelet.sh"
seconds=${1:-120} nodes=${2:-5000}
SIDES='flannel loden' # each has a node of that name
SERVICES=100
KUBE_PODS=10.64.0.0/10
KUBE_BR_NETFILTER=1 # flannel requires it

# install_on NODE: applies the manifest on standard input, with this cluster's pod network
install_on() {
	sed "s|10.244.0.0/16|$KUBE_PODS|" >"$T/$1.yml"
	yaml "$T/$1.yml" | jq --arg node "$1" 'if .kind == "DaemonSet"
		then .spec.template.spec.nodeSelector["kubernetes.io/hostname"] = $node else . end' >"$T/$1.json"
	want_exit "$1 is installed" 0 kubectl apply -f "$T/$1.json"
}

agent_pod() { # NODE FILTER
	kubectl get pods -A -l app=flannel --field-selector="spec.nodeName=$1" -o json | jq -r ".items[0] | $2"
}

is_healthy() { # NODE
	[ "$(agent_pod "$1" '.status.containerStatuses[0] | .ready and .restartCount == 0')" = true ]
}

has_services() { [ "$(on "$1" iptables-save -t nat | grep -c '^:KUBE-SVC-')" -gt $SERVICES ]; }
has_routes() { [ "$(on "$1" ip -4 route show dev flannel.1 | grep -c via)" -gt "$nodes" ]; }

# cpu_us CGROUP: with all cgroups below it, and with processes that have ended
cpu_us() {
	if [ -e /sys/fs/cgroup/cgroup.procs ]; then
		sed -n 's/^usage_usec //p' "/sys/fs/cgroup/$KUBELET_CGROUP/$1/cpu.stat"
	else
		echo $(($(cat "/sys/fs/cgroup/cpuacct/$KUBELET_CGROUP/$1/cpuacct.usage") / 1000))
	fi
}

# usage NODE: of the agent's pod; and of kubelet, containerd and kube-proxy, which start its probes
usage() {
	cpu_us "$1/kubepods/$(cat "$T/$1.cgroup")"
	cpu_us "$1/system"
}

status_kb() { awk -v field="$2:" '$1 == field { print $2 }' "/proc/$1/status"; } # PID FIELD

# memory_kb NODE: the agent's peak RSS. Loden adds its eBPF maps and programs, the canary's peak RSS, and the
# memory that the canary's shim does not share with those of other pods.
memory_kb() {
	if [ "$1" = flannel ]; then
		status_kb "$(pgrep -x flanneld)" VmHWM
		return
	fi
	agent=$(pgrep --oldest -f '^/loden agent') canary=$(pgrep -fx '/loden canary')
	bpf=$(cat "/proc/$agent"/fdinfo/* 2>/dev/null | awk '$1 == "memlock:" { n += $2 } END { print int(n / 1024) }')
	[ "$bpf" -gt 0 ] || fail 'the agent has no eBPF maps'
	set -- "$(status_kb "$agent" VmHWM)" "$bpf" "$(status_kb "$canary" VmHWM)" \
		"$(status_kb "$(status_kb "$canary" PPid)" RssAnon)"
	echo "agent, eBPF, canary and shim in kB: $*" >&2
	echo $(($1 + $2 + $3 + $4))
}

measure() { # SIZE
	sleep 45 # the liveness probes have begun, and the state is saved
	for side in $SIDES; do usage "$side" >"$T/$side.usage"; done
	sleep "$seconds"
	for side in $SIDES; do usage "$side" >>"$T/$side.usage"; done
	for side in $SIDES; do
		want_exit "$side is ready, and has not restarted" 0 is_healthy "$side"
		jq -sc --arg who "$side" --arg size "$1" --argjson seconds "$seconds" --argjson kb "$(memory_kb "$side")" \
			'map(. / $seconds) | {$who, $size, $kb, pod: (.[2] - .[0]), system: (.[3] - .[1])}' "$T/$side.usage"
	done
}

cluster_up
quiet kubectl -n kube-system scale deployment/coredns --replicas=0
image_test
image_loden
image_flannel
machine_add flannel 1
machine_add loden 2
install_on loden <"$ROOT/deploy/kube-loden.yml"
# Both manifests use the same names, so flannel gets another namespace.
kube_flannel_manifest | sed 's/namespace: kube-flannel$/namespace: kube-system/' | install_on flannel
for side in $SIDES; do
	wait_for 180 "$side is ready" is_healthy "$side"
	agent_pod "$side" '"\(.status.qosClass | ascii_downcase)/pod\(.metadata.uid)"' >"$T/$side.cgroup"
done

echo '--- a pod on each node, and Services'
is_schedulable() { [ "$(kube_node "$1" '.spec.taints | length')" = 0 ]; }
for side in $SIDES; do wait_for 60 "$side has no taint" is_schedulable "$side"; done
quiet kubectl -n kube-system scale deployment/coredns --replicas=2
want_exit 'CoreDNS runs' 0 kubectl -n kube-system rollout status deployment/coredns --timeout=3m
want_eq 'on both nodes' "$SIDES" \
	"$(kubectl -n kube-system get pods -l k8s-app=kube-dns -o json | jq -r '[.items[].spec.nodeName] | sort | join(" ")')"
jq -n --argjson n $SERVICES 'range($n) | {apiVersion: "v1", kind: "Service", metadata: {name: "s\(.)"},
	spec: {selector: {"k8s-app": "kube-dns"}, ports: [{port: 53}]}}' | quiet kubectl -n kube-system create -f -
for side in $SIDES; do wait_for 120 "$side has their rules" has_services "$side"; done
# These would keep working on the Nodes that have no machine.
stop kube-controller-manager
stop kube-scheduler
measure small

echo "--- $nodes more Nodes"
kube nodes "$nodes" 2
for side in $SIDES; do wait_for 120 "$side has their routes" has_routes "$side"; done
measure large
