# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shell helpers of the tests of NetworkPolicies. They do what kubelet would: make a Pod, call the
# plugin with its name, and write its status. They include the helpers of tests/root/kube/kube.sh.
# shellcheck disable=SC2034 # of kube.sh
KUBE_ETCD=${KUBE_ETCD:-new} KUBE_API_FLAGS=--disable-admission-plugins=ServiceAccount
. "$(dirname "$0")/../../root/kube/kube.sh"

TALK=$ROOT/tests/support/netns/talk.py
PORTS='80 81 53u 5023u 5024u 7000u 7001u'
POLICIES=/apis/networking.k8s.io/v1/namespaces

# policy_mode MODE: sets the key of the ConfigMap, as kubelet replaces its file
policy_mode() {
	echo "$1" >"$T/mode.new"
	mv "$T/mode.new" "$T/network-policy"
}

# policy_node NAME LAST_BYTE: a node with both families, and its Node
policy_node() {
	node_add "$1" "$2"
	dual_stack "$1" "$2"
	kube_node_add "$1" "10.244.$2.0/24,fd00:10:244:$2::/64"
}

# policy_cluster: an API server, and the nodes a and b with both families and the mode on. No agent runs yet.
policy_cluster() {
	kube_up
	policy_rights
	kube_conf "$DUAL_CONF"
	policy_mode on
	policy_node a 1
	policy_node b 2
}

api() {
	kube request "$@" 2>"$T/api.out" || fail "the API server refuses $1 $2: $(cat "$T/api.out")"
}

namespace() { # NAME LABELS
	api POST /api/v1/namespaces "{\"metadata\":{\"name\":\"$1\",\"labels\":{$2}}}" >/dev/null
}

# policy NAMESPACE NAME SPEC: makes or changes it. SPEC is YAML.
policy() {
	printf '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: %s, namespace: %s}, spec: %s}\n' \
		"$2" "$1" "$3" | sed '1i---' | kubectl apply --validate=false -f - >"$T/api.out" 2>&1 ||
		fail "policy $2: $(cat "$T/api.out")"
}

policy_del() { # NAMESPACE [NAME]
	api DELETE "$POLICIES/$1/networkpolicies${2:+/$2}" >/dev/null
}

# pod_object NAMESPACE POD LABELS [HTTP_PORT [ANNOTATIONS]]: only its Pod. Its node is its name without the digit.
pod_object() {
	echo "$1" >"$T/$2.namespace"
	api POST "/api/v1/namespaces/$1/pods" "{\"metadata\":{\"name\":\"$2\",\"labels\":{$3},\"annotations\":{${5:-}}},
		\"spec\":{\"nodeName\":\"${2%?}\",\"terminationGracePeriodSeconds\":0,\"containers\":[{\"name\":\"c\",\"image\":\"i\",
		\"ports\":[{\"name\":\"http\",\"containerPort\":${4:-80}}]}]}}" | jq -r .metadata.uid >"$T/$2.uid"
}

pod_args() { # POD
	echo "IgnoreUnknown=1;K8S_POD_NAMESPACE=$(cat "$T/$1.namespace");K8S_POD_NAME=$1;K8S_POD_UID=$(cat "$T/$1.uid")"
}

# pod_sandbox POD: its network, and a server in it. Returns when the server listens.
pod_sandbox() {
	(
		CNI_ARGS=$(pod_args "$1")
		export CNI_ARGS
		pod_add "${1%?}" "$1"
	)
	[ -s "$T/$1.ip" ] || [ -s "$T/$1.ip6" ] || fail "ADD of $1: $(cat "$T/$1.json")"
	rm -f "$T/serve-$1.log"
	# shellcheck disable=SC2086 # a list
	on_bg "${1%?}" "serve-$1" ip netns exec "$1" "$TALK" serve $PORTS
	wait_for 10 "the server of $1 listens" grep -q serving "$T/serve-$1.log"
}

pod_patch() { # POD[/status] JSON
	kubectl -n "$(cat "$T/${1%/*}.namespace")" patch pod "${1%/*}" --type=merge -p "$2" \
		"--subresource=$(echo "$1" | sed -n 's|.*/||p')" >"$T/api.out" 2>&1 || fail "patch of $1: $(cat "$T/api.out")"
}

addresses() { # POD: with a comma between them
	cat "$T/$1.ip" "$T/$1.ip6" | paste -sd ,
}

pod_status() { # POD
	pod_patch "$1/status" "$(addresses "$1" |
		jq -Rc 'split(",") | {status: {phase: "Running", podIP: .[0], podIPs: map({ip: .})}}')"
}

