#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Policies are suggested from what two dual-stack nodes have recorded. The API server accepts them. After the pods have
# changed their nodes, the recorded connections work, and no others. A drop can then be allowed.
. "$(dirname "$0")/../kube/policies.sh"

# owned NAMESPACE POD LABELS KIND OWNER: a running pod with a controller
owned() {
	pod_object "$1" "$2" "$3"
	pod_patch "$2" "{\"metadata\":{\"ownerReferences\":[{\"apiVersion\":\"apps/v1\",\"kind\":\"$4\",\"name\":\"$5\",
		\"uid\":\"1\",\"controller\":true}]}}"
	pod_sandbox "$2"
	pod_status "$2"
}

# suggest FLAG…: as the plugin does it. The warnings are in $T/warnings.
suggest() {
	{
		for node in a b; do echo "@node $node" && on $node loden flows --export; done
		echo @end
	} >"$T/exports"
	on a loden suggest-policies "$@" <"$T/exports" 2>"$T/warnings"
}

refuses() { # WHAT REGEX FLAG…
	what=$1 regex=$2
	shift 2
	want_exit "$what" 2 suggest "$@"
	want_match 'and says so' "$regex" "$out$(cat "$T/warnings")"
}

suggests() { # REGEX…
	suggest --namespace=shop >"$T/shop.yaml" || cat "$T/warnings"
	cat "$T/shop.yaml" "$T/warnings"
	for regex; do grep -Eq -- "$regex" "$T/shop.yaml" "$T/warnings" || return 1; done
}

api_answers() { in_pod "$1" curl -sk -m 2 -o /dev/null "$KUBE_URL"; }

policy_cluster
quiet kubectl apply --validate=false -f "$ROOT/deploy/from-flannel/rights.yml"
namespace shop ''
namespace ops ''
quiet kubectl -n shop create service nodeport web --tcp=80:80
for node in a b; do kube_agent_start $node --ip-masq; done
for node in a b; do wait_for 20 "$node is ready" settled $node; done
refuses 'there is no history' 'flow history is off' --namespace=shop

pod_object shop b4 '"app":"early"' 8080
pod_patch b4 '{"metadata":{"ownerReferences":[{"apiVersion":"apps/v1","kind":"StatefulSet","name":"early","uid":"1",
	"controller":true}]}}'
pod_sandbox b4
pod_status b4
sleep 1 # a Pod's age has whole seconds
echo 7d >"$T/key.new" && mv "$T/key.new" "$T/flow-history"
for node in a b; do wait_for 10 "$node counts" has_flow_table $node; done
owned shop a1 '"app":"web","pod-template-hash":"5d"' ReplicaSet web-5d
owned shop b1 '"app":"on","helm.sh/chart":"db-1"' StatefulSet db
owned shop a2 '' Job job
owned ops b2 '"app":"1e3"' DaemonSet metrics
reaches 'web asks db' a1 'b1:80 b1:5023u'
reaches 'so does a job without labels' a2 b1:81
reaches 'another namespace asks web' b2 a1:81
reaches 'another node asks web, as for a NodePort' b a1:80
reaches 'its own node probes db' b b1:7000u
wait_for 10 'web asks the API server' api_answers a1
quiet in_pod a1 ping -c 1 "$(cat "$T/b1.ip")"
wait_for 30 'all is recorded' suggests '# Deployment shop/web$' '# Job shop/job$' 'ops/metrics$' 'masqueraded clients$' \
	'The API server$' 'shop/db 7000/udp' 'shop/web -> shop/db icmp' 'port: 5023'
want_match 'it warns of the job' 'have no stable label.*: Job shop/job' "$(cat "$T/warnings")"
want_match 'and of the NodePort' 'use the flag --ranges.*: web port 80 ' "$(cat "$T/warnings")"
want_no_match 'no rule has a range' '/0$' "$(must cat "$T/shop.yaml")"
want_match 'of a start that it has missed' 'rollout restart .*statefulset/early' "$(cat "$T/warnings")"
want_match 'of a port that it closes' 'any client to these ports in shop: early 8080/tcp' "$(cat "$T/warnings")"
want_match 'a client on the own node gets a rule' 'port: 7000$' "$(cat "$T/shop.yaml")"
want_match 'with the flag, the NodePort is open' 'cidr: 0.0.0.0/0$' "$(suggest --namespace=shop --ranges)"
refuses 'a misspelled namespace' 'no workload in the namespace "shoop"' --namespace=shoop
refuses 'no namespace' 'name the namespace'
want_eq 'nothing is applied' '' "$(must kubectl get networkpolicies -A -o name)"

echo '--- the API server accepts them'
suggest --namespace=shop --json >"$T/shop.json"
for form in yaml json; do
	kubectl apply --dry-run=server --validate=strict -f "$T/shop.$form" -o json >"$T/dry" || fail "it refuses the $form"
	jq -S '[.items[] | {name: .metadata.name, spec}]' "$T/dry" >"$T/as-$form"
