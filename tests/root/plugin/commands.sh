#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 900
# seldom: it needs two more kubelets, and plugin/mock-kubectl has the command line
# `kubectl loden` on a stock cluster: status and its waiting, JSON, policy try, plan, workloads in why, and a user who
# may only read.
. "$(dirname "$0")/../kube/kubelet.sh"
PATH=$ROOT/deploy:$KUBE_BIN:$PATH

# json FILTER ARGUMENT…: the plugin's standard output must be JSON
json() {
	filter=$1
	shift
	kubectl loden "$@" -o json | jq -c "$filter"
}
# deploy NAME NODE COMMAND
deploy() {
	kubectl -n shop create deployment "$1" --image=localhost/test:1 --dry-run=client -o json -- sh -c "$3" |
		jq ".spec.template.spec.nodeName = \"$2\"" | quiet kubectl -n shop create -f -
}
# policy_yaml NAME SPEC
policy_yaml() {
	printf '%s\n' 'apiVersion: networking.k8s.io/v1' 'kind: NetworkPolicy' "metadata: {name: $1}" "spec: $2"
}
has_flow() {
	kubectl loden flows -n shop | grep '^shop/web-.* shop/db-.* 8080/tcp'
}
viewer() {
	kubectl loden "$@" --as=viewer
}

cluster_up
image_test
image_loden
machine_add a 1
machine_add b 2
wait_for 60 'the Nodes exist' kubectl get nodes a b
want_exit 'check, while no node is Ready' 3 kubectl loden check -o json --image "$(sed -n 's/^ *image: *//p' "$ROOT/deploy/kube-loden.yml")"
want_eq 'as JSON' '"unknown" "object"' "$(printf '%s\n' "$out" | jq '.checks[0].result, (.doctor | type)' | paste -sd ' ')"

echo '--- status'
quiet kubectl apply -f "$T/manifests/kubeadm.yml"
want_exit 'it waits for the installation' 0 kubectl loden status --for policies=on --timeout 5m
printf '%s\n' "$out"
for line in 'ok +a, b' 'backend +vxlan' 'encryption +off' 'policies +on' 'shortcut +on' 'flow cache +on'; do
	want_match "and shows: $line" "^$line\$" "$out"
done
quiet kubectl create namespace shop
wait_for 30 'the namespace has its account' kubectl -n shop get serviceaccount default
deploy db b 'httpd -f -p 8080'
deploy web-api b 'sleep 1000'
deploy web a 'while :; do echo | nc -w 1 db 8080; sleep 1; done'
quiet kubectl -n shop expose deployment db --port=8080
want_eq 'as JSON' '[["a","ok","vxlan","on"],["b","ok","vxlan","on"]]' "$(json '[.nodes[] | [.name, .state, .backend, .policies]]' status)"
want_eq 'one node' true "$(json .ready status a --wait)"
want_exit 'a wait in vain' 1 kubectl loden status --for fast-path=off --timeout 1s
want_match 'names the nodes' '^waiting +for fast-path=off on a, b$' "$out"
quiet kubectl -n kube-flannel wait pods -l loden-part=agent --for=condition=Ready --timeout=2m
want_match 'in a large cluster, the reports have the settings' '^policies +on$' \
	"$(LODEN_TEST_NODES_MAX=0 kubectl loden status)"
want_eq 'kubectl finds the completion' 'a b :4' "$(kubectl __complete loden doctor '' 2>/dev/null | xargs)"

echo '--- JSON for all nodes'
quiet kubectl -n shop wait deployments --all --for=condition=Available --timeout=5m
want_eq nodes '["192.168.77.2","192.168.77.1"]' "$(json '[.nodes[].result.nodes[].node]' nodes)"
want_eq history '[0,0]' "$(json '[.nodes[] | select(.result) | .exit_code]' history --since 90s)"
want_eq doctor '["a","b"]' "$(json '[.nodes[] | select(.result.findings) | .name]' doctor)"
wait_for 60 'web talks to db' has_flow
want_eq 'the flows of a namespace' '[true]' \
	"$(json '[.flows[] | .from + " " + .to | test("shop/")] | unique' flows -n shop)"
want_match 'another has none' '^No pod of the namespace default ' "$(kubectl loden flows -n default)"
want_eq 'those of one node' '"on"' "$(json .mode flows a)"

