#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# An agent names the peers of drops, also those that it does not watch.
. "$(dirname "$0")/policies.sh"

# The open watches of remote Pods, by the audit log: their namespaces, or "all". Only a has any.
scope_is() {
	was=$(jq -rs 'map(select(.verb == "watch" and (.requestURI | contains("nodeName!") or contains("nodeName%21"))))
		| group_by(.auditID) | map(select(all(.stage != "ResponseComplete")) | .[0].objectRef.namespace // "all")
		| sort | join(" ")' "$T/audit.json")
	echo "$was"
	[ "$was" = "$1" ]
}

admit() { # PEERS
	policy shop db "{podSelector: {matchLabels: {app: db}}, ingress: [{from: [$1], ports: [{port: 80}]}]}"
}

logged() { # REGEX
	agent_log a | grep -E -- "$1"
}

on_page() { # REGEX
	on a curl -s http://127.0.0.1:8081/ | grep -E -- "$1"
}

policy_cluster
for name in shop ops jobs idle-1 idle-2 idle-3; do namespace $name ''; done
for node in a b; do kube_agent_start $node --ip-masq --healthz-port=8081; done
for node in a b; do wait_for 20 "$node is ready" settled $node; done
pod shop a1 '"app":"db"'
pod shop b1 '"app":"web"'
pod ops b2 '"app":"web"'
pod jobs b3 '"app":"web"'

echo '--- drops name peers that are not watched'
admit '{ipBlock: {cidr: 192.0.2.0/24}}'
wait_for 5 'the policy is in force' in_force a 1
wait_for 5 'without a selector no remote Pod is watched' scope_is ''
in_pod b2 "$TALK" send - "$(cat "$T/a1.ip")" 7000u
in_pod b3 "$TALK" send - "$(cat "$T/a1.ip6")" 7001u
wait_for 5 'the first packet is logged with a name' logged 'policy.dropped from=ops/b2 to=shop/a1 port=7000'
wait_for 5 "also in the pod's second address family" logged 'policy.dropped from=jobs/b3 to=shop/a1 port=7001'
wait_for 5 'the page has the name' on_page '<td>ops/b2</td><td>shop/a1</td>'
want_eq "three indexed lists have found them, beside b's own" 4 "$(kube_asked "$KUBE_ACCOUNT" | grep -c '^list.*nodeName%3Db')"
pod_object jobs b4 ''
pod_sandbox b4
in_pod b4 "$TALK" send - "$(cat "$T/a1.ip")" 7000u
wait_for 5 'a pod without a status is logged by address' logged "policy.dropped from=$(cat "$T/b4.ip") "
pod_end b4
