#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# unsanitized: the sanitizers do not fit the migration patch's memory limit of 32 MiB
# seldom: real kubelets in the guest need many minutes
# timeout: 3600
# flannel's release runs with wireguard on real kubelets. The script of deploy/from-flannel replaces it by Loden, and
# brings it back. On the way to Loden the keys stay, and no packet of a pod leaves in clear. The kustomize
# components do the same, and take the PSK from a Secret.
# shellcheck disable=SC2034 # for kube.sh
GUEST_HELPERS=root/kube/kubelet.sh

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
	kube_flannel_manifest | sed 's/"Type": "vxlan"/"Type": "wireguard"/' >"$T/flannel.yml"
	kubectl apply -f "$T/flannel.yml"
	tar -xzf "$T/manifests/loden-kustomize.tgz" -C "$T"
}

# apply_components LIST
apply_components() {
	echo "{resources: [flannel.yml], components: [$1]}" >"$T/kustomization.yaml"
	kubectl apply -k "$T"
}

# switch [OPTION]: runs the script, and what it prints
# shellcheck disable=SC2030 # only for these two
switch() (
	export HOME="$T" KUBECONFIG="$KUBE_CONF/admin.conf" PATH="$KUBE_BIN:$PATH"
	"$T/manifests/make-patch.sh" "$@" >"$T/switch.sh"
	sh "$T/switch.sh"
)

# has_pods IMAGE: whether each node has a Ready pod of this image, and no other pod
has_pods() {
	kubectl -n kube-flannel get pods -l app=flannel -o json | jq -e --arg image "$1" '.items | length == 2 and
		all(.[]; (.spec.containers[0].image | contains($image)) and .status.containerStatuses[0].ready)'
}

. "$(dirname "$0")/../guest/kube.sh"
. "$(dirname "$0")/wg.sh"
run_outside apply_components control_plane switch has_pods

strategy() {
	kubectl -n kube-flannel get daemonset kube-flannel-ds -o 'jsonpath={.spec.updateStrategy}'
}

index_of() { # NODE
	on "$1" cat /sys/class/net/flannel-wg/ifindex
}

# has_new_interface NODE INDEX: flanneld recreates the interface, and its pod is Ready before that
has_new_interface() {
	[ "$(must index_of "$1")" != "$2" ] && on "$1" wg show flannel-wg peers | grep .
}

kube_up
control_plane
export KUBE_BR_NETFILTER=1 # flannel requires it
machines_prepare
cp -s "$(outside printenv LODEN_GUEST)"/*.tar "$T/images"
for n in a:1 b:2; do
	machine_add "${n%:*}" "${n#*:}"
	stop "kube-proxy-${n%:*}" KILL
	kube_service "${n%:*}"
	forwards "${n%:*}"
done
wait_for 120 'flannel runs' has_pods flannel
for n in a b; do
	wait_for 30 "$n has its subnet" on $n test -s /run/flannel/subnet.env
	pod_add $n ${n}1
done
all_ping 'with flannel' a1 b1
was="$(key_of a) $(key_of b) $(strategy)"

nft -f - <<-END
	table bridge wire {
		chain clear { type filter hook prerouting priority 0; ip daddr $KUBE_PODS counter; }
	}
END
on_bg a ping-a1 ip netns exec a1 ping -Dni 0.05 "$(cat "$T/b1.ip")"
switch
wait_for 60 'Loden alone, on both nodes' has_pods loden
pause_of a1
echo "      $lost pings of 50 ms were lost; the longest pause was $pause_ms ms"
want_match 'no packet left in clear' 'packets 0 ' "$(nft list table bridge wire)"
want_eq 'keys and strategy are as before' "$was" "$(key_of a) $(key_of b) $(strategy)"
for n in a b; do wait_for 30 "$n has nothing left to do" settled $n; done
all_ping 'with Loden' a1 b1

index_a=$(index_of a) index_b=$(index_of b)
switch --back
wait_for 60 'flannel alone, on both nodes' has_pods flannel
wait_for 30 'flanneld has set up a' has_new_interface a "$index_a"
wait_for 30 'and b' has_new_interface b "$index_b"
all_ping 'with flannel again' a1 b1
want_eq 'with the same keys' "$was" "$(key_of a) $(key_of b) $(strategy)"

echo '--- the components'
nft 'flush chain bridge wire clear'
nft "add rule bridge wire clear ip daddr $KUBE_PODS counter"
: >"$T/ping-a1.log"
on_bg a ping-a1 ip netns exec a1 ping -Dni 0.05 "$(cat "$T/b1.ip")"
apply_components loden/from-flannel,loden/wireguard-handover
wait_for 120 'Loden alone, on both nodes' has_pods loden
pause_of a1
echo "      $lost pings of 50 ms were lost; the longest pause was $pause_ms ms"
want_match 'no packet left unencrypted' 'packets 0 ' "$(nft list table bridge wire)"

has_psk() {
	for n in a b; do on $n wg show flannel-wg preshared-keys | grep -qF "$1" || return; done
}
kubectl -n kube-flannel create secret generic wireguard-psk "--from-literal=psk=$PSK"
apply_components loden/from-flannel,loden/wireguard-psk
wait_for 120 "both nodes have the Secret's PSK" has_psk "$PSK"
want_eq 'keys and strategy are as before' "$was" "$(key_of a) $(key_of b) $(strategy)"
next_psk=$(wg genpsk)
kubectl -n kube-flannel patch secret wireguard-psk -p "{\"stringData\":{\"psk\":\"$next_psk\"}}"
wait_for 120 'a changed Secret needs no restart' has_psk "$next_psk"
all_ping 'with the PSK' a1 b1
