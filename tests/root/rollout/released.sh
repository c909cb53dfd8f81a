#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 600
# Two dual-stack nodes are upgraded from the last release and rolled back, one after the other, with every feature on:
# both kinds of policies, flow history, the shortcut, the flow cache, host ports, masquerading, outcomes, metrics and
# the admission policies. Each version starts without the API server, from what the other has saved. No allowed
# connection ends, and no denied packet arrives. An argument names the commit of another release.
# guest/rollback does it with WireGuard, and manual/guides with the manifests and their init container.
RELEASE=${1:-8797412c}
if [ -z "${LODEN_SANDBOX:-}" ] && [ "$(id -u)" = 0 ]; then
	"$(dirname "$0")/../../support/peers/build-released.sh" "$RELEASE" || exit
	"$(dirname "$0")/../../support/peers/build.sh" policy-crds || { echo 'skip: the CRDs are out of reach' && exit 77; }
fi
KUBE_FAMILY=46
. "$(dirname "$0")/../kube/policies.sh"
. "$(dirname "$0")/../../support/netns/change.sh"
OLD=$ROOT/build/released/$RELEASE/build
CNI_BIN=/run/cni-bin

# start NODE DIRECTORY IN_FORCE: the agent of that version, which installs its plugins
start() {
	PATH=$2:$PATH kube_agent_start "$1" --ip-masq --fast-path-external --fast-path-packets=4 --healthz-port=8081 \
		--kubeconfig-file="$KUBE_CONF/agent-$1.conf" \
		--install-cni --cni-bin-dir=$CNI_BIN --cni-conf-dir=/run/cni-conf --cni-conf-file="$ROOT/deploy/cni-conf.json"
	wait_for 30 "$1 has the plugins of $("$2/loden" version | head -n 1)" on "$1" cmp "$2/loden-cni" $CNI_BIN/flannel
	wait_for 30 'and enforces both kinds of policies' enforces "$1" "$3"
}

enforces() { # NODE IN_FORCE
	[ "$(fact "$1" '.network_policy | "\(.policies) \(.cluster.policies) \(.in_force)"')" = "1 1 $2" ]
}

has_fast_flows() {
	on "$1" loden status | grep 'no tcx' || [ "$(fact "$1" '.fast_path | .flows > 0 and .packets > 0')" = true ]
}

has_proven_shortcut() { # NODE
	on "$1" loden status | grep 'no tcx' ||
		fact "$1" .shortcut | tee /dev/stderr |
		jq -en 'input | .on and (.pod_addresses | type) == "number" and .peers.proven > 0'
}

# The cluster has neither kube-proxy nor DNS, so those outcomes stay unknown.
has_outcomes() { # NODE
	fact "$1" .outcomes | tee /dev/stderr |
		jq -en 'input | .pod_to_pod.state == "ok" and .unique_addresses.state == "ok"'
}

is_0_4_0() { # DIRECTORY
	[ "$1" = "$OLD" ] && [ "$RELEASE" = b8396331 ]
}

# want_features NODE DIRECTORY: the features of that version that need traffic or probes are working
want_features() {
	wait_for 30 "$1 has fast connections" has_fast_flows "$1"
	! is_0_4_0 "$2" || return 0
	wait_for 30 'and the shortcut to its peer' has_proven_shortcut "$1"
	wait_for 30 'and measures outcomes' has_outcomes "$1"
}

# publishes_version NODE VERSION
publishes_version() {
	kube_node "$1" '.metadata.annotations["flannel.alpha.coreos.com/loden-version"]' | grep "^$2,"
}

# bind_token NODE: gives its agent the token of a pod on that Node, which the admission policies require
bind_token() {
	quiet kubectl -n kube-flannel run "agent-$1" --image=i \
		--overrides="{\"spec\": {\"nodeName\": \"$1\", \"serviceAccountName\": \"flannel\", \"hostNetwork\": true}}"
	token=$(kubectl -n kube-flannel create token flannel --bound-object-kind=Pod --bound-object-name="agent-$1")
	kube_config "agent-$1" "{token: $token}"
}

refuses_unbound_token() {
	kube_as flannel -type application/strategic-merge-patch+json request PATCH '/api/v1/nodes/a/status?dryRun=All' \
		'{"metadata": {"labels": {"zone": "a"}}}' 2>&1 | tee /dev/stderr | grep loden-own-node
}

# host_port VERB: the port 30009 of node b leads to b1
host_port() {
	jq -c '{cniVersion: "1.0.0", name: "cbr0", type: "portmap", prevResult: .,
		runtimeConfig: {portMappings: [{hostPort: 30009, containerPort: 9, protocol: "tcp"}]}}' "$T/b1.json" |
		on b env CNI_COMMAND="$1" CNI_CONTAINERID=b1 CNI_NETNS=/run/netns/b1 CNI_IFNAME=eth0 CNI_PATH=$CNI_BIN \
			$CNI_BIN/portmap
}

# remembers DIRECTORY POD: whether the flow history has the pod's connection to b1
remembers() {
	{
		for node_ in a b; do echo "@node $node_" && on $node_ "$1/loden" flows --export; done
		echo @end
	} | on a "$1/loden" flows --merge --all | tee /dev/stderr | grep -E "^shop/(pod/)?$2 +shop/(pod/)?b1 +80/tcp"
}

