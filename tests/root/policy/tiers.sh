#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 600
# ClusterNetworkPolicies with the real CRDs and real packets: the modes, the order of the tiers, nodes, new pods,
# commands, a reboot, a rollback, and a CRD that comes, changes and goes.
if [ -z "${LODEN_SANDBOX:-}" ] && [ "$(id -u)" = 0 ]; then
	[ -z "${LODEN_SELDOM:-}" ] || "$(dirname "$0")/../../support/peers/build-released.sh" 0fb26e20 || exit
	"$(dirname "$0")/../../support/peers/build.sh" policy-crds || { echo 'skip: the CRDs are out of reach' && exit 77; }
fi
. "$(dirname "$0")/../kube/policies.sh"

GROUP=policy.networking.k8s.io VERSION=v1beta1
SHOP='{namespaces: {matchLabels: {team: shop}}}' JAIL='{namespaces: {matchLabels: {team: jail}}}'
ALL='{namespaces: {}}'

# crd standard|experimental [JQ]
crd() {
	kubectl create --dry-run=client --validate=false -o json -f "$LODEN_PEERS/policy-crds/$1.yml" |
		jq "${2:-.}" >"$T/crd.json"
	want_exit 'the CRD is applied' 0 kubectl apply --server-side --force-conflicts --validate=false -f "$T/crd.json"
	wait_for 30 'the CRD is served' kubectl wait --for=condition=Established "crd/clusternetworkpolicies.$GROUP"
}

manifest() { # NAME TIER PRIORITY SUBJECT RULES
	printf -- '---\n{apiVersion: %s, kind: ClusterNetworkPolicy, metadata: {name: %s},
		spec: {tier: %s, priority: %s, subject: %s, %s}}\n' "$GROUP/$VERSION" "$@" | tr -d '\t'
}

apply_() {
	manifest "$@" | kubectl apply --validate=false -f -
}

# tier NAME TIER PRIORITY SUBJECT RULES. A changed CRD takes a moment to count.
tier() {
	wait_for 10 "the API server takes $1" apply_ "$@"
}

no_tiers() {
	api DELETE "/apis/$GROUP/$VERSION/clusternetworkpolicies" >/dev/null
}

has_tiers() { # NODE COUNT
	[ "$(fact "$1" '.network_policy | "\(.cluster.policies) \(.in_force)"')" = "$2 true" ]
}

cluster_mode() {
	echo "$1" >"$T/mode.new"
	mv "$T/mode.new" "$T/cluster-network-policy"
}

logged() { # NODE REGEX
	grep -E -- "$2" "$T/agent-$1.log"
}

pings_address() { # POD ADDRESS
	in_pod "$1" ping -nc 1 -W 1 "$2"
}

policy_cluster
for i in a:1 b:2; do
	quiet kubectl label node "${i%:*}" "zone=${i%:*}"
	quiet kubectl patch node "${i%:*}" --subresource=status --type=merge -p \
		"{\"status\":{\"addresses\":[{\"type\":\"InternalIP\",\"address\":\"192.168.77.${i#*:}\"}]}}"
	echo "192.168.77.${i#*:}" >"$T/host-${i%:*}.ip"
	: >"$T/host-${i%:*}.ip6"
	on_bg "${i%:*}" "serve-${i%:*}" "$TALK" serve 80 81
	kube_agent_start "${i%:*}" --ip-masq
done
namespace shop '"team":"shop"'
namespace jail '"team":"jail"'
for i in a b; do wait_for 30 "$i is ready" settled $i; done
pod shop a1 '"app":"db"' 81
pod shop a2 '"app":"web"'
pod shop b1 '"app":"web"'
pod jail b2 ''
reaches 'all is open' b2 'a1:80 a2:80 b1:80'

echo '--- without the CRD, and without the permission'
want_no_match 'the status says nothing of them' ClusterNetworkPol "$(must_print on a loden status)"
want_exit 'no connection is judged' 0 no_verdicts a
want_eq 'the agent has not warned' '' "$(agent_log a | grep policy.refused)"
crd experimental '.spec.versions |= map(select(.name == "v1alpha2") | .storage = true)'
agent_stop a
kube_agent_start a --ip-masq
wait_for 20 'with the CRD the missing permission is named' status_has a \
	'ClusterNetworkPolicies are not audited: .* may not list and watch'
