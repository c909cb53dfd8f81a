# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2154 # variables of ../run
# The rows with many Nodes in a real API server.

# Both agents run in one cluster and get the same heartbeats.
bench_kube() {
	local n nodes kind
	reduced_by NODES IDLE
	read -ra nodes <<<"${LODEN_BENCH_NODES:-1 100 1000 5000}"
	measure kube.sh "${nodes[*]}" "$idle" 50 "$idle"
	of() { json -s "map(select(.who == \"$1\" and .nodes == $2 and .what == \"$3\")) | $4"; }
	both() { row "$1" "$(of loden "${@:2}")" "$(of flanneld "${@:2}")"; } # ID NODES WHAT FILTER

	for n in "${nodes[@]}"; do
		case $n in 1 | 100 | 1000 | 5000) both "peak-rss/$n" "$n" memory '.[0].peak_kb' ;; esac
	done
	both rss-at-rest "$n" memory '.[1].rss_kb'
	both start/cpu "$n" 'start, nothing known' '.[0].cpu_us / 1000'
	both start/elapsed "$n" 'start, nothing known' '.[0].wall_ms'
	both restart/cpu $((n + 20)) 'start again' '.[0].cpu_us / 1000'
	both restart/elapsed $((n + 20)) 'start again' '.[0].wall_ms'
	both heartbeats/cpu "$n" heartbeats '.[0].cpu_us / 1000'
	both heartbeats/bytes "$n" heartbeats '.[0].bytes / 1000'
	for kind in requests patches writes; do both "heartbeats/$kind" "$n" heartbeats ".[0].$kind"; done
	both quiet/requests "$n" quiet '.[0].requests'
	both new-flannel-node/median "$n" 'a new Node with flannel, to its route' '.[0].p50_us / 1000'
	both new-loden-node/median $((n + 10)) 'a new Node with Loden, to its route' '.[0].p50_us / 1000'
	both new-loden-node/worst $((n + 10)) 'a new Node with Loden, to its route' '.[0].most_us / 1000'
}

bench_idle() {
	local size
	reduced_by PEERS IDLE
	measure idle-pods.sh $((2 * idle)) "$peers"
	of() { json "select(.who == \"$1\" and .size == \"$size\") | $2"; }
	both() { row "$size/$1" "$(of loden "$2")" "$(of flannel "$2")"; } # ID FILTER

	for size in small large; do
		both pod .pod
		both node '.pod + .system'
		both memory .kb
	done
}

# `kubectl get` shows less: only the tables of Nodes and agents.
bench_kubectl() {
	local kind
	reduced_by PEERS
	measure kubectl.sh "$peers"
	for kind in healthy broken; do row $kind "$(marked ms $kind)" "$(marked ms get)"; done
}

bench_plugin_merge() {
	local name
	measure plugin-merge.sh
	for name in flows policy-try; do
		row "$name/memory" "$(marked kB $name 5000)"
		row "$name/doubled" "$(marked ms $name 5000)" "$(marked ms $name 2500)"
	done
}
