#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 1800
# seldom: it has a dozen rollouts
# A Git repository goes from flannel to Loden 0.7.0, to this version, to a changed setting, and back by `git revert`:
# with kustomize, and with the chart. Only Flux's library changes the cluster. No ping is lost, and a second sync
# changes nothing. METHODS=chart runs one half.
if [ -z "${LODEN_SANDBOX:-}" ]; then
	"$(dirname "$0")/../../support/peers/build-released.sh" 8797412c || exit
	"$(dirname "$0")/../../support/peers/build.sh" helm flux-sync || { echo 'skip: Helm or flux-sync could not be built' && exit 77; }
fi
. "$(dirname "$0")/../kube/kubelet.sh"
. "$(dirname "$0")/../kube/gitops.sh"
OLD=$T/old-manifests
TODAY=loden:$(loden version | sed -n '1s/loden //p')

# flux INVENTORY [FLAG]
flux() {
	"$LODEN_PEERS/flux-sync" ${2:+"$2"} "$KUBE_CONF/admin.conf" "$T/$1.inventory"
}

# sync_repo [FLAG]
sync_repo() {
	kubectl kustomize "$REPO" >"$T/objects.yml"
	flux network "$@" <"$T/objects.yml"
}

want_no_drift() {
	want_eq 'a second sync changes nothing' '' "$(must_print sync_repo | sed '/ unchanged$/d')"
}

# deliver MESSAGE IMAGE: commits, syncs, and waits for the agents
deliver() {
	echo "--- $1"
	commit "$1"
	sync_repo
	want_agents "$2"
	want_no_drift
}

# revert_to COMMIT [FLAG]
revert_to() {
	echo '--- git revert'
	repo revert --no-commit "$1..HEAD"
	commit 'Return to flannel'
	shift
	sync_repo "$@"
	want_rolled_back
	want_no_drift
}

# add_patch KIND NAME PATH VALUE: the kustomization must end with its patches
add_patch() {
	echo "- {target: {kind: $1, name: $2}, patch: '[{\"op\": \"add\", \"path\": \"$3\", \"value\": $4}]'}" \
		>>"$REPO/kustomization.yaml"
}

restart_by_commit() {
	add_patch DaemonSet kube-flannel-ds /spec/template/metadata/annotations/restart '"1"'
}

start_with_flannel() {
	deliver 'Install flannel' flannel:1
	flannel=$(repo rev-parse HEAD)
	workloads | flux workloads
	want_workloads
	keep_pinging a1 b1
}

want_audit() {
	wait_for 30 'policies are audited' policy_mode_is audit
	want_exit 'and not enforced' 0 pings a1 b2
}

cannot_list() {
	has_condition a policy-blocks-pods || has_condition b policy-blocks-pods
}

# Replaces an agent while it has none of Loden's permissions, and again when they are back.
want_isolation_without_permissions() {
	keep_pinging a1 b2
	keep_pinging b1 a2
	add_patch ClusterRole loden /rules '[]'
	add_patch Role loden-rollback /rules '[]'
	restart_by_commit
	commit 'Lose the permissions'
	sync_repo
	wait_for 90 'a new agent cannot list the policies' cannot_list
	repo revert --no-commit HEAD
	deliver 'Restore them' "$TODAY"
	want_never_answered a2
	want_never_answered b2
}

by_kustomize() {
	kube_flannel_manifest >"$REPO/flannel.yml"
	kustomization 'resources: [flannel.yml]'
	start_with_flannel

	tar -xzf "$OLD/loden-kustomize.tgz" -C "$REPO"
	kustomization 'resources: [flannel.yml, loden/admission.yml]' 'components: [loden/from-flannel]' patches:
	deliver 'Migrate to 0.7.0' loden:0.7.0

	rm -r "$REPO/loden"
	tar -xzf "$T/manifests/loden-kustomize.tgz" -C "$REPO"
	deliver Upgrade "$TODAY"
	want_audit

	add_patch ConfigMap kube-flannel-cfg /data/network-policy '"on"'
	deliver 'Enforce policies' "$TODAY"
	wait_for 150 'the pods are isolated' is_isolating
	want_isolation_without_permissions
	revert_to "$flannel" -prune-first=10s
}

# render CHART VALUES: as Argo CD does
render() {
	helm template flannel "$1" --set-string "$2" >"$REPO/chart.yml"
}

waits_for_restart() {
	has_condition a setting-needs-restart && noted a FLANNELD_IFACE
}

by_chart() {
	values=flannel.image.repository=localhost/flannel,flannel.image.tag=1
	values=$values,flannel.flannel_cni.image.repository=localhost/flannel,flannel.flannel_cni.image.tag=1
	render "$LODEN_PEERS/flannel-deploy/chart" $values
	kustomization 'resources: [namespace.yml, chart.yml]' patches:
	start_with_flannel

	values=$values,loden.cluster=from-flannel
	render "$OLD/loden-chart.tgz" $values
	deliver 'Migrate to 0.7.0' loden:0.7.0

	render "$T/manifests/loden-chart.tgz" $values
	deliver Upgrade "$TODAY"
	want_audit

	render "$T/manifests/loden-chart.tgz" $values,loden.networkPolicy=on
	add_patch ConfigMap kube-flannel-cfg /data/FLANNELD_IFACE '"eth0"'
	deliver 'Enforce policies, and set a flag' "$TODAY"
	wait_for 150 'the pods are isolated' is_isolating
	wait_for 10 'status says that the flag waits' waits_for_restart
	restart_by_commit
	deliver Restart "$TODAY"
	want_no_match 'now it is in effect' FLANNELD_IFACE "$(must on a loden status)"
	want_exit 'the pods are still isolated' 0 is_isolating
	revert_to "$flannel"
}

KUBE_BR_NETFILTER=1          # flannel requires it
KUBE_ADMISSION=no cluster_up # the repository brings the policies
image_test
image_loden
image_flannel
image_released 8797412c
"$ROOT/build/released/8797412c/deploy/manifests.sh" "$OLD" localhost/loden:0.7.0 amd64
machine_add a 1
machine_add b 2
cp "$ROOT/deploy/helm/manifest/namespace.yml" "$REPO"
for method in ${METHODS:-kustomize chart}; do
	"by_$method"
	want_no_ping_lost b1
	# flannel's manifest and chart have different selectors, so the next method needs a new DaemonSet.
	kustomization 'resources: [namespace.yml]'
	sync_repo
	wait_for 90 'flannel is pruned' prints_no pod/ kubectl -n kube-flannel get pods -o name
done