policy shop closed '{podSelector: {matchLabels: {app: db}}}'
reaches 'NetworkPolicies do not wait for it' b2 a2:80 a1:80
quiet kubectl apply --validate=false -f "$ROOT/deploy/from-flannel/rights.yml"

echo '--- without the key they are audited, in the older version of the API'
VERSION=v1alpha2
tier jail Admin 10 "$SHOP" "ingress: [{name: no-jail, action: Deny, from: [$JAIL]}]"
wait_for 40 'a has the policy' has_tiers a 1
reaches 'nothing more is dropped' b2 a2:80 a1:80
wait_for 30 'the log names the connection' logged a \
	'policy.would_drop from=jail/b2 to=shop/a2 port=80/tcp .*Admin/jail .*rule 1 \(no-jail\)'
want_exit 'the status counts it' 0 status_has a '1 ClusterNetworkPolicy is only audited, and would have denied [1-9]'
want_match 'flows shows it' '^jail/b2 +shop/a2 +80/tcp .*WOULD-DROP +ingress: Admin/jail rule 1' "$(on a loden flows)"
kubectl get clusternetworkpolicies -o yaml >"$T/applied.yml"
want_exit 'policy try shows what an audited policy would end' 1 on a loden policy try "$T/applied.yml"
want_match 'with the connection' '^jail/b2 +shop/a2 +80/tcp .*WOULD-DROP' "$out"
want_eq 'the JSON of flows has the verdict of the mode on' false "$(on a loden flows --json | jq 'any(.flows[]; .audited and .allowed)')"
policy_del shop
reaches 'alone they drop nothing' b2 'a1:80 a2:80'
want_exit 'and isolate no pod' 0 status_has a 'the cluster has no NetworkPolicy'
want_no_match 'nor does the kernel' elements "$(must on a nft list set ip loden_policy selected_in)"

echo '--- on'
on_bg b held ip netns exec b2 "$TALK" hold "$(cat "$T/a2.ip")" 80
wait_for 5 'a connection is open' grep -q . "$T/held.log"
cluster_mode on
reaches 'a Deny drops' b2 '' 'a1:80 a2:80 a2:53u'
wait_for 10 'and ends the connection' logged a policy.ended
stop held
wait_for 90 'b has found the CRD by itself' has_tiers b 1
reaches 'also on one node' b2 '' b1:80
reaches 'others pass' b1 'a1:80 a2:80 a2:53u'
reaches 'so does another node' b 'a1:80 a2:80'
want_exit 'the log names tier, policy and rule' 0 logged a \
	'policy.dropped from=jail/b2 .*ingress rule 1 \(no-jail\) of ClusterNetworkPolicy jail \(tier Admin, priority 10\) denies'
want_match 'so does the history' 'ClusterNetworkPolicy Admin/jail dropped jail/b2' "$(on a loden history)"
cluster_mode onn
wait_for 5 'a typo is named' status_has a 'cluster-network-policy: it must be off, audit or on'
want_eq 'and changes nothing' '' "$(must reached b2 a2:80)"
cluster_mode on

echo '--- the CRD gets another version'
crd experimental '.spec.versions |= map(.served = (.name == "v1beta1"))'
VERSION=v1beta1

echo '--- its conversion webhook is down, and the agent restarts'
convert() { quiet kubectl patch "crd/clusternetworkpolicies.$GROUP" --type=merge -p "{\"spec\": {\"conversion\": $1}}"; }
cannot_list() { ! kubectl get --request-timeout=2s --raw "/apis/$GROUP/$VERSION/clusternetworkpolicies"; }
wait_for 15 'the policy is saved' on a grep -qa '"Deny".*"jail"' /var/lib/loden/policies
convert '{"strategy": "Webhook",
	"webhook": {"conversionReviewVersions": ["v1"], "clientConfig": {"service": {"namespace": "hooks", "name": "convert"}}}}'
wait_for 10 'the API server cannot list the policies' cannot_list
agent_stop a
kube_agent_start a --ip-masq
# Kubernetes 1.34 names the webhook, and 1.37 the resource.
wait_for 60 "the status has the API server's reason" status_has a \
	'ClusterNetworkPolicies are no longer updated: .*(conversion webhook|clusternetworkpolicies)'
