#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 1200
# `kubectl loden` on two machines with real kubelets: before a switch from flannel, after it, with a closed firewall,
# with few rights, and with a dead machine. Its short-lived pods do not stay, however it ends.
. "$(dirname "$0")/kubelet.sh"

PATH=$ROOT/deploy:$KUBE_BIN:$PATH
image=$(sed -n 's/^ *image: *//p' "$ROOT/deploy/kube-loden.yml")

no_pod_stays() {
	kubectl get pods,jobs -A -o name >"$T/all" && ! grep /loden- "$T/all"
}
has_pod() {
	kubectl get pods -A -l loden-run -o name | grep .
}
rolled_out() {
	quiet kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=10m
}
# status_has REGEX
status_has() {
	kubectl loden status | grep -E "$1"
}
# from_template FILTER: makes flannel's DaemonSet that of $T/flannel.json, changed by jq. Its pods stay as they are.
from_template() {
	jq ".spec.updateStrategy = {type: \"OnDelete\"} | .spec.template.spec |= ($1)" "$T/flannel.json" | quiet kubectl replace -f -
}

cluster_up
image_test
image_loden
image_flannel
machine_add a 1
machine_add b 2
want_exit 'no network yet' 2 kubectl loden status
want_match 'it says so' 'no DaemonSet runs Loden' "$out"
wait_for 60 'the Node a, and an account' kubectl -n kube-system get node/a serviceaccount/default
want_exit 'check, without a DaemonSet of flannel' 3 kubectl loden check --image "$image" a
want_match 'still looks at the node' '^[0-9]+ checks found' "$out"
kube_flannel_manifest | quiet kubectl apply -f -
rolled_out
for pod in client:a web:b; do
	quiet kubectl create namespace "${pod%:*}"
	wait_for 30 'its account' kubectl -n "${pod%:*}" get serviceaccount default
	quiet kubectl -n "${pod%:*}" run "${pod%:*}" --image=localhost/test:1 --overrides="{\"spec\":{\"nodeName\":\"${pod#*:}\"}}" \
		--command -- httpd -f -p 8080
done
quiet kubectl -n web expose pod web --name=shop --port=80 --target-port=8080
quiet kubectl wait pods -A -l run --for=condition=Ready --timeout=10m

echo '--- before the switch'
want_exit 'status' 2 kubectl loden status
want_match 'names check' 'runs flannel.*kubectl loden check' "$out"
want_exit 'check' 0 kubectl loden check --image "$image"
want_match 'it fits' '^Loden .* fits' "$out"
want_match 'by the real leases' '^ok .*all 2 leases' "$out"
want_match 'and the real links' '^ok .*takes eth0 and the address 192.168.77.1' "$out"
want_match 'what differs' '^differs .*masquerading' "$out"
want_exit 'an image that is not there' 2 kubectl loden check --image localhost/none:1
want_match 'is named' 'does not start: .*[Ii]mage' "$out"
kubectl -n kube-flannel get daemonset kube-flannel-ds -o json | jq 'del(.metadata.resourceVersion)' >"$T/flannel.json"
from_template '.containers[0].args += ["--iface=eth7"] | .containers += [{name: "x", image: "calico/node:1"}]'
want_exit 'Canal, and a link that is not there' 1 kubectl loden check --image "$image" b
want_match 'Canal' '^STOPS .*Canal' "$out"
want_match 'the link' '^STOPS .*eth7' "$out"
from_template '.containers[0].args += ["--frobnicate"]'
want_exit 'a flag that Loden does not have' 1 kubectl loden check --image "$image"
want_match 'is named' '^STOPS .*frobnicate' "$out"
no_pod_stays || fail 'a pod has stayed'

echo '--- in the midst of the switch'
from_template .
quiet kubectl apply -f "$ROOT/deploy/from-flannel/rights.yml"
quiet kubectl -n kube-flannel patch daemonset kube-flannel-ds --patch-file "$ROOT/deploy/from-flannel/patch.yml"
quiet kubectl -n kube-flannel delete pods --field-selector spec.nodeName=b
wait_for 60 'b has Loden' status_has '^ok +b$'
want_exit 'status' 0 kubectl loden status
want_match 'a has flannel' '^flannel +a$' "$out"
quiet kubectl -n kube-flannel delete pods --field-selector spec.nodeName=a
wait_for 60 'both have Loden' status_has '^ok +a, b$'

