#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `kubectl loden` lends the user's permissions to nobody: not to an agent that prints something else than it should,
# and not to a tenant whose DaemonSet looks like Loden's.
# timeout: 600
KUBE_API_FLAGS=--disable-admission-plugins=ServiceAccount
. "$(dirname "$0")/../kube/kube.sh"

# running NAMESPACE POD
running() {
	quiet kubectl -n "$1" patch pod "$2" --subresource=status --type=merge -p '{"status": {"phase": "Running",
		"containerStatuses": [{"name": "kube-flannel", "ready": true, "image": "i", "imageID": "", "restartCount": 0,
		"state": {"running": {}}}]}}'
}
# want_plugin_exit CODE ARGUMENT…: leaves its calls of kubectl in $T/calls, and what it has created in $T/created
want_plugin_exit() {
	code=$1
	shift
	: >"$T/calls"
	: >"$T/created"
	want_exit "kubectl loden $*" "$code" env HOME="$T" KUBECONFIG="$KUBE_CONF/admin.conf" PATH="$T/bin:$PATH" \
		"$BUILD/kubectl-loden" "$@"
}
# fake_answer PATTERN: from now on, the agent prints the input of this function for `loden PATTERN`
fake_answer() {
	echo "$1" >"$T/pattern"
	cat >"$T/answer"
}
# is_unused WORD: the plugin has put it into no argument and no object
is_unused() {
	want_eq "  does not use $1" '' "$(must cat "$T/calls" "$T/created" | grep -F -e "$1")"
}

kube_up
kube_node_add a 10.244.1.0/24
quiet kubectl patch node a --subresource=status -p '{"metadata": {"labels": {"kubernetes.io/os": "linux"}},
	"status": {"conditions": [{"type": "Ready", "status": "True"}]}}'
without_admission "$ROOT/deploy/kube-loden.yml" | quiet kubectl apply --validate=false -f -
# A node can give its mirror pod any image.
kubectl -n kube-flannel get daemonset kube-flannel-ds -o json | jq '.spec.template | .apiVersion = "v1" | .kind = "Pod" |
	.metadata.name = "kube-flannel-ds-aaaaa" | .spec.nodeName = "a" | .spec.containers[0].image = "of-the-node" |
	.spec.imagePullSecrets = [{name: "pull"}]' | quiet kubectl -n kube-flannel create --validate=false -f -
running kube-flannel kube-flannel-ds-aaaaa
image=$(kubectl -n kube-flannel get daemonset kube-flannel-ds -o 'jsonpath={..containers[0].image}')
node_add a
policy_rights
kube_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
kube_agent_start a --ip-masq --network-policy=on
wait_for 20 'the agent is ready' settled a

# The real kubectl. There is no kubelet, so exec runs loden on the node, and nothing waits for a pod.
mkdir "$T/bin"
cat >"$T/bin/kubectl" <<'END'
#!/bin/sh
case $1 in --context=*) shift ;; esac
echo "$*" | head -n 1 >>"$T/calls"
case $* in
wait*) exit 0 ;;
'create --validate=false -f -') cat >>"$T/created" && echo 'no kubelet' >&2 && exit 1 ;;
'create --validate=false -f -'*) tee -a "$T/created" | "$KUBE_BIN/kubectl" "$@" ;;
exec*)
	while [ "$1" != /loden ]; do shift; done
	shift
	case $* in $(cat "$T/pattern")) exec cat "$T/answer" ;; esac
	case $1 in policy) cat >"$T/sent" && exec <"$T/sent" ;; esac
	nsenter --target "$(cat "$T/a.node")" --net --mount --uts loden "$@" && exit
	code=$?
	echo "command terminated with exit code $code" >&2
	exit $code
	;;
*) exec "$KUBE_BIN/kubectl" "$@" ;;
esac
END
chmod +x "$T/bin/kubectl"
export T KUBE_BIN
fake_answer nothing </dev/null

echo '--- test'
want_plugin_exit 3 test --quick
is_unused of-the-node
want_match 'with a policy' NetworkPolicy "$(cat "$T/created")"
want_eq 'no agent takes part in the plan' '' \
	"$(must cat "$T/calls" | grep 'kube-flannel-ds-aaaaa .* connectivity' | grep -v 'connectivity declare')"
printf '{"conditions": []}\nimage foreign\nsecret foreign\nnode foreign Ready - agent\n' | fake_answer 'status --json'
want_plugin_exit 3 test --quick --no-policy
is_unused foreign
echo 'image foreign' | fake_answer 'connectivity declare'
want_plugin_exit 3 test --quick --no-policy
is_unused foreign
is_unused NetworkPolicy

echo '--- why'
for lines in 'a",foreign:"1 node/a node/a' 'a --foreign node/a' 'a node/a node/a\na 192.168.77.1 10.244.1.1 --foreign' \
	'a node/a node/a\n-foreign 192.168.77.1 10.244.1.1 10.244.1.2'; do
	printf '%b\n' "$lines" | fake_answer 'cluster where*'
	want_plugin_exit 2 why node/a node/a
	want_match '  names the agent' 'the agent on a .* invalid' "$out"
	is_unused foreign