echo '--- policy try'
mkdir "$T/policies"
policy_yaml allow '{podSelector: {matchLabels: {app: none}}, ingress: [{}]}' >"$T/policies/1.yml"
policy_yaml deny '{podSelector: {}}' >"$T/policies/2.yml"
want_exit 'a directory' 1 kubectl loden policy try "$T/policies" -n shop
printf '%s\n' "$out"
want_eq 'both nodes see the connection, and it is listed once' 1 "$(echo "$out" | grep -c '^shop/web-.* shop/db-.* WOULD-DROP')"
want_eq 'and so is the mistake' 1 "$(echo "$out" | grep -c 'shop/allow')"
want_exit 'in another namespace nothing ends' 0 kubectl loden policy try - <"$T/policies/2.yml"
want_eq 'as JSON' '[["8080/tcp",false]]' "$(json '[.flows[] | [.port, .allowed]]' policy try "$T/policies/2.yml" -n shop)"
policy_yaml wrong '{podSelectr: {}}' >"$T/policies/3.yml"
want_exit 'an invalid file' 2 kubectl loden policy try "$T/policies"
want_match 'is named, with its object' "^kubectl-loden: $T/policies/3.yml:1: NetworkPolicy wrong: .*podSelectr" "$out"
want_eq 'nothing was applied' '' "$(must kubectl get networkpolicies -A -o name)"
quiet kubectl -n shop apply -f "$T/policies/1.yml"
want_eq 'the bundle has flows and policies' '[true,true]' \
	"$(json '[any(.nodes[0].output[]; test("^shop/web-")), any(.output[]; test("name: allow"))]' bundle a --keep-names)"

echo '--- why'
want_exit 'a Deployment reaches a Service' 0 kubectl loden why -n shop deploy/web svc/db:8080 -v
printf '%s\n' "$out" | grep -v '^+'
want_match 'it is not web-api' '^Using pod shop/web-[a-z0-9]+-[a-z0-9]{5} for deploy/web\.$' "$out"
want_match 'the agents have tested within 8 calls' '^[1-8]$' "$(echo "$out" | sed '/^Starting temporary/q' | grep -c '^+ kubectl')"
want_match 'then the pods are inspected' '^ok +DNS ' "$out"
want_eq 'there is one verdict' 1 "$(echo "$out" | grep -c '^OK: ')"
want_exit '--quick, from a Service' 0 kubectl loden why svc/shop/db deployment/shop/web --quick -v
want_no_match 'creates nothing' '^\+ kubectl create' "$out"
want_match 'and names what it cannot see' '^The agents cannot see' "$out"
want_eq 'as JSON' '"broken"' "$(json .result why -n shop deploy/web deploy/db:81 --quick)"
want_exit 'no such Deployment' 2 kubectl loden why -n shop deploy/we node/a
want_match 'it says so' 'belongs to a Deployment named we$' "$out"

echo '--- a user who may only read'
quiet kubectl create clusterrolebinding viewer --clusterrole=view --user=viewer
wait_for 30 'with the role view' kubectl --as=viewer get pods
want_exit 'status' 2 viewer status
printf '%s\n' "$out"
want_match 'has the agent pods' '^a +1/1, Running' "$out"
want_eq 'and one refusal' 1 "$(echo "$out" | grep -c forbidden)"
sed -n '/^...yaml$/,$ {/^[a-z-].*: \|^rules\|^---/p}' "$ROOT/docs/kubectl.md" | quiet kubectl apply -f -
quiet kubectl create clusterrolebinding viewer-nodes --clusterrole=loden-nodes --user=viewer
wait_for 30 'and loden-nodes' viewer status
no_outside_dns='note b: [^[]*\[dns-inside-only\] ' # the sandbox has no upstream DNS server
want_match 'it has the Nodes' "^ok b ($no_outside_dns)?outcomes .* backend vxlan .* version [0-9.]+ on 1\$" \
	"$(viewer status b | sed 1,2d | xargs -d '\n' | tr -s ' ')"
on b nft 'add table ip other; add chain ip other forward { type filter hook forward priority 0; policy drop; }'
wait_for 60 'a fault' eval '! viewer status'
want_exit 'is reported' 1 viewer status
printf '%s\n' "$out"
want_match 'with its state and cause' '^CUT OFF +b: nftables drops pod packets' "$out"
want_match 'and its effect' '^ +so pods here are cut off' "$out"
want_eq 'an administrator gets its id' '["b","cut-off","pods-cut-off"]' "$(json '.nodes[0] | [.name, .state, .conditions[0].id]' status)"
on b nft delete table ip other

echo '--- plan, and a backend change'
echo '{"Network": "10.244.0.0/16", "Backend": {"Type": "host-gw"}}' >"$T/net-conf.json"
want_exit 'no change' 0 kubectl loden plan
want_exit 'another backend' 1 kubectl loden plan "$T/net-conf.json"
want_eq 'on both nodes' 2 "$(echo "$out" | grep -c 'sets up host-gw beside vxlan')"
want_exit 'an invalid file' 2 kubectl loden plan "$T/policies/1.yml" --node b
want_match 'is named' "^kubectl-loden: $T/policies/1.yml: " "$out"
want_exit 'rotate-key without WireGuard' 1 kubectl loden rotate-key a
edit_net_conf vxlan host-gw
want_exit 'status waits for the change' 0 kubectl loden status --for backend=host-gw
for node in a b; do want_exit "$node has removed the old backend" 1 on $node ip link show flannel.1; done
