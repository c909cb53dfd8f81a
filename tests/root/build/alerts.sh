#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The alerts fire as tests/long/prometheus/alerts.yml says. Each alert that the last release fires for those series
# still fires, with all its labels. TODAY=COMMIT puts a release in the place of this version.
. "$(dirname "$0")/lib.sh"
command -v promtool >/dev/null || skip "no promtool: install Debian's package prometheus"

# alerts_of COMMIT [FILE]: writes $TMPDIR/COMMIT.json
alerts_of() {
	git show "$1:deploy/${2:-prometheus-alerts.yml}" >"$TMPDIR/rules.yml" || skip 'this clone lacks its history'
	tests/support/released/alerts.py "$TMPDIR/rules.yml" >"$TMPDIR/$1.json"
}

exits 0 promtool test rules tests/long/prometheus/alerts.yml

if [ -n "${TODAY:-}" ]; then
	alerts_of "$TODAY"
else
	TODAY=today
	tests/support/released/alerts.py deploy/prometheus-alerts.yml >"$TMPDIR/today.json"
fi
alerts_of 8797412c
exits 0 tests/support/released/compare.py "$TMPDIR/8797412c.json" "$TMPDIR/$TODAY.json"
same 'the series fire each alert' "$(sed -n 's/^  - alert: //p' deploy/prometheus-alerts.yml | sort)" \
	"$(jq -r '.[][].name' "$TMPDIR/$TODAY.json" | sort -u)"

echo '--- the counted rules'
tests/support/released/alerts.py deploy/prometheus-alerts-counted.yml >"$TMPDIR/counted.json"
alerts_of 8797412c prometheus-alerts-counted.yml
exits 0 tests/support/released/compare.py "$TMPDIR/8797412c.json" "$TMPDIR/counted.json"
same 'no alert has the labels of a node' '' "$(jq '.[][] | select(.instance or .namespace)' "$TMPDIR/counted.json")"
same 'an API outage fires one' 1 "$(jq '.["API outage: alerts"] | length' "$TMPDIR/counted.json")"

echo '--- the comparison finds lost labels'
exits 1 tests/support/released/compare.py "$TMPDIR/$TODAY.json" "$TMPDIR/counted.json"
says '[LodenNetworkDown].instance | "a"' '[LodenAgentAway].namespace | "kube-flannel"'
