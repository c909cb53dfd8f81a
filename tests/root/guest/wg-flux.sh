#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# seldom: real kubelets in the guest need many minutes
# timeout: 3600
# A HelmRelease of flannel's chart runs with wireguard. With the decisions of Flux's helm-controller, the migration and
# its revert are upgrades. The keys stay, and during the migration no packet of a pod leaves unencrypted. An uninstall
# removes the leak guard, and pod traffic stays encrypted.
# shellcheck disable=SC2034 # for kube.sh
GUEST_HELPERS=root/kube/kubelet.sh
[ -n "${LODEN_SANDBOX:-}" ] || [ "${LODEN_GUEST:-}" = inside ] || "$(dirname "$0")/../../support/peers/build.sh" helm || exit 77

# --- outside of the guest

control_plane() {
	kube_controllers_start --allocate-node-cidrs=true --cluster-cidr="$KUBE_PODS"
	kube_user scheduler /CN=system:kube-scheduler
	on_bg api kube-scheduler "$KUBE_BIN/kube-scheduler" --kubeconfig="$KUBE_CONF/scheduler.conf" \
		--secure-port=0 --leader-elect=false
	mkdir "$T/images"
	image_test
	image_loden
	image_flannel
	cp "$T"/images/*.tar "$LODEN_GUEST"
}

# deliver COMMAND…: commits what the command changes, and prints the controller's action
deliver() {
	. "$ROOT/tests/root/kube/gitops.sh"
	. "$ROOT/tests/root/kube/helm-release.sh"
	"$@" >&2
	commit "$1"
	release_reconcile
}

# has_pods IMAGE: whether each node has a Ready pod of this image, and no other pod
has_pods() {
	kubectl -n kube-flannel get pods -l app=flannel -o json | jq -e --arg image "$1" '.items | length == 2 and
		all(.[]; (.spec.containers[0].image | contains($image)) and .status.containerStatuses[0].ready)'
}

. "$(dirname "$0")/../guest/kube.sh"
. "$(dirname "$0")/wg.sh"
run_outside control_plane deliver has_pods helm

count_unencrypted() {
	nft 'add table bridge wire; delete table bridge wire'
	nft -f - <<-END
		table bridge wire {
			chain clear { type filter hook prerouting priority 0; ip daddr $KUBE_PODS counter; }
		}
	END
}

want_none_unencrypted() {
	want_match 'no packet left unencrypted' 'packets 0 ' "$(nft list table bridge wire)"
}

want_no_leak_guard() {
	for n in a b; do want_no_match "$n has no leak guard" loden_seal "$(must on $n nft list tables)"; done
}

migrate() {
	want_eq 'the migration' upgrade "$(deliver release_migrate '{}')"
	wait_for 300 'Loden alone, on both nodes' has_pods loden
	kubectl -n kube-flannel rollout restart daemonset/kube-flannel-ds
	want_exit 'the next rollout does not stall' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=5m
	wait_for 300 'and leaves one pod on each node' has_pods loden
	for n in a b; do want_match "$n has the leak guard" loden_seal "$(on $n nft list tables)"; done
}

kube_up
control_plane
want_eq flannel install "$(deliver release_flannel '{"flannel": {"backend": "wireguard"}}')"
export KUBE_BR_NETFILTER=1 # flannel requires it
machines_prepare
cp -s "$(outside printenv LODEN_GUEST)"/*.tar "$T/images"
for n in a:1 b:2; do
	machine_add "${n%:*}" "${n#*:}"
	stop "kube-proxy-${n%:*}" KILL
	kube_service "${n%:*}"
	forwards "${n%:*}"
done
wait_for 300 'flannel runs' has_pods flannel
for n in a b; do
	wait_for 30 "$n has its subnet" on $n test -s /run/flannel/subnet.env
	pod_add $n ${n}1
done
all_ping 'with flannel' a1 b1
keys="$(key_of a) $(key_of b)"

count_unencrypted
on_bg a ping-a1 ip netns exec a1 ping -Dni 0.05 "$(cat "$T/b1.ip")"
migrate
pause_of a1
echo "      $lost pings of 50 ms were lost; the longest pause was $pause_ms ms"
want_none_unencrypted
all_ping 'with Loden' a1 b1

want_eq 'git revert' upgrade "$(deliver repo revert --no-commit HEAD)"
wait_for 300 'flannel alone, on both nodes' has_pods flannel
want_no_leak_guard
all_ping 'with flannel again' a1 b1
want_eq 'with the same keys' "$keys" "$(key_of a) $(key_of b)"

echo '--- an uninstall'
migrate
count_unencrypted
want_exit 'helm uninstall' 0 helm uninstall flannel
wait_for 120 'the agents have stopped' prints_no pod/ kubectl -n kube-flannel get pods -o name
want_no_leak_guard
all_ping 'without an agent' a1 b1
want_none_unencrypted