echo '--- all nodes'
kube_node_add new
kube_node_add windows
quiet kubectl label node windows kubernetes.io/os=windows
want_exit 'a Node without an agent' 1 kubectl loden status
want_eq 'comes first' 'NO AGENT    new' "$(echo "$out" | sed -n 2p)"
want_match 'Windows needs none' '^not Linux +windows' "$out"
# shellcheck disable=SC2016 # the plugin's
sed 's/^LIST_MAX=[0-9]*/LIST_MAX=0/; s/start "pods$n_sets" get/exit 9;: /' "$ROOT/deploy/kubectl-loden" >"$T/large"
want_eq 'in a large cluster an agent lists the pods' "$out" "$(HOME=$T KUBECONFIG=$KUBE_CONF/admin.conf sh "$T/large" status)"
want_exit 'Windows gets no pod' 2 kubectl loden doctor windows
quiet kubectl delete node new windows
kubectl -n kube-flannel get daemonset kube-flannel-ds -o json |
	jq '.metadata = {name: "twin", namespace: "web"} | .spec.template.spec.nodeSelector = {no: "node"}' | quiet kubectl create -f -
want_exit 'a second DaemonSet of Loden' 2 kubectl loden doctor
want_match 'is not taken by chance' 'several namespaces .* kube-flannel web' "$out"
want_exit 'but by its name' 0 kubectl loden status --loden-namespace kube-flannel
quiet kubectl -n web delete daemonset twin
want_exit 'nodes' 0 kubectl loden nodes a
want_match 'by name' '^b +192.168.77.2 ' "$out"
want_exit 'history' 0 kubectl loden history --since 1h
want_eq 'of both' '==== node a ==== node b' "$(echo "$out" | grep ^==== | xargs)"

echo '--- why'
want_exit 'to a Service' 0 kubectl loden why client/client web/shop:80
want_exit 'in the namespace of -n' 0 kubectl loden why -n client client web/web:8080
want_exit 'no such pod' 2 kubectl loden why client/clent b
want_match 'but a similar one' 'pod/client/client' "$out"
want_exit 'plain why, on the wrong node' 3 on b loden why client/client svc/web/shop
want_match 'names the right one' ' is on node a\. ' "$out"
echo "$out" | grep '^  kubectl' >"$T/commands"
want_eq 'and two commands' 2 "$(wc -l <"$T/commands")"
while read -r command; do want_exit "$command" 0 eval "$command" </dev/null; done <"$T/commands"

echo '--- doctor'
quiet kubectl taint node b busy=yes:NoSchedule
for node in a b; do on $node sh -c 'mkdir -p /etc/sysctl.d && echo net.ipv4.ip_forward=0 >/etc/sysctl.d/99-x.conf'; done
want_exit 'a file on both hosts' 1 kubectl loden doctor
want_eq 'is one finding' '  on      a, b' "$(echo "$out" | grep -A 1 '^RISK: .*forwarding-set-off' | sed 1d)"
for node in a b; do on $node rm /etc/sysctl.d/99-x.conf; done
quiet kubectl label namespace kube-flannel pod-security.kubernetes.io/enforce=baseline --overwrite
want_exit 'Pod Security refuses its pod' 2 kubectl loden doctor a
want_match 'it says so' '^NOT KNOWN: .*violates PodSecurity' "$out"
quiet kubectl label namespace kube-flannel pod-security.kubernetes.io/enforce=privileged --overwrite
want_exit '--fix without a node' 2 kubectl loden doctor --fix --yes
no_pod_stays || fail 'a pod has stayed'

