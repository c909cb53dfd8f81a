#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Release 0.1.0 had a port with the name healthz. Both ways of the manual bring it back.
# seldom: Helm takes minutes to build
[ -n "${LODEN_SANDBOX:-}" ] || "$(dirname "$0")/../../support/peers/build.sh" helm || exit 77
. "$(dirname "$0")/../kube/kube.sh"

# ports FLAG…: those of the DaemonSet on standard input, after kubectl patch with these flags
ports() {
	KUBECONFIG=/dev/null "$KUBE_BIN/kubectl" patch --local -f - "$@" \
		-o 'jsonpath={.spec.template.spec.containers[*].ports[*].name} {..containerPort}'
}
chart() { "$LODEN_PEERS/helm" template flannel "$ROOT/deploy/helm" -s templates/daemonset.yaml "$@"; }
page=$ROOT/docs/reference/old-versions.md

want_eq 'the patch' 'healthz 8081' \
	"$(sed '/^#/d' "$ROOT/deploy/helm/manifest/daemonset.yml" |
		ports -p "$(sed -n "s/^ *'\({.*healthz.*}\)'$/\1/p" "$page")")"
want_eq 'the value of the chart' 'healthz 8081' "$(chart --set "$(grep -o 'loden\.declarePort=true' "$page")" | ports -p '{}')"