want_no_match 'it does not call the server busy' 'server is busy' "$(must_print on a loden status)"
policy shop web '{podSelector: {matchLabels: {app: web}}}'
reaches 'a new NetworkPolicy is enforced' b1 a1:80 a2:80
reaches 'and the saved Deny stays' b2 '' a1:80
policy_del shop
namespace hooks ''
pod_object shop a8 ''
is_refused() { ! (pod_sandbox "$1") >/dev/null 2>&1 && grep 'not in force' "$T/$1.json"; }
want_exit 'a new pod waits' 0 is_refused a8
pod hooks a9 ''
reaches "the webhook's own pod starts" b1 a9:80
pod_end a9
agent_stop a
on a rm /var/lib/loden/policies
kube_agent_start a --ip-masq
wait_for 60 'without saved policies, no pod starts' problem_id_is a policy-blocks-pods
want_exit 'but the node stays ready, and gets no taint' 0 on a loden status
pod hooks a9 ''
pass "the webhook's pod starts there, too"
pod_end a9
reaches 'the old rules stay' b2 '' a1:80
convert '{"strategy": "None", "webhook": null}'
for i in a b; do wait_for 60 "$i recovers" has_tiers $i 1; done

echo '--- the CRD serves only an unknown version'
crd experimental '.spec.versions |= map(.served = false) + [.[] | select(.name == "v1beta1") | .name = "v9" | .storage = false]'
wait_for 30 'that is a fault' problem_is a 'ClusterNetworkPolicies are no longer updated: .* does not know, such as v9'
reaches 'the Deny stays' b2 '' a1:80
crd experimental '.spec.versions |= map(.served = (.name == "v1beta1"))'
for i in a b; do wait_for 90 "$i lists them again" has_tiers $i 1; done

echo '--- the CRD accepts NUL in the name of a rule'
tier nul Admin 9 "$SHOP" "ingress: [{name: \"a\\0b\", action: Deny, from: [$SHOP]}]"
reaches 'the rule denies' b1 '' a1:80
api DELETE "/apis/$GROUP/$VERSION/clusternetworkpolicies/nul" >/dev/null

echo '--- a Deny of all pods, and of one port'
tier closed Admin 20 "$SHOP" "ingress: [{action: Deny, from: [$ALL]}], egress: [{action: Deny, to: [{networks: [0.0.0.0/0]}],
	protocols: [{tcp: {destinationPort: {number: 81}}}]}]"
for i in a b; do wait_for 20 "$i follows" has_tiers $i 2; done
reaches 'no pod gets in' a2 '' 'a1:80 b1:80'
reaches "the node reaches its pods, as for kubelet's probes" a 'a1:80 a2:80'
reaches 'that exception opens no egress to the node' a1 'host-a:80 host-b:80' 'host-a:81 host-b:81'
want_exit 'a ping passes a Deny of one port' 0 pings_address a1 192.168.77.2

echo '--- a shared port set'
tier closed Admin 20 "$SHOP" "egress: [{action: Deny, to: [{networks: [192.168.77.2/32]}, $JAIL],
	protocols: [{tcp: {destinationPort: {number: 81}}}]},
	{action: Accept, to: [{networks: [192.168.77.2/32]}, $JAIL]},
	{action: Deny, to: [{networks: [0.0.0.0/0, '::/0']}]}]"
for i in a1 a2; do reaches "$i: all but one port" $i 'host-b:80 b2:80 b2:53u' 'host-b:81 b2:81 host-a:80 b1:80'; done
want_exit 'and other protocols' 0 pings_address a1 192.168.77.2
want_exit 'but not to other peers' 1 pings_address a1 192.168.77.1
want_match 'the pods share it' 'elements = ' "$(on a nft list set ip6 loden_policy shared_others)"
on a nft list ruleset >"$T/saved.nft"
want_exit 'a saved ruleset loads' 0 unshare -n nft -f "$T/saved.nft"
tier closed Admin 20 "$SHOP" "ingress: [{action: Deny, from: [$ALL]}]"