echo '--- the firewall of b is closed'
on b iptables -A INPUT -p udp --dport 8472 -j DROP
want_exit 'why' 1 kubectl loden why client/client web/web:8080
want_match 'names the rule at the other end' '^BROKEN: .*INPUT.* node b|^BROKEN: .*node b.* INPUT' "$out"
wait_for 120 'status, by name' status_has 'packets get lost.* b \(192.168.77.2\)'
want_exit '--fix without --yes' 0 kubectl loden doctor b --fix --allow firewall
remedy=$(echo "$out" | sed -n 's/^To run this: //p')
want_exit 'changes nothing' 4 kubectl loden doctor b
want_exit 'and prints the command that does' 0 eval "$remedy"
want_exit 'why' 0 kubectl loden why client/client web/web:8080
want_exit 'bundle' 0 kubectl loden bundle
want_eq 'has both hosts, and both logs' '2 2' \
	"$(echo "$out" | grep -c '^==== loden doctor --facts') $(echo "$out" | grep -c '^==== the log of the agent$')"
want_no_match 'no token' 'eyJhbGci' "$out"

echo '--- the rights of the user'
kube_user ann /CN=ann
sed "s/^- name: test\$/- name: it's mine/; s/cluster: test,/cluster: it's mine,/; /^current/d" "$KUBE_CONF/ann.conf" >"$T/my config"
ann() {
	kubectl loden "$@" --kubeconfig "$T/my config" --context="it's mine"
}
want_exit 'none' 2 ann status
want_match 'the missing one is named' 'User "ann" cannot list resource "daemonsets"' "$out"
sed -n '/^...yaml$/,$ {/^[a-z-].*: \|^rules\|^---/p}' "$ROOT/docs/kubectl.md" | quiet kubectl apply -f -
quiet kubectl create clusterrolebinding ann --clusterrole=loden-nodes --user=ann
quiet kubectl -n kube-flannel create rolebinding ann --role=loden-ask --user=ann
wait_for 30 'those of the manual' ann status
want_exit 'without the right to make pods' 2 ann doctor a
want_match 'it is named' 'NOT KNOWN: .*cannot create resource "pods"' "$out"
want_match "the agent's pod makes the other checks" '^a: [0-9]+ checks found nothing wrong' "$out"
quiet kubectl -n kube-flannel create rolebinding ann-hosts --role=loden-hosts --user=ann
wait_for 30 'with it' ann doctor a
want_exit 'why' 0 ann why client/client b
kube_node_add new
want_exit 'a fault' 1 ann status
want_exit 'the next command goes to the same cluster' 2 eval "$(echo "$out" | sed -n 's/^next *//p') --timeout 2"
want_match 'where no kubelet takes its pod' 'Is the node down' "$out"
quiet kubectl delete node new
no_pod_stays || fail 'a pod has stayed'

echo '--- b forwards nothing'
on b nft 'add table ip other; add chain ip other forward { type filter hook forward priority 0; policy drop; }'
wait_for 30 'its pods are cut off' status_has '^CUT OFF +b$'

echo '--- a dead machine'
machine_kill b
want_exit 'status' 1 kubectl loden status --timeout 3
want_match 'does not wait for it' '^NOT KNOWN +b$|^CUT OFF +b +.OLD' "$out"
# interrupt SIGNAL PLUGIN: while its pod waits
interrupt() {
	HOME=$T KUBECONFIG=$KUBE_CONF/admin.conf TMPDIR=$T env --default-signal=INT "$2" doctor b --timeout 300 &
	wait_for 30 'its pod is made' has_pod
	kill "-$1" $!
	wait $! || :
}
for signal in INT TERM; do
	interrupt $signal "$ROOT/deploy/kubectl-loden"
	no_pod_stays || fail "a pod has stayed after $signal"
	want_eq "$signal: no file stays" '' "$(find "$T" -maxdepth 1 -name 'kubectl-loden.*')"
done
sed 's/^JOB_S=[0-9]*/JOB_S=8/' "$ROOT/deploy/kubectl-loden" >"$T/hasty"
chmod +x "$T/hasty"
interrupt KILL "$T/hasty"
wait_for 60 'Kubernetes deletes the pod' no_pod_stays
