#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Makes the pictures of the cluster report and the agent's page, from real agents and a real browser. Run it as root
# after ./dev build. It needs the Debian packages chromium and pngquant.
OUT=${OUT:-$(cd "$(dirname "$0")" && pwd)}
export OUT
. "$(dirname "$0")/../../tests/netns/lib.sh"

# picture NAME SCHEME: the page of node a, 900 pixels wide; SCHEME: 1 light, 0 dark
picture() {
	on a chromium --headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking \
		--disable-component-update --disable-sync --user-data-dir="$T/browser" --hide-scrollbars \
		--blink-settings="preferredColorScheme=$2" --window-size=900,"$3" --screenshot="$T/$1.png" \
		http://127.0.0.1:8081/ >"$T/browser.log" 2>&1
	pngquant --force --output "$OUT/$1.png" 32 "$T/$1.png"
	pass "$OUT/$1.png, $(wc -c <"$OUT/$1.png") bytes"
}

# The nodes and their probes are real. The flow history is an invented example, and so is the policy mode.
report_picture() {
	for node in a b c; do
		echo "@status node-$node" && on $node loden status --json | jq '.network_policy.mode = "on"'
		echo "@nodes node-$node" && on $node loden nodes --all --json
	done >"$T/report.in"
	{ printf '@flows\n@node node-a\n' && "$ROOT/tests/netns/history.py" 5 && echo @end; } >>"$T/report.in"
	on a loden report-page <"$T/report.in" >"$T/report.html"
	HOME=$T "$ROOT/tests/netns/browser.py" "$T/report.html" scheme=light "shot=$T/report.png,942"
	pngquant --force --output "$OUT/report.png" 32 "$T/report.png"
	pass "$OUT/report.png, $(wc -c <"$OUT/report.png") bytes"
}

all_answer() {
	[ "$(on a loden nodes | grep -c ' yes ')" = 4 ]
}

silent() {
	on a loden nodes | grep -q ' NO '
}

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
for node in a b c d e; do
	node_add "$node"
	on "$node" hostname "node-$node"
	agent_start "$node" --healthz-port=8081
	wait_for 10 "$node is ready" on "$node" loden status
done
wait_for 60 'all answer' all_answer
report_picture
# `ip` stays for a second, so that its name can be read.
route=$(on a ip route | awk '/dev flannel.1/ { print $1; exit }')
{ echo "route del $route" && sleep 1; } | on a ip -batch -
wait_for 10 'repaired' on a loden status
picture page-works 1 1000

on b nft 'add table ip cut; add chain ip cut in { type filter hook prerouting priority -350; }
	add rule ip cut in udp dport 8472 drop'
wait_for 60 'b is silent' silent
picture page-node-silent 0 1000