done
want_eq 'one for each workload' 'allow-db allow-job allow-web default-deny' "$(jq -r '.[].name' "$T/as-yaml" | xargs)"
want_exit 'YAML and JSON mean the same' 0 cmp "$T/as-yaml" "$T/as-json"
want_exit 'policy try' 1 on a loden policy try - <"$T/shop.yaml"
want_eq 'finds only the ping' icmp "$(echo "$out" | awk '/WOULD-DROP/ { print $3 }' | sort -u)"
want_match 'names the policy in the history' '^shop/deploy/web +shop/sts/db +icmp .*egress: allow-web' "$out"
want_match 'and has the closed port' 'ports in shop: early 8080/tcp' "$out"
want_match 'and the missed start' 'rollout restart .*statefulset/early' "$out"
quiet kubectl apply -f "$T/shop.yaml"
cp "$T/shop.yaml" "$T/first.yaml"
suggest --namespace=shop >"$T/shop.yaml"
want_exit 'a second suggestion has the same bytes' 0 diff "$T/first.yaml" "$T/shop.yaml"
want_no_match 'and no warning about the first' 'existing policies|not in this file' "$(must cat "$T/warnings")"

echo '--- the policy of a CronJob is no mistake between its runs'
pod_object shop a5 '"app":"nightly"'
pod_patch a5 "{\"metadata\":{\"ownerReferences\":[{\"apiVersion\":\"batch/v1\",\"kind\":\"Job\",
	\"name\":\"nightly-$(($(date +%s) / 60))\",\"uid\":\"1\",\"controller\":true}]}}"
pod_patch a5/status '{"status":{"phase":"Succeeded"}}'
for name in nightly nobody; do
	printf '%s\n' --- "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: $name, namespace: shop},
  spec: {podSelector: {matchLabels: {app: $name}}}}"
done >"$T/idle.yaml"
want_exit 'policy try' 0 on a loden policy try "$T/idle.yaml"
want_eq 'finds only the other one' shop/nobody "$(echo "$out" | sed -n 's/^NetworkPolicy \(.*\): its podSelector.*/\1/p')"

echo '--- new pods, on the other nodes'
for pod in a1 b1; do pod_end $pod; done
owned shop b3 '"app":"web","pod-template-hash":"7f"' ReplicaSet web-7f
owned shop a3 '"app":"on","helm.sh/chart":"db-2"' StatefulSet db
for node in a b; do wait_for 10 "they are in force on $node" in_force $node 4; done
reaches 'web' b3 'a3:80 a3:5023u' 'a3:81 a2:80 b2:80'
reaches 'the job' a2 a3:81 'a3:80 b3:80 b3:81 b2:80'
reaches 'db' a3 '' 'b3:80 b3:81 a2:80 b2:80'
reaches 'the other namespace' b2 b3:81 'b3:80 a3:80 a2:80'
reaches 'the other node' a b3:80 b3:81
want_exit 'web reaches the API server' 0 api_answers b3
want_exit 'db does not' 28 api_answers a3

echo '--- what a policy has closed since stays closed'
policy_del shop allow-job
wait_for 30 'it is listed' suggests 'shop/job -> shop/db 81/tcp .*policy of the' 'shop/db -> shop/web 80/tcp .*policy dropped'
want_no_match 'and not allowed' 'Job shop/job' "$(must cat "$T/shop.yaml")"
want_match 'the file says which rule it removes' 'needs them: allow-db ingress rule' "$(cat "$T/warnings")"

echo '--- the label serves --prune'
policy shop own '{podSelector: {matchLabels: {app: none}}}'
kubectl apply -f "$T/first.yaml" >/dev/null
quiet kubectl apply -f "$T/shop.yaml" --prune -l loden-policy=suggested \
	--prune-allowlist=networking.k8s.io/v1/NetworkPolicy
want_eq 'it deletes only the suggested policy that the file lacks' 'allow-db allow-web default-deny own' \
	"$(kubectl -n shop get networkpolicies -o jsonpath='{.items[*].metadata.name}')"

echo '--- a chosen drop becomes a rule of the existing policies'
# merged COMMAND FLAG…
merged() {
	suggest --namespace=shop >/dev/null # for its exports
	on a loden "$@" <"$T/exports"
}
is_dropped() { must merged flows --merge --dropped --from=sts/db --to=deploy/web --port=80 | grep -E "DENIED .* $1\$"; }
spec_of() { kubectl -n shop get networkpolicy "$1" -o json | jq -Sc '[.metadata.labels, .metadata.annotations.note, .spec]'; }
quiet kubectl -n shop patch networkpolicy allow-web --type=json -p '[{"op": "add", "path": "/spec/ingress/0", "value":
	{"from": [{"namespaceSelector": {"matchExpressions": [{"key": "team", "operator": "In", "values": ["no", "1.0"]}]}}],
	"ports": [{"port": 9000, "endPort": 9010}, {"port": "metrics"}]}}]'
