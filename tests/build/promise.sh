#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# tests/lint/released.sh notices changes that keep all names, but break the programs of users.
set -eu

# breaks FILE SED-SCRIPT LINE: after that edit, in a copy, the lint misses this line of each release
breaks() {
	rm -rf "$TMPDIR/tree"
	mkdir -p "$TMPDIR/tree/tests" "$TMPDIR/tree/docs"
	cp -R src deploy "$TMPDIR/tree"
	cp -R docs/man "$TMPDIR/tree/docs"
	cp -R tests/released "$TMPDIR/tree/tests"
	sed -i "$2" "$TMPDIR/tree/$1"
	tests/lint/released.sh "$TMPDIR/tree" >"$TMPDIR/said" || :
	for list in tests/released/*.txt; do
		grep -F "$list:" "$TMPDIR/said" | grep -qF "bring back \"$3\"" || {
			echo "after $2 in $1, $list does not miss: $3"
			cat "$TMPDIR/said"
			exit 1
		}
	done
}

breaks src/agent/journal.c 's/ comm=/ process=/' 'event plan.repair key comm'
breaks src/agent/journal.c 's/log_warn("plan.repair"/log_info("plan.repair"/' 'event plan.repair level warn'
breaks src/wire/metrics.c 's/"verified"/"ok"/' 'metric loden_peers state="verified"'
breaks src/model/object.c 's/"neigh"/"neighbour"/' 'metric loden_contested kind="neigh"'
breaks deploy/kube-loden.yml 's/8081/9090/' 'manifest DaemonSet argument --healthz-port=8081'
breaks deploy/kube-loden.yml '/^        k8s-app: /d' 'manifest DaemonSet pod label k8s-app: flannel'
