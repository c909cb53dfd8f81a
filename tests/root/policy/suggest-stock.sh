#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# On a stock cluster, an application of eight workloads is recorded across a rollout and a restart of the agents. With
# the suggested policies and new pods, each recorded connection works, and each other pair is denied. Then a
# ClusterNetworkPolicy denies one of them, and the suggestion, the report, the agent's page and the bundle show that.
# timeout: 1800
# seldom: it runs a dozen pods three times, and waits for a CronJob
if [ -z "${LODEN_SANDBOX:-}" ] && [ "$(id -u)" = 0 ]; then
	"$(dirname "$0")/../../support/peers/build.sh" policy-crds || { echo 'skip: the CRDs are out of reach' && exit 77; }
fi
. "$(dirname "$0")/../kube/kubelet.sh"
PATH=$ROOT/deploy:$KUBE_BIN:$PATH
SERVERS='front api cart db cache queue logs'

# targets WORKLOAD
targets() {
	case $1 in
	front) echo api cart ;;
	api) echo db cache queue ;;
	cart) echo cache ;;
	logs) echo queue ;;
	backup) echo db ;;
	esac
}

# template WORKLOAD SCRIPT [FIELDS]: that of its pods
template() {
	echo "template: {metadata: {labels: {app.kubernetes.io/name: $1, app.kubernetes.io/version: v1}},
		spec: {terminationGracePeriodSeconds: 1, ${3:-} containers: [{name: c, image: localhost/test:1,
		command: [sh, -c, '$2'], env: [{name: TARGETS, value: '$(targets "$1")'}]}]}}"
}

# workload KIND NAME [FIELDS [COMMAND]]: a server on port 80 that keeps calling its targets, and its Service
workload() {
	# shellcheck disable=SC2016 # for the pod
	script='nc -ll -p 80 -e echo hello & while sleep 5; do for i in $TARGETS; do nc -w 2 $i 80; done; '"${4:-}"' done'
	echo "---
		{apiVersion: apps/v1, kind: $1, metadata: {name: $2},
		spec: {${3:-} selector: {matchLabels: {app.kubernetes.io/name: $2}}, $(template "$2" "$script")}}"
	echo "---
		{apiVersion: v1, kind: Service, metadata: {name: $2},
		spec: {selector: {app.kubernetes.io/name: $2}, ports: [{port: 80}]}}"
}

application() {
	workload Deployment front 'replicas: 2,'
	for name in api cart cache; do workload Deployment $name; done
	for name in db queue; do workload StatefulSet $name; done
	workload DaemonSet logs '' 'echo | nc -w 2 kubernetes.default.svc.cluster.local 443;'
	echo "---
		{apiVersion: batch/v1, kind: CronJob, metadata: {name: backup}, spec: {schedule: '* * * * *',
		jobTemplate: {spec: {backoffLimit: 0, $(template backup 'nc -w 5 db 80' 'restartPolicy: Never,')}}}}"
	echo '---
		{apiVersion: v1, kind: Service, metadata: {name: entry}, spec: {type: NodePort,
		selector: {app.kubernetes.io/name: front}, ports: [{port: 80, nodePort: 30080}]}}'
}

shop() { kubectl -n shop "$@"; }

rolled_out() {
	for name in $(shop get deployments,statefulsets,daemonsets -o name); do
		want_exit "$name runs" 0 shop rollout status "$name" --timeout=5m
	done
}

# From a host that is no node.
enters() { # NODE'S_LAST_BYTE
	on outside busybox nc -w 3 "192.168.77.$1" 30080 </dev/null | grep hello
}

is_recorded() {
	kubectl loden flows -n shop --since 1h -o json >"$T/flows.json"
	jq -r '.flows[] | select(.answered and .port == "80/tcp" and (.from | startswith("shop/")))
		| "\(.from | sub(".*/"; "")) \(.to | sub(".*/"; ""))"' "$T/flows.json" | sort | diff "$T/edges" -
}