# replace NODE DIRECTORY: that version takes over while the API server is away
replace() {
	kube_cut "$1"
	agent_stop "$1"
	# Only 0.4.0 calls policies in force while it cannot follow them.
	if is_0_4_0 "$2"; then start "$1" "$2" true; else start "$1" "$2" false; fi
	want_match "$1 works from the saved state" '^[^n]' "$(fact "$1" .from_disk_of)"
	reaches 'the policies hold' a1 b1:80 b1:81
	reaches 'also the ClusterNetworkPolicy' a2 '' b1:80
	kube_mend "$1"
	wait_for 60 "$1 has the API server again" settled "$1"
	wait_for 30 'and follows the policies' enforces "$1" true
	version=$("$2/loden" version | sed -n '1s/loden //p')
	wait_for 30 'and may write its Node' publishes_version "$1" "$version"
	want_features "$1" "$2"
	want_match 'and metrics' "^loden_build_info.version=\"$version\"" \
		"$(on "$1" curl -fsS http://127.0.0.1:8081/metrics)"
}

# renew OLD_POD NEW_POD: ends a pod of the other version, and starts one
renew() {
	pod_end "$1"
	pod shop "$2" ''
	reaches 'a new pod has the policies' "$2" b1:80 b1:81
	want_exit 'the host port is complete' 0 host_port CHECK
}

policy_cluster
quiet kubectl create --validate=false -f "$LODEN_PEERS/policy-crds/standard.yml"
quiet kubectl apply --validate=false -f "$ROOT/deploy/from-flannel/rights.yml"
wait_for 30 'the CRD is served' kubectl wait --for=condition=Established crd --all
echo on >"$T/cluster-network-policy"
echo on >"$T/shortcut"
echo 7d >"$T/flow-history"
namespace shop ''
namespace jail '"team":"jail"'
policy shop ports '{podSelector: {}, ingress: [{ports: [{port: 80}, {port: 9}, {port: 9, protocol: UDP}]}]}'
cat >"$T/jail.yml" <<'END'
apiVersion: policy.networking.k8s.io/v1beta1
kind: ClusterNetworkPolicy
metadata: {name: jail}
spec:
  tier: Admin
  priority: 1
  subject: {namespaces: {}}
  ingress: [{action: Deny, from: [{namespaces: {matchLabels: {team: jail}}}]}]
END
wait_for 10 'the API server takes the ClusterNetworkPolicy' kubectl apply --validate=false -f "$T/jail.yml"
for node in a b; do bind_token $node; done
if ! kube_is_before 1.30; then
	quiet kubectl apply --validate=false -f "$ROOT/deploy/helm/manifest/admission.yml"
	wait_for 30 'the admission policies are in force' refuses_unbound_token
fi
node_add out 9
dual_stack out 9

echo '--- the release'
for node in a b; do start $node "$OLD" true; done
for node in a b; do wait_for 30 "$node is ready" settled $node; done
for name in a1 a3 b1; do pod shop $name ''; done
pod jail a2 ''
want_exit 'b1 has a host port' 0 host_port ADD
serves b1
reaches 'the policies hold' a3 b1:80 b1:81
wait_for 30 'the flow history has that connection' remembers "$OLD" a3
for family in 4 6; do
	flow pod$family a ip netns exec a1 "$STEADY" tcp "$(ip_of b1 $family)" 9
	# New connections are not in the flow cache, so they take the shortcut.
	flow short$family a ip netns exec a1 "$STEADY" short "$(ip_of b1 $family)" 9
	on_bg a denied$family ip netns exec a2 ping -ni 0.02 "$(ip_of b1 $family)"
done
# The rules change within milliseconds, so only a flood can find a gap between two transactions.
flood='import socket, sys, time
targets = [(socket.socket(socket.AF_INET6 if ":" in ip else socket.AF_INET, socket.SOCK_DGRAM), ip) for ip in sys.argv[1:]]
while True:
    for s, ip in targets:
        s.sendto(b"?", (ip, 7000))
    time.sleep(0.0002)'
on_bg a flood ip netns exec a2 /usr/bin/python3 -c "$flood" "$(ip_of b1 4)" "$(ip_of b1 6)"
flow port4 out "$STEADY" tcp 192.168.77.2 30009
flow port6 out "$STEADY" tcp fd77::2 30009
flow short out "$STEADY" short 192.168.77.2 30009
flow masqueraded a ip netns exec a1 ping -ni 0.02 192.168.77.9
for node in a b; do want_features $node "$OLD"; done

echo '--- upgraded'
for node in a b; do replace $node "$BUILD"; done
want_exit 'the flow history of the release is still there' 0 remembers "$BUILD" a3
renew a3 a4
wait_for 30 'and grows' remembers "$BUILD" a4

echo '--- and back'
for node in b a; do replace $node "$OLD"; done
for name in a3 a4; do want_exit "the flow history still has $name" 0 remembers "$OLD" $name; done
renew a4 a5

ping_stop flow-masqueraded
# shellcheck disable=SC2154 # ping_stop sets it
want_eq 'lost pings to a host outside' 0 "$lost"
for name in pod4 pod6 short4 short6 port4 port6 short; do
	failed_of $name
	want_eq "connections that have ended: $name" 0 "$failed"
done
stop flood KILL
want_eq 'the flood has not ended with an error' '' "$(must cat "$T/flood.log")"
want_no_match 'no denied datagram has arrived' '^7000u' "$(must tr -d '\0' <"$T/serve-b1.log")"
for family in 4 6; do
	stop denied$family INT
	want_match "no denied ping was answered, IPv$family" '^[1-9][0-9]+ packets transmitted, 0 received' \
		"$(cat "$T/denied$family.log")"
done