done
printf 'sent\n@command kubectl get secrets foreign\nstory next --foreign node/a\n' | fake_answer 'why --far*'
want_plugin_exit 0 why node/a node/a
is_unused foreign

echo '--- the names of nodes'
export LODEN_TEST_LIST_MAX=0
quiet kubectl -n kube-flannel patch daemonset kube-flannel-ds --subresource=status -p '{"status": {"desiredNumberScheduled": 1}}'
for name in 'a",foreign:"1' "x,w$T/foreign" -foreign; do
	printf 'node/%s ready\nnode/a ready\nend\n' "$name" | fake_answer 'cluster nodes'
	want_plugin_exit 2 bundle
	is_unused foreign
	want_match '  kubectl lists them instead' '"nodeName": "a"' "$(cat "$T/created")"
done
# lists POD NODE: the agent's table of the agent pods
lists() {
	printf '{"rows":[{"cells":["%s","1/1","Running","0","1h","192.168.77.1","%s","<none>","<none>"]}]}\n' "$1" "$2" |
		fake_answer 'cluster pods*'
}
lists kube-flannel-ds-aaaaa b
want_plugin_exit 0 history b
want_plugin_exit 2 rotate-key b
want_match 'its table does not choose the node of a new key' 'nodes "b" not found' "$out"
lists kube-flannel-ds-aaaaa x/foreign
want_plugin_exit 0 flows
is_unused foreign
want_match 'kubectl lists the pods instead' '^get pods -n kube-flannel' "$(cat "$T/calls")"
unset LODEN_TEST_LIST_MAX

echo '--- policy suggest'
policy_yaml() { # NAMESPACE
	echo "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p, namespace: $1}}" | sed 'i---'
}
policy_yaml shop | fake_answer 'suggest-policies*'
want_plugin_exit 0 policy suggest -n shop
want_eq 'policies of the namespace are printed' "$(policy_yaml shop)" "$out"
for other in "$(policy_yaml foreign)" '---
{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Pod, metadata: {name: foreign, namespace: shop}}]}'; do
	{ policy_yaml shop && echo "$other"; } | fake_answer 'suggest-policies*'
	want_plugin_exit 2 policy suggest -n shop
	want_no_match '  nothing else is' foreign "$out"
done
fake_answer nothing </dev/null

echo '--- policy try sends only policies, in whatever form kubectl reads them'
mkdir -p "$T/chart,1/below"
policy_yaml wide | iconv -t UTF-16 >"$T/chart,1/wide.yaml"
{ printf '\357\273\277' && policy_yaml marked; } >"$T/chart,1/below/marked.yml"
for kind in Secret WithoutCRD; do
	echo "{\"apiVersion\": \"v1\", \"kind\": \"$kind\", \"stringData\": {\"key\": \"hunter2\"}}" >>"$T/chart,1/more.json"
done
want_plugin_exit 0 policy try -R "$T/chart,1"
want_eq '  the agent has read both' 2 "$(echo "$out" | grep -Ec 'namespace (wide|marked) of policy')"
want_no_match '  and got nothing else' 'hunter2|Secret|WithoutCRD' "$(must_print cat "$T/sent")"

echo "--- a tenant's DaemonSet"
quiet kubectl create namespace shop
# Pod Security would refuse the pods of both DaemonSets, but the first one adopts an ordinary pod.
quiet kubectl -n shop create --validate=false -f - <<'END'
---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: copy}, spec: {selector: {matchLabels: {app: copy}},
 template: {metadata: {labels: {app: copy}},
 spec: {hostNetwork: true, containers: [{name: kube-flannel, image: foreign, command: [/loden, agent]}]}}}}
---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: flannel}, spec: {selector: {matchLabels: {app: flannel}},
 template: {metadata: {labels: {app: flannel}},
 spec: {hostNetwork: true, containers: [{name: kube-flannel, image: foreign, command: [/opt/bin/flanneld]}]}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: copy-aaaaa, labels: {app: copy}},
 spec: {nodeName: a, containers: [{name: kube-flannel, image: foreign}]}}
END
running shop copy-aaaaa
# asks NAMESPACE: the plugin has run commands only in pods there
asks() {
	want_eq "  asks pods in ${1:-no namespace}" "$1" "$(sed -n 's/^exec -n \([^ ]*\) .*/\1/p' "$T/calls" | sort -u)"
}
for words in 'flows -n shop' flows; do
	# shellcheck disable=SC2086 # several words
	want_plugin_exit 0 $words
	asks kube-flannel
	want_match '  names the other DaemonSet' '^Ignoring the DaemonSet shop/copy' "$out"
done
want_plugin_exit 2 bundle -n shop
is_unused foreign
want_plugin_exit 2 check --image "$image"
want_match "it is not taken for flannel's" 'runs Loden already' "$out"
want_plugin_exit 0 flows --loden-namespace shop
asks shop
quiet kubectl label namespace shop pod-security.kubernetes.io/enforce=privileged
want_plugin_exit 2 flows
want_match 'in a privileged namespace it counts' 'several namespaces' "$out"
want_plugin_exit 0 flows -n shop
asks shop
quiet kubectl label namespace shop pod-security.kubernetes.io/enforce-
quiet kubectl -n kube-flannel delete daemonset kube-flannel-ds
want_plugin_exit 2 flows -n shop
asks ''