# drops_since TIME: without calls of the application's Services while they had no endpoint. kube-proxy does not
# translate those, so they keep the ClusterIP, and fail without policies, too.
drops_since() {
	cluster_ips=$(shop get services -o json | jq '[.items[].spec.clusterIP]')
	kubectl loden flows --dropped -o json | jq -c --arg since "$1" --argjson cluster_ips "$cluster_ips" '
		.flows | map(select(.last_seen > $since and (.to | IN($cluster_ips[]) | not)))'
}

# pod_of WORKLOAD FIELD: of one of its running pods
pod_of() {
	jq -r --arg name "$1" "first(.items[] | select(.metadata.labels[\"app.kubernetes.io/name\"] == \$name and
		.status.phase == \"Running\" and (.metadata.deletionTimestamp | not))) | $2" "$T/pods.json"
}

# reaches_only WORKLOAD: it tries a pod of each other workload
reaches_only() {
	script=''
	for name in $SERVERS; do
		[ "$name" = "$1" ] || script="$script nc -w 3 $(pod_of "$name" .status.podIP) 80 </dev/null >/dev/null && echo $name &"
	done
	shop exec "$(pod_of "$1" .metadata.name)" -- sh -c "$script wait" 2>/dev/null | sort >"$T/reached"
	targets "$1" | tr ' ' '\n' | sort | diff - "$T/reached"
}

for from in $SERVERS backup; do
	for to in $(targets "$from"); do echo "$from $to"; done
done | sort >"$T/edges"
cluster_up
image_test
ln -s busybox "$T/test/bin/echo"
image_make test "$T/test" sleep 1000000
image_loden
machine_add a 1
machine_add b 2
node_add outside 99
wait_for 60 'the Nodes exist' kubectl get nodes a b
quiet kubectl apply -f "$T/manifests/kubeadm.yml"
want_exit 'without history' 0 kubectl loden status --wait
want_exit 'policy suggest fails' 2 kubectl loden policy suggest -n default
want_match 'and says how to record' 'flow-history: 7d' "$out"
quiet kubectl -n kube-flannel patch configmap kube-flannel-cfg -p '{"data":{"flow-history":"7d"}}'
quiet kubectl -n kube-flannel annotate pods --all edited=1
want_exit 'CoreDNS runs' 0 kubectl -n kube-system rollout status deployment/coredns --timeout=5m

echo '--- record'
quiet kubectl create namespace shop
application | tr -d '\t' | quiet shop apply -f -
rolled_out
for byte in 1 2; do wait_for 30 "the NodePort answers at 192.168.77.$byte" enters $byte; done
shop patch deployment api -p '{"spec":{"template":{"metadata":{"labels":{"app.kubernetes.io/version":"v2"}}}}}'
quiet kubectl -n kube-flannel rollout restart daemonset/kube-flannel-ds
want_exit 'the agents restart' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=5m
rolled_out
wait_for 60 'exactly the connections of the application are recorded' is_recorded
kubectl loden flows -n shop --since 1h
want_eq 'each pod has its name, and there is no gap' '' \
	"$(must jq -r '.gaps[], (.flows[] | .from, .to | select(startswith("10.244.")))' "$T/flows.json")"
kubectl loden flows -w --from deploy/cart --to svc/cache -n shop >"$T/watch" 2>&1 &
watcher=$!
watched() { [ "$(grep -c '^shop/deploy/cart .*shop/deploy/cache' "$T/watch")" -ge 2 ]; }
wait_for 30 '-w prints a record again when its count grows' watched
kill $watcher
want_eq 'and the heading once' 1 "$(grep -c ^FROM "$T/watch")"