echo '--- the order of the tiers'
policy shop open '{podSelector: {}, ingress: [{}]}'
reaches 'a NetworkPolicy does not override Admin' b1 '' a1:80
want_exit 'a pod reaches its own address' 0 on a loden why shop/a1 shop/a1:80
want_no_match 'and why names no policy' 'Policies deny' "$out"
want_exit 'why finds the drop' 1 on a loden why shop/a2 shop/a1:80
want_match 'it names the policy' 'ClusterNetworkPolicy closed denies ingress' "$out"
want_match 'and says that it is final' '^No NetworkPolicy can override the tier Admin' "$out"
want_no_match 'it offers no NetworkPolicy' 'kind: NetworkPolicy' "$out"
policy shop open '{podSelector: {matchLabels: {app: db}}, ingress: [{ports: [{port: 80}]}]}'
tier closed Admin 20 "$SHOP" "ingress: [{action: Accept, from: [$ALL], protocols: [{destinationNamedPort: http}]},
	{action: Pass, from: [$SHOP]}, {action: Deny, from: [$ALL]}]"
tier default Baseline 0 "$ALL" "ingress: [{action: Deny, from: [$ALL]}]"
reaches 'Accept, then Pass to a NetworkPolicy or to Baseline' b1 'a1:80 a1:81 a2:80' 'a1:53u a2:81'
reaches 'the lower priority comes first' b2 '' 'a1:80 a1:81'
want_match 'why says that Baseline can be overridden' '^A NetworkPolicy overrides the tier Baseline' \
	"$(on a loden why shop/a1 shop/a2:81 || :)"
policy_mode audit
reaches 'an audit of NetworkPolicies drops nothing of either kind' b2 'a1:80 a2:81'
want_match 'and counts an Accept as the mode on would' '^NetworkPolicies allow' "$(on a loden why shop/a2 shop/a1:81)"
policy_mode on
reaches 'on again' b2 '' a1:80
try() { manifest "$@" | on a loden policy try -; }
on_bg b held ip netns exec b1 "$TALK" hold "$(cat "$T/a1.ip")" 80
want_exit 'policy try finds what a ClusterNetworkPolicy would end' 1 \
	try new Admin 1 "$SHOP" "ingress: [{action: Deny, from: [$ALL]}]"
want_match 'and names it' '^shop/b1 +shop/a1 +80/tcp .*WOULD-DROP +ingress: Admin/new rule 1' "$out"
stop held
tier late Admin 30 "$SHOP" "ingress: [{action: Accept, from: [$JAIL]}], egress: [{action: Deny, to: [{networks: [192.168.77.0/24]}]}]"
wait_for 10 'a has it' has_tiers a 4
out=$(on a loden doctor --all || :)
want_match 'doctor names a shadowed rule' 'ClusterNetworkPolicy late: ingress rule 1 is shadowed' "$out"
want_match 'and a Deny of the API server' 'late: egress rule 1 denies pods such as shop/.. the' "$out"
policy_del shop
no_tiers

echo '--- nodes, and peers that are not understood'
tier zone Admin 1 "$SHOP" 'egress: [{action: Deny, to: [{nodes: {matchLabels: {zone: b}}}]}]'
reaches 'a peer of nodes' a1 'host-a:80 b1:80' host-b:80
quiet kubectl label --overwrite node a zone=b
reaches 'follows their labels' a1 b1:80 'host-a:80 host-b:80'
crd standard
wait_for 20 'the standard CRD empties the peer, and the status says so' status_has a \
	'ClusterNetworkPolicy zone: egress rule 1 has an empty peer'
reaches 'it denies all' a1 '' 'b1:80 a2:80'
crd experimental
no_tiers
reports_domain_names() {
	apply_ names Admin 1 "$SHOP" 'egress: [{action: Deny, to: [{domainNames: [example.org]}]}]' &&
		status_has a 'ClusterNetworkPolicy names: egress rule 1 has domainNames'
}
wait_for 20 'domainNames is named' reports_domain_names
reaches 'with Deny it denies all' a1 '' 'b1:80 host-b:80'
no_tiers

