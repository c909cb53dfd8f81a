#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 1500
# seldom: it needs two more kubelets, and runs each command twice
# With today's agents, the plugin and the script of 0.4.0 give the same JSON and exit codes, in a healthy cluster and in
# a broken one. So programs keep working with the plugin, and that script with the agents. SCRIPT names another commit.
[ -n "${LODEN_SANDBOX:-}" ] || [ -z "${AGENTS:-}" ] || "$(dirname "$0")/../../support/peers/build-released.sh" "$AGENTS" || exit
. "$(dirname "$0")/../kube/kubelet.sh"
PATH=$ROOT/deploy:$KUBE_BIN:$PATH
git -C "$ROOT" show "${SCRIPT:-b8396331}:deploy/kubectl-loden" >"$T/script" || skip 'this clone lacks its history'
chmod +x "$T/script"
image=$(sed -n 's/^ *image: *//p' "$ROOT/deploy/kube-loden.yml")

# Times, counters and generated names differ between two runs. Exit codes and other small numbers stay.
# The member "shortcut" is new. With agents of 0.4.0 the script lacks it, and the plugin prints null.
STABLE='walk(if type == "object" then del(.connections, .age_ms, .report_age_s, (.shortcut | nulls))
	elif type == "number" and . > 4 then 5
	elif type == "string" then gsub("(loden-test-|vethwhy)[0-9a-f]+"; "name") | gsub("[0-9]+"; "0") else . end)'
# The members "outcomes" and "fault" are new, too. The script gets them only from today's agents.
[ -z "${AGENTS:-}" ] || STABLE="del(.. | objects | .outcomes, .fault) | $STABLE"
# Only the plugin's status traces a fault, and adds the member "cause".
NO_CAUSE='del(.cause)'

# result PROGRAM FILTER ARGUMENT…: prints the exit code and the JSON
result() {
	program=$1 filter=$2
	shift 2
	HOME=$T KUBECONFIG=$KUBE_CONF/admin.conf "$program" "$@" -o json >"$T/json" 2>"$T/errors" </dev/null && code=0 || code=$?
	echo "exit code $code"
	jq -S "$filter | $STABLE" "$T/json"
}
are_equal() {
	result "$T/script" "$@" >"$T/old"
	result kubectl-loden "$@" >"$T/new"
	diff "$T/old" "$T/new"
}
# same CODE FILTER ARGUMENT…: the cluster may change between two runs, so a difference must repeat
same() {
	wanted=$1
	shift
	are_equal "$@" >/dev/null || are_equal "$@" >/dev/null || want_exit "twice more: $*" 0 are_equal "$@"
	shift
	want_eq "$*" "exit code $wanted" "$(head -n 1 "$T/new")"
}
# deploy NAME NODE COMMAND
deploy() {
	kubectl -n shop create deployment "$1" --image=localhost/test:1 --dry-run=client -o json -- sh -c "$3" |
		jq ".spec.template.spec.nodeName = \"$2\"" | quiet kubectl -n shop create -f -
}
has_history() {
	kubectl loden flows -n shop --since 1h | grep '^shop/deploy/web .* 8080/tcp'
}
is_cut_off() {
	kubectl get node b -o json | grep 'pods here are cut off'
}

cluster_up
upstream_start # without it, doctor's proofs vary with the rate limit of ICMP errors
image_test
image_loden
manifest=$T/manifests/kubeadm.yml
if [ -n "${AGENTS:-}" ]; then
	image_released "$AGENTS"
	manifest=$ROOT/build/released/$AGENTS/deploy/kube-loden.yml
fi
machine_add a 1
machine_add b 2
wait_for 60 'the Nodes exist' kubectl get nodes a b
echo '--- before the installation'
same 2 . status
same 3 . check --image "$image"
same 0 . version

