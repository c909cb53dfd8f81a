#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 1200
# Overlays on each kustomize folder of the last release, and each of its chart values, render all that they rendered
# then. TODAY=COMMIT puts that commit in the place of this version.
. "$(dirname "$0")/render.sh"

# prepare NAME: adds the files of `./dev image` to the tree $TMPDIR/NAME
prepare() {
	"$TMPDIR/$1/deploy/manifests.sh" "$TMPDIR/$1/made" "$IMAGE" amd64
	[ ! -e "$TMPDIR/$1/made/loden-kustomize.tgz" ] || tar -xzf "$TMPDIR/$1/made/loden-kustomize.tgz" -C "$TMPDIR/$1/made"
}

# renderings RELEASE VERSION
renderings() {
	tests/support/released/renderings.py "$TMPDIR/$1" "$TMPDIR/$2" "$peers/flannel-deploy/kube-flannel.yml" >"$TMPDIR/$2.json"
}

if [ -n "${TODAY:-}" ]; then
	old_tree "$TODAY"
	mv "$TMPDIR/$TODAY" "$TMPDIR/today"
else
	mkdir "$TMPDIR/today"
	cp -R deploy dev "$TMPDIR/today"
fi
prepare today

release=8797412c
old_tree $release
prepare $release
renderings $release $release
renderings $release today
echo "$(jq length "$TMPDIR/$release.json") cases"
tests/support/released/compare.py "$TMPDIR/$release.json" "$TMPDIR/today.json" ||
	fail 'these differences are not in tests/support/released/differences.txt'
