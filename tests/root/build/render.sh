# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Helpers for tests that render the chart and the kustomize folders without a cluster. They include those of lib.sh.
# $made has the files of `./dev image`, and $overlay is a kustomize folder with Loden's folders in it.
. "$(dirname "$0")/lib.sh"
tests/support/peers/build.sh kubernetes helm flannel-deploy || skip 'kubectl, Helm or the manifest of flannel could not be fetched'
peers=${LODEN_PEERS:-$PWD/build/peers} made=$TMPDIR/manifests overlay=$TMPDIR/overlay
export PATH="$peers/${KUBERNETES:-}:$peers:$PATH" KUBECONFIG=/dev/null
IMAGE=$(sed -n 's/^ *image: *//p' deploy/kube-loden.yml)
deploy/manifests.sh "$made" "$IMAGE" amd64
mkdir "$overlay"
tar -xzf "$made/loden-kustomize.tgz" -C "$overlay"

# render COMMAND…: keeps the objects that it prints
render() {
	"$@" >"$TMPDIR/objects.yml" 2>"$TMPDIR/error" || fail "$*: $(cat "$TMPDIR/error")"
	python3 -c 'import json, sys, yaml
json.dump([o for o in yaml.load_all(sys.stdin, yaml.CSafeLoader) if o], sys.stdout)' <"$TMPDIR/objects.yml" >"$TMPDIR/objects"
}

# kustomize LINE…: of the overlay's kustomization
kustomize() {
	printf '%s\n' "$@" >"$overlay/kustomization.yaml"
	kubectl kustomize "$overlay"
}

# query FILTER: on the list of those objects
query() {
	jq -Src 'def the($kind): .[] | select(.kind == $kind);
		def is_canary: .metadata.name == "loden-canary";
		def pod: the("DaemonSet") | select(is_canary | not).spec.template.spec;
		def canary: the("DaemonSet") | select(is_canary);
		def settings: the("ConfigMap").data | with_entries(if .key | endswith(".json") then .value |= fromjson else . end);
		'"$1" "$TMPDIR/objects"
}

# old_tree COMMIT: unpacks that release's deploy folder and ./dev into $TMPDIR/COMMIT
old_tree() {
	git archive --prefix="$1/" --output="$TMPDIR/old.tar" "$1" deploy dev || skip 'this clone lacks its history'
	tar -xf "$TMPDIR/old.tar" -C "$TMPDIR"
}