sed '/^  net-conf.json:/i\  flow-history: 1d' "$manifest" | quiet kubectl apply -f -
want_exit 'the agents run' 0 kubectl loden status --for policies=on --timeout 5m
quiet kubectl create namespace shop
wait_for 30 'the namespace has its account' kubectl -n shop get serviceaccount default
deploy db b 'httpd -f -p 8080'
deploy web a 'while :; do echo | nc -w 1 db 8080; sleep 1; done'
quiet kubectl -n shop expose deployment db --port=8080
quiet kubectl -n shop wait deployments --all --for=condition=Available --timeout=5m
wait_for 90 'web talks to db' has_history
echo '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, spec: {podSelector: {}}}' >"$T/deny.yml"
echo '{"Network": "10.244.0.0/16", "Backend": {"Type": "host-gw"}}' >"$T/net-conf.json"

echo '--- healthy'
same 0 . status
same 0 . status a
same 1 . status --for backend=host-gw --timeout 1s
same 0 . nodes
same 0 . nodes a --all
same 0 . history
same 0 . history b --since 5m
same 0 . doctor
same 0 . doctor a
same 0 . flows -n shop
same 0 . flows a
same 0 . flows --since 1h
same 0 . flows -n shop --to svc/db
same 0 . flows --from node/b --all
same 2 . flows --to svc/none
same 0 . policy suggest -n shop
same 1 . policy try "$T/deny.yml" -n shop
same 2 . policy try "$T/net-conf.json"
same 0 . plan
same 1 . plan "$T/net-conf.json"
same 1 . rotate-key --all
same 0 . why -n shop deploy/web svc/db:8080
same 2 . why -n shop deploy/none node/a
same 0 . test
same 2 . check --image "$image"
same 2 . report
# The script names the agent that has explained it. A bundle has logs, which grow.
same 0 'del(.nodes[].name)' explain 'cni plugin not initialized'
same 1 'del(.nodes[].name)' explain nonsense
same 0 '(.output, .nodes[].output) |= map(select(startswith("====")))' bundle

echo '--- a policy drops, b forwards nothing, and a Node has no agent'
quiet kubectl -n shop apply -f "$T/deny.yml"
wait_for 90 'the drop is recorded' eval 'kubectl loden flows -n shop --dropped | grep DENIED'
same 0 . flows -n shop
same 0 . flows -n shop --dropped
# After a proven failure, only the plugin traces again from inside the pod.
same 1 'del(.hops)' why -n shop deploy/web deploy/db:8080
# The page has times and counts.
page() { HOME=$T KUBECONFIG=$KUBE_CONF/admin.conf "$1" report -n shop | sed 's/[0-9][0-9.]*/0/g'; }
same_page() { page "$T/script" >"$T/old" && page kubectl-loden >"$T/new" && diff "$T/old" "$T/new"; }
if [ -z "${AGENTS:-}" ]; then
	wait_for 30 'the report is the same page' same_page
	want_match 'which names the policy' 'ingress: deny' "$(cat "$T/new")"
else
	want_match 'the report says why it names no policy' 'the agents are older than' "$(page kubectl-loden)"
fi
quiet kubectl -n shop delete -f "$T/deny.yml"
on b nft 'add table ip other; add chain ip other forward { type filter hook forward priority 0; policy drop; }'
wait_for 60 'its Node says so' is_cut_off
same 1 "$NO_CAUSE" status
same 4 . doctor
same 1 'del(.hops)' why -n shop deploy/web deploy/db:8080
same 1 . test --quick
kube_node_add new
same 1 "$NO_CAUSE" status
same 2 . status new
same 2 . nodes
same 2 . history
same 2 . doctor none

echo '--- b is dead'
quiet kubectl delete node new
machine_kill b
# Only the plugin falls back to the last report in b's Lease, where the script prints null.
same 1 '[.nodes[] | {name, state}]' status --timeout 3
same 2 . flows --timeout 3
same 2 . flows --since 1h --timeout 3
same 2 . doctor b --timeout 3
