#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# unsanitized: the sanitizers do not fit the migration patch's memory limit of 32 MiB
# timeout: 2400
# In a running cluster flannel's release is replaced by Loden as the README says, node by node, and
# `kubectl rollout undo` goes back. Pods on all three machines keep running, and between them pings
# are never lost for 100 ms.
. "$(dirname "$0")/../kube/kubelet.sh"

MAX_LOST=10 # pings in a row, at intervals of 10 ms

# is_rolled_out IMAGE: whether each node has a Ready pod of this image, and no other pod
is_rolled_out() {
	[ "$(kubectl -n kube-flannel get pods -o json | jq -r '.items[] | "\(.spec.nodeName) \(.spec.containers[0].image) \(.status.containerStatuses[0].ready)"' | sort)" = "a $1 true
b $1 true
c $1 true" ]
}
# web: what must stay the same of the pods
web() {
	kubectl get pods -o json | jq -r '.items[] | "\(.metadata.uid) \(.status.podIP) \(.status.containerStatuses[0].restartCount)"' | sort
}
# is_up COUNT: whether so many pods are Ready
is_up() {
	[ "$(kubectl get pods -o json | jq '[.items[] | select(any(.status.conditions[]; .type == "Ready" and .status == "True"))] | length')" = "$1" ]
}
# find_pods: writes the pods' addresses into $T/a1.ip and so on, and gives these names to their
# network namespaces
find_pods() {
	kubectl get pods -o json | jq -r '.items[] | "\(.spec.nodeName) \(.status.podIP)"' >"$T/web"
	while read -r node address; do
		echo "$address" >"$T/${node}1.ip"
		: >"$T/${node}1.ip6"
		# shellcheck disable=SC2016 # expanded by the inner shell
		on "$node" sh -ec 'for i in /run/netns/cni-*; do
				! nsenter --net="$i" ip -4 -o addr show eth0 | grep -qF " $1/" || ln -sfn "$i" "/run/netns/$2"
			done
			[ -e "/run/netns/$2" ]' find "$address" "${node}1" ||
				fail "no network of a pod has $address on $node"
	done <"$T/web"
}
# what_stays: uids, podCIDRs and annotations of all Nodes, and the MACs on the nodes
what_stays() {
	for i in a b c; do
		kube_node $i '[.metadata.uid, .spec.podCIDRs, (.metadata.annotations
			| with_entries(select(.key | startswith("flannel.") and (contains("/loden-") | not))))] | tojson'
		on $i grep -hv ^LODEN_POLICY_AUDIT= /sys/class/net/flannel.1/address /run/flannel/subnet.env
	done
}
has_no_rules() {
	[ -z "$(flannel_rules "$1")" ]
}
# unharmed: ends the pings; few were lost in a row, and pods and Nodes have not changed
unharmed() {
	pairs_stop
	[ "$worst" -le $MAX_LOST ] || fail "$worst pings of $whose were lost in a row"
	pass "at most $worst pings lost in a row"
	want_eq 'no pod was replaced or restarted' "$(cat "$T/web.was")" "$(web)"
	what_stays >"$T/now"
	want_eq 'MACs, podCIDRs, annotations, subnet.env: nothing has changed' '' "$(must diff "$T/stays" "$T/now")"
	all_ping 'afterwards' a1 b1 c1
}

KUBE_BR_NETFILTER=1 # flannel requires it
cluster_up
image_test
image_loden
image_flannel
loden_image=$(sed -n 's/^ *image: *//p' "$ROOT/deploy/kube-loden.yml")
for n in a:1 b:2 c:3; do machine_add "${n%:*}" "${n#*:}"; done

echo '--- flannel'
kube_flannel_manifest | sed 's/\(.*\)--ip-masq/&\n\1--healthz-port=8099/' >"$T/flannel.yml"
want_exit 'kubectl apply, with flags of the user' 0 kubectl apply -f "$T/flannel.yml"
want_exit 'it is rolled out' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=10m
cat >"$T/web.yml" <<'END'
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: web, image: "localhost/test:1"}]
END
want_exit 'pods on all' 0 kubectl apply -f "$T/web.yml"
wait_for 120 'they are Ready' is_up 3
find_pods
all_ping 'with flannel' a1 b1 c1
what_stays >"$T/stays"
web >"$T/web.was"

echo '--- to Loden'
pairs_start ""
want_exit 'kubectl apply' 0 kubectl apply -f "$ROOT/deploy/from-flannel/rights.yml"
want_exit 'and the commands in its comment' 0 eval "$(sed -n 's/^#     //p' "$ROOT/deploy/from-flannel/rights.yml")"
want_exit 'kubectl patch' 0 kubectl -n kube-flannel patch daemonset kube-flannel-ds \
	--patch-file "$ROOT/deploy/from-flannel/patch.yml"
want_exit 'it is rolled out' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=10m
want_match 'one by one' '[12] out of 3 new pods have been updated' "$out"
wait_for 60 'ours alone, on all nodes' is_rolled_out "$loden_image"
for i in a b c; do
	wait_for 60 "$i: all is done" settled $i
	wait_for 60 "$i: flannel's rules are gone" has_no_rules $i
done
unharmed
want_match 'the flags of the user count' '200 OK' "$(http /metrics 8099)"
want_no_match 'nothing was refused to the agents' ' 4[0-9][0-9]$' "$(kube_asked "$KUBE_ACCOUNT" | grep -v "$KUBE_NO_CRD")"
on a rm /opt/cni/bin/flannel
wait_for 10 'they repair the plugins' on a cmp "$BUILD/loden-cni" /opt/cni/bin/flannel
want_exit 'the program is found as docs/troubleshooting.md says' 0 "/proc/$(pidof -s loden flanneld)/root/loden" version
want_exit 'an agent is asked by kubectl exec: ready' 0 kubectl -n kube-flannel exec daemonset/kube-flannel-ds \
	-- /loden status

echo '--- and back'
pairs_start ""
want_exit 'kubectl rollout undo' 0 kubectl -n kube-flannel rollout undo daemonset/kube-flannel-ds
want_exit 'it is rolled out' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=10m
wait_for 60 'flannel alone, on all nodes' is_rolled_out localhost/flannel:1
unharmed

echo '--- with flannel, new pods and a new machine'
machine_add d 4
want_exit 'the old pods end' 0 kubectl delete pods --all --timeout=10m
wait_for 60 'they are Ready' is_up 4
find_pods
all_ping 'with flannel' a1 b1 c1 d1