echo '--- suggest, try, enforce'
kubectl loden policy suggest -n shop --ranges >"$T/shop.yaml" || fail 'policy suggest fails'
cat "$T/shop.yaml"
want_eq 'it applies nothing' '' "$(must shop get networkpolicies -o name)"
# A pod may have called a Service before kube-proxy had its rules. conntrack keeps that attempt for 120 s.
wait_for 150 'policy try finds no connection that would end' kubectl loden policy try "$T/shop.yaml"
printf '%s\n' --- '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: all}, spec: {podSelector: {}}}' \
	>"$T/deny.yaml"
want_exit 'a bare default deny would end some' 1 kubectl loden policy try -n shop "$T/deny.yaml"
want_match 'also that of the CronJob' '^shop/cronjob/backup +shop/sts/db ' "$out"
want_exit 'kubectl apply' 0 kubectl apply -f "$T/shop.yaml"
want_exit 'all pods are replaced' 0 shop delete pods --all --timeout=5m
replaced=$(date -u +%FT%TZ) # until now, an old pod may have called one that was gone already
rolled_out
quiet shop create job now --from=cronjob/backup
want_exit 'a new job reaches db by its name' 0 shop wait job/now --for=condition=Complete --timeout=2m
quiet shop run backup --image=localhost/test:1 --labels=app.kubernetes.io/name=backup
want_exit 'a pod stands for the job' 0 shop wait pod/backup --for=condition=Ready --timeout=2m
shop get pods -o json | jq '.items |= map(select(.metadata.labels["job-name"] | not))' >"$T/pods.json"
want_eq 'nothing was dropped since' '[]' "$(drops_since "$replaced")"
for from in $SERVERS backup; do wait_for 15 "$from reaches its targets, and no other workload" reaches_only "$from"; done
for byte in 1 2 1 2 1 2; do want_exit "the NodePort answers at 192.168.77.$byte" 0 enters $byte; done
asks_api() { shop exec "$(pod_of "$1" .metadata.name)" -- sh -c "echo | nc -w 3 $KUBE_SERVICE 443"; }
want_exit 'logs reaches the API server' 0 asks_api logs
want_exit 'cart does not' 1 asks_api cart

echo '--- report'
is_denied() { kubectl loden flows --dropped --from deploy/front --to sts/db -n shop | grep DENIED; }
wait_for 30 'the history has the drops' is_denied
kubectl loden report >"$T/cluster.html" || fail 'report fails'
for word in '<svg' backup denied; do want_exit "the report has $word" 0 grep -qF "$word" "$T/cluster.html"; done
want_match 'it names the policy of a drop' '<td>shop/front</td><td>shop/db</td>.*<small>now by egress: allow-front' \
	"$(cat "$T/cluster.html")"

echo '--- a Deny of the tier Admin'
want_exit 'a bundle without the CRD' 0 kubectl loden bundle a
want_no_match 'has no section for it' '^==== kubectl get clusternetworkpolicies' "$out"
quiet kubectl create -f "$LODEN_PEERS/policy-crds/standard.yml"
wait_for 30 'the CRD is served' kubectl wait --for=condition=Established crd --all
# The agent's page has 24 rows, which the drops above can fill.
quiet kubectl -n kube-flannel rollout restart daemonset/kube-flannel-ds
want_exit 'new agents have forgotten them' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=5m
quiet kubectl apply -f - <<'END'
apiVersion: policy.networking.k8s.io/v1beta1
kind: ClusterNetworkPolicy
metadata: {name: guard}
spec:
  tier: Admin
  priority: 5
  subject: {pods: {namespaceSelector: {}, podSelector: {matchLabels: {app.kubernetes.io/name: cache}}}}
  ingress:
  - {action: Pass, from: [{pods: {namespaceSelector: {}, podSelector: {matchLabels: {app.kubernetes.io/name: cart}}}}]}
  - {action: Deny, from: [{namespaces: {}}]}
END
has_guard() {
	kubectl -n kube-flannel exec "$1" -- /loden status --json | jq -e '.network_policy | .in_force and .cluster.policies == 1'
}
for agent in $(kubectl -n kube-flannel get pods -l loden-part=agent -o name); do
	wait_for 30 "$agent enforces it" has_guard "$agent"