quiet kubectl -n shop annotate networkpolicy allow-web note="$(printf 'caf\303\251 \360\237\231\202 "x"\n---\n')"
before=$(spec_of allow-web)
want_exit 'flows names the policies' 0 is_dropped 'egress: default-deny; ingress: allow-web,default-deny'
want_exit 'policy allow refuses an unknown Service' 2 merged allow-drops --namespace=shop --to=svc/none
want_exit 'and a choice without drops' 2 merged allow-drops --namespace=shop --to=svc/web --port=1
want_match 'and says where to look' 'no recorded drop matches in the namespace shop' "$out"
merged allow-drops --namespace=shop --from=sts/db --to=svc/web --port=80 >"$T/fix.yaml" || fail 'policy allow fails'
want_eq 'it applies nothing' "$before" "$(spec_of allow-web)"
want_exit 'the API server accepts the file' 0 kubectl apply --validate=strict -f "$T/fix.yaml" -o name
want_eq 'which extends both ends' 'allow-db allow-web' "$(echo "$out" | sed 's,.*/,,' | xargs)"
want_eq 'only by the new rule' "$before" "$(spec_of allow-web | jq -Sc 'del(.[2].ingress[-1])')"
for node in a b; do wait_for 10 "they are in force on $node" in_force $node 4; done
wait_for 10 'db reaches web' in_pod a3 bash -c "timeout 1 bash -c ': <>/dev/tcp/$(cat "$T/b3.ip")/80'"
reaches 'and nothing else' a3 b3:80 'b3:81 a2:80 b2:80'
want_exit 'the pair is no longer listed' 1 is_dropped '.*'
want_exit 'a second call has nothing to add' 2 merged allow-drops --namespace=shop --from=sts/db --to=svc/web --port=80
want_match 'and says why' 'the policies allow it now' "$out"

echo '--- a policy that another program manages stays as it is'
kubectl -n shop get networkpolicy allow-web -o json | jq 'del(.metadata.managedFields) | .spec.ingress |= .[1:]' |
	quiet kubectl apply --server-side --force-conflicts --field-manager=helm -f -
gets_rule() { merged allow-drops --namespace=shop --from=sts/db --to=svc/web --port=81 --json >"$T/fix.json"; }
wait_for 30 'the next drop is recorded' gets_rule
want_eq 'its rule goes to a new policy' 'allow-db allow-web.2' "$(jq -r '.items[].metadata.name' "$T/fix.json" | xargs)"

echo '--- a nightly job that meets other public addresses each time'
on a ip link add internet type bridge
for address in 203.0.113.1 203.0.113.2 169.254.7.7; do on a ip address add $address/32 dev internet; done
connects() { in_pod a3 timeout 1 bash -c ": <>/dev/tcp/$1/80"; }
on_bg a internet "$TALK" serve 80
want_exit 'the first address is dropped' 124 connects 203.0.113.1
pins() { merged allow-drops --namespace=shop --from=sts/db --to=203.0.113.1 "$@" >"$T/fix.yaml" 2>"$T/warnings"; }
wait_for 30 'that is recorded' pins
want_match 'the warning names the flag' '--internet .*: db to 203.0.113.1' "$(cat "$T/warnings")"
want_exit 'policy allow takes it' 0 pins --internet
want_exit 'the API server accepts the file' 0 kubectl apply --validate=strict -f "$T/fix.yaml"
wait_for 10 'the next address works' connects 203.0.113.2
want_exit 'a link-local one does not' 124 connects 169.254.7.7
reaches 'nor does a pod' a3 '' 'a2:80 b2:80'

echo '--- the records of a deleted namespace'
pod_end b2
quiet kubectl delete namespace ops --wait=false
kubectl get namespace ops -o json | jq '.spec.finalizers = []' | quiet kubectl replace --raw /api/v1/namespaces/ops/finalize -f -
want_exit 'they get no rule' 0 suggests 'ops/.* -> shop/web 81/tcp .*namespace was deleted'
for node in a b; do
	on $node loden policy try "$T/shop.yaml" >"$T/tried" || :
	want_match "policy try has judged the history of $node" 'of the flow history would be denied' "$(cat "$T/tried")"
	want_no_match 'and misses no rule for them' '^ops/' "$(must cat "$T/tried")"
done

echo '--- NodeLocal DNSCache, whose queries are not recorded'
on a ip link add nodelocaldns type bridge
on a ip address add 169.254.20.10/32 dev nodelocaldns
suggest --namespace=shop --json >"$T/shop.json"
want_eq 'the DNS rule has its address' 169.254.20.10/32 \
	"$(jq -r '.items[-1].spec.egress[].to[].ipBlock.cidr // empty' "$T/shop.json")"