# pod NAMESPACE POD LABELS …: all three
pod() {
	pod_object "$@"
	pod_sandbox "$2"
	pod_status "$2"
}

pod_end() { # POD
	stop "serve-$1" KILL
	pod_del "${1%?}" "$1"
	api DELETE "/api/v1/namespaces/$(cat "$T/$1.namespace")/pods/$1" >/dev/null
}

# reached FROM POD:PORT…: those that answer in both families, or with /4 or /6 in one. FROM is a pod or a node.
reached() {
	from_=$1 all_=
	shift
	for to_; do
		all_="$all_ $to_=$(addresses "${to_%:*}"):${to_#*:}"
	done
	# shellcheck disable=SC2086 # a list
	if [ -e "$T/$from_.node" ]; then on "$from_" "$TALK" try $all_; else in_pod "$from_" "$TALK" try $all_; fi
}

reaches_() {
	echo "wanted: $2"
	# shellcheck disable=SC2086 # lists
	was_=$(reached "$1" $2 $3)
	echo "reached: $was_"
	[ "$was_" = "$2" ]
}

# reaches WHAT FROM 'POD:PORT…' 'POD:PORT…': waits until the first ones answer, and the others do not
reaches() {
	wait_for 4 "$1" reaches_ "$2" "$3" "${4:-}"
}

# in_force NODE POLICIES: whether it has as many, and their rules
in_force() {
	[ "$(fact "$1" '.network_policy | "\(.policies) \(.in_force)"')" = "$2 true" ]
}

# as_last_known NODE POLICIES: the same, while their changes do not arrive
as_last_known() {
	[ "$(fact "$1" '.network_policy | "\(.policies) \(.in_force)"')" = "$2 false" ] && status_has "$1" 'AS LAST KNOWN'
}

# run_tenant ARGUMENT…: runs tests/root/policy/tenant.py against the API server
run_tenant() {
	on api "$ROOT/tests/root/policy/tenant.py" "$KUBE_HOST" "$C" "$@"
}

has_flow_table() { # NODE
	must on "$1" nft list tables | grep loden_flows
}

# no_verdicts NODE: whether it checks source addresses, but judges no connection
no_verdicts() {
	must on "$1" nft list chains >"$T/chains"
	grep -q 'chain from_pod' "$T/chains" && ! grep 'chain judge' "$T/chains"
}

no_tables() { # NODE
	! must on "$1" nft list tables | grep loden_policy
}

# memory_group MIB: makes a cgroup with this limit. Call it before any node exists.
memory_group() {
	MEMORY_ROOT=/sys/fs/cgroup/memory limit_=memory.limit_in_bytes
	[ -e $MEMORY_ROOT/$limit_ ] || MEMORY_ROOT=/sys/fs/cgroup limit_=memory.max
	MEMORY_GROUP=$MEMORY_ROOT/loden-memory-$(cat /proc/sys/kernel/random/uuid)
	mkdir "$MEMORY_GROUP" || skip 'no cgroup can be made'
	trap 'memory_ended_ $?' EXIT
	[ -e "$MEMORY_GROUP/$limit_" ] || skip 'no memory cgroup'
	echo $(($1 << 20)) >"$MEMORY_GROUP/$limit_"
	mkdir "$T/group" "$T/limited"
	mount --bind "$MEMORY_GROUP" "$T/group"
}

memory_ended_() {
	[ "$1" != 0 ] || stop_agents_
	for _ in $(seq 25); do
		xargs -r kill -KILL <"$MEMORY_GROUP/cgroup.procs" || :
		! rmdir "$MEMORY_GROUP" 2>/dev/null || break
		sleep 0.2
	done
	ended_ "$1"
}

# memory_limit NODE: as in a container, the cgroup is the root of what the node sees. Each call of loden enters it.
memory_limit() {
	on "$1" sh -ec "mount -t tmpfs tmpfs /sys/fs/cgroup; mkdir -p $MEMORY_ROOT; mount --bind $T/group $MEMORY_ROOT"
	printf '#!/bin/sh\necho 0 >%s/cgroup.procs && exec %s/loden "$@"\n' "$MEMORY_ROOT" "$BUILD" >"$T/limited/loden"
	chmod +x "$T/limited/loden"
	PATH=$T/limited:$PATH
}

memory_peak_mib() {
	cat "$MEMORY_GROUP/memory.max_usage_in_bytes" "$MEMORY_GROUP/memory.peak" 2>/dev/null | awk '{ print int($1 / 2^20) }'
}

memory_kills() {
	cat "$MEMORY_GROUP/memory.oom_control" "$MEMORY_GROUP/memory.events" 2>/dev/null | sed -n 's/^oom_kill //p'
}