done
api_is_denied() { kubectl loden flows --dropped --from deploy/api --to deploy/cache -n shop | grep DENIED; }
wait_for 30 'the history has the drops' api_is_denied

# peers POLICY ingress|egress: the workloads in its suggested rules
peers() {
	jq -r --arg name "$1" --arg side "$2" '.items[] | select(.metadata.name == $name) | .spec[$side][] |
		(.from // .to)[].podSelector.matchLabels["app.kubernetes.io/name"] // empty' "$T/shop.json" | sort -u | xargs
}
kubectl loden policy suggest -n shop -o json >"$T/shop.json" 2>"$T/warnings" || fail "suggest: $(cat "$T/warnings")"
want_eq 'the suggestion no longer lets api into cache' cart "$(peers allow-cache ingress)"
want_eq 'nor out to it' 'db queue' "$(peers allow-api egress)"
want_match 'it warns of the policy' 'ClusterNetworkPolicy guard \(tier Admin\) selects' "$(cat "$T/warnings")"
want_match 'and lists the recorded connection' 'shop/api -> shop/cache 80/tcp .*denies it now' "$(jq -r '.notes.left_out[]' "$T/shop.json")"

RULE='ingress: Admin/guard rule 2<'
want_match 'the report names tier, policy and rule' "<td>shop/api</td><td>shop/cache</td>.*<small>now by $RULE" \
	"$(kubectl loden report)"
page_names_rule() {
	on "$(pod_of cache .spec.nodeName)" curl -s http://127.0.0.1:8081/ | grep '^<tr><td>' | tee /dev/stderr |
		grep "<td>shop/cache-.*<b>denied</b><small>$RULE"
}
wait_for 30 "so does the agent's page" page_names_rule

tiers_section() { echo "$out" | sed -n '/^==== kubectl get clusternetworkpolicies/,$p'; }
want_exit 'a bundle' 0 kubectl loden bundle --keep-names "$(pod_of cache .spec.nodeName)"
want_match 'has the policy' '^ +name: guard$' "$(tiers_section)"
want_match 'and its drops' 'DENIED +ingress: Admin/guard rule 2' "$out"
kube_user support /CN=support
quiet kubectl create clusterrole support --verb='*' --resource=pods,pods/exec,pods/log,nodes,events,daemonsets,jobs
quiet kubectl create clusterrolebinding support --clusterrole=support --user=support
want_exit 'a bundle of a user who may not list them' 0 kubectl loden bundle a --kubeconfig="$KUBE_CONF/support.conf"
want_match 'says so' '^NOT KNOWN: clusternetworkpolicies.* is forbidden' "$(tiers_section)"

echo '--- a Deny that covers DNS'
has_dns_rule() { # POLICY
	jq -e --arg name "$1" '.items[] | select(.metadata.name == $name) | any(.spec.egress[]?.ports[]; .port == 53)' "$T/shop.json"
}
warns_of_dns() {
	kubectl loden policy suggest -n shop -o json 2>&1 >"$T/shop.json" |
		grep 'egress rule 1 of ClusterNetworkPolicy no-dns (tier Admin, priority 6) denies DNS over UDP'
}
quiet kubectl create -f - <<'END'
apiVersion: policy.networking.k8s.io/v1beta1
kind: ClusterNetworkPolicy
metadata: {name: no-dns}
spec:
  tier: Admin
  priority: 6
  subject: {pods: {namespaceSelector: {}, podSelector: {matchLabels: {app.kubernetes.io/name: api}}}}
  egress:
  - {action: Deny, to: [{namespaces: {matchLabels: {kubernetes.io/metadata.name: kube-system}}}]}
END
wait_for 30 'the suggestion names the rule' warns_of_dns
want_exit 'the other pods keep DNS' 0 has_dns_rule default-deny
want_exit 'which no other policy repeats' 1 has_dns_rule allow-cart
