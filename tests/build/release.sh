#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# ./dev release fills one folder.
# timeout: 3600
# seldom: it makes packages
set -eu

fail() {
	echo "FAIL: $*"
	exit 1
}

[ "$(uname -m)" = x86_64 ] || { echo 'skip: a release is made on amd64' && exit 77; }
# build/release-all has the other architectures.
LODEN_ARCHITECTURES=amd64,arm64 LODEN_OUTPUT=$TMPDIR ./dev release >"$TMPDIR/log" 2>&1 || fail "$(cat "$TMPDIR/log")"
v=$("$BUILD/loden" version | sed -n '1s/loden //p')
(
	cd "$TMPDIR/release"
	sha256sum --check --quiet SHA256SUMS
	for file in * loden-oci.tar loden-chart.tgz kubeadm.yml k3s-upgrade.yml make-patch.sh patch.yml rights.yml \
		admission.yml loden-kustomize.tgz kubectl-loden kubectl_complete-loden "kubectl-loden-$v.tar.gz" \
		"kubectl-loden-$v-darwin-arm64.tar.gz" "kubectl-loden-$v-windows-amd64.tar.gz" krew-loden.yaml \
		"loden_${v}_amd64.deb" "loden-$v-1.aarch64.rpm" "loden-$v-linux-arm64.tar.gz" "loden-$v-linux-amd64.spdx.json"; do
		[ "$file" = SHA256SUMS ] || grep -q "  $file\$" SHA256SUMS || fail "$file is missing, or has no checksum"
	done
	grep -q '^cpus=amd64,arm64 ' make-patch.sh || fail 'the image is not for both processors'
	[ "$(grep -c '^    sha256: ' krew-loden.yaml)" = 5 ] || fail "krew's manifest lacks a platform"
	tar -x -f "kubectl-loden-$v-linux-amd64.tar.gz" -C "$TMPDIR" kubectl-loden
	[ "$("$TMPDIR/kubectl-loden" version)" = "kubectl-loden $v" ] || fail 'the plugin has another version'
)