echo '--- a new pod, of which the other node does not hear'
tier jail Admin 10 '{pods: {podSelector: {matchLabels: {app: db}}}}' "ingress: [{action: Deny, from: [$JAIL]}]"
reaches 'the policy is in force' b2 a2:80 a1:80
pod_object shop b3 ''
pod_sandbox b3
reaches 'a pod that may connect needs no status' b3 a1:80
wait_for 15 'the policy is saved' on a grep -qa '"Deny".*"jail"' /var/lib/loden/policies
kube_cut a
pod_object jail b4 ''
pod_sandbox b4
want_eq 'a denied one reaches only what is open, from its first packet' a2:80 "$(reached b4 a1:80 a1:7000u a2:80)"
want_no_match 'nothing of it has arrived' " ($(addresses b4 | tr , '|'))\$" "$(must cat "$T/serve-a1.log")"

echo '--- a reboot without the API server'
for i in a a1 a2; do stop serve-$i KILL; done
node_reboot a 1
dual_stack a 1
on b ip neigh flush dev eth0 # its link has another MAC address now
kube_agent_start a --ip-masq
wait_for 20 'the saved policy is enforced' status_has a '1 ClusterNetworkPolicy .*AS LAST KNOWN'
pod_sandbox a1
pod_sandbox a2
wait_for 10 'known pods pass' reaches_ b1 'a1:80 a2:80' ''
reaches 'denied ones do not' b2 a2:80 a1:80
reaches 'nor do unknown ones' b4 a2:80 a1:80
kube_mend a
wait_for 60 'the API server is back' settled a

echo '--- both kinds'
policy shop web '{podSelector: {matchLabels: {app: web}}, ingress: [{ports: [{port: 80}]}]}'
reaches 'both kinds are in force' b2 a2:80 'a1:80 a2:81'
if [ -n "${LODEN_SELDOM:-}" ]; then
	echo '--- a rollback to 0.3.0'
	agent_stop a
	kube_cut a
	new_path=$PATH PATH=$ROOT/build/released/0fb26e20/build:$PATH
	kube_agent_start a --ip-masq
	wait_for 30 'it reads the saved state' in_force a 1
	reaches 'and enforces only the NetworkPolicy' b2 'a1:80 a2:80' a2:81
	want_no_match 'it has removed the new sets' '_others|portsets|shared_' "$(must on a nft list table ip loden_policy)"
	agent_stop a
	PATH=$new_path
	kube_mend a
	kube_agent_start a --ip-masq
	wait_for 30 'this version enforces both again' reaches_ b2 a2:80 'a1:80 a2:81'
fi
policy_del shop

echo '--- the older kinds'
quiet kubectl create --validate=false -f - <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: adminnetworkpolicies.$GROUP, annotations: {api-approved.kubernetes.io: unapproved}}
spec:
  group: $GROUP
  scope: Cluster
  names: {kind: AdminNetworkPolicy, plural: adminnetworkpolicies}
  versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
END
wait_for 30 'the CRD is served' kubectl wait --for=condition=Established "crd/adminnetworkpolicies.$GROUP"
want_no_match 'doctor says nothing of a CRD without objects' admin-policy-ignored "$(must_print on a loden doctor --all)"
printf -- '---\n{apiVersion: %s/v1alpha1, kind: AdminNetworkPolicy, metadata: {name: old}}\n' $GROUP >"$T/old.yml"
wait_for 10 'the API server takes one' kubectl create --validate=false -f "$T/old.yml"
is_named() { on a loden doctor | grep 'not enforce the kind AdminNetworkPolicy, and the cluster has 1'; }
wait_for 10 'doctor names it' is_named
want_match 'so does policy try' 'Convert it to a ClusterNetworkPolicy' "$(on a loden policy try "$T/old.yml" 2>&1 || :)"
quiet kubectl delete "crd/adminnetworkpolicies.$GROUP"

echo '--- the CRD goes, and comes again'
quiet kubectl delete "crd/clusternetworkpolicies.$GROUP"
wait_for 20 'their rules go' no_verdicts a
is_missed() { kube_asked "$KUBE_ACCOUNT" | tail -n 20 | grep "get /apis/$GROUP 404"; }
kube_forget
wait_for 30 'the agents notice it' is_missed
want_no_match 'the status says nothing of them' ClusterNetworkPol "$(must_print on a loden status)"
crd standard
tier jail Admin 10 "$SHOP" "ingress: [{action: Deny, from: [$JAIL]}]"
wait_for 90 'the policy counts again' reaches_ b2 '' a1:80
cluster_mode off
reaches 'off opens it' b2 'a1:80 b1:80'
wait_for 20 'and removes their rules' no_verdicts a
