#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Kubernetes' own three tests of NetworkPolicies with SCTP, which `./dev conformance` leaves out. The nodes are in the
# guest, whose kernel has SCTP. The control plane and the tests run outside of it.
# seldom: real kubelets in the guest need many minutes
# timeout: 3600
# shellcheck disable=SC2034 # for kube.sh
GUEST_HELPERS=kube/kubelet.sh
[ -n "${LODEN_SANDBOX:-}${LODEN_GUEST:-}" ] || "$(dirname "$0")/../peers/build.sh" agnhost e2e.test || exit 1

# --- outside of the guest

control_plane() {
	kube_controllers_start --allocate-node-cidrs=true --cluster-cidr="$KUBE_PODS"
	kube_user scheduler /CN=system:kube-scheduler
	on_bg api kube-scheduler "$KUBE_BIN/kube-scheduler" --kubeconfig="$KUBE_CONF/scheduler.conf" \
		--secure-port=0 --leader-elect=false
	mkdir "$T/images" "$T/agnhost"
	image_test
	image_loden
	cp "$LODEN_PEERS/agnhost" "$T/agnhost"
	image_make agnhost "$T/agnhost" /agnhost pause
	cp "$T"/images/*.tar "$LODEN_GUEST"
	kubectl apply -f "$T/manifests/kubeadm.yml"
}

e2e() {
	HOME=$T "$LODEN_PEERS/e2e.test" --kubeconfig="$KUBE_CONF/admin.conf" --provider=skeleton --num-nodes=2 \
		--ginkgo.no-color --ginkgo.v --ginkgo.focus='Netpol.*SCTPConnectivity' "$@"
}

. "$(dirname "$0")/../guest/kube.sh"
run_outside control_plane e2e

/dev/modprobe -a sctp sch_netem
kube_up
control_plane
kube_user proxy /CN=system:kube-proxy
machines_prepare
cp -s "$(outside printenv LODEN_GUEST)"/*.tar "$T/images"
agnhost=$(e2e --list-images | grep '^registry.k8s.io/.*/agnhost:')
# agnhost's server closes at once. With one processor and no delay, the client cannot write before that, and fails.
cat >"$T/delay" <<'END'
ip -o monitor link | grep --line-buffered -o ' veth[0-9a-f]*@' | while read -r link; do
	[ "$link" = "$last" ] || tc qdisc replace dev "${link%@}" root netem delay 100ms
	last=$link
done
END
for n in a:1 b:2; do
	machine_add "${n%:*}" "${n#*:}"
	on_bg "${n%:*}" "delay-${n%:*}" sh "$T/delay"
	# shellcheck disable=SC2086 # a list
	quiet on "${n%:*}" ctr -n k8s.io images tag localhost/agnhost:1 $agnhost
done
want_exit 'Loden runs' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=10m
want_exit 'the nodes are Ready' 0 kubectl wait --for=condition=Ready node --all --timeout=10m
want_exit "Kubernetes' tests pass" 0 e2e
# shellcheck disable=SC2154 # of want_exit
want_match 'all three' ' 3 Passed \| 0 Failed' "$out"
