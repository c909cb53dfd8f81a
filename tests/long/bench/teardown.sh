#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Measures CNI DEL on two nodes with 110 pods each: node a has the flow cache, and node b only the shortcut.
# For each round and node it prints "KIND NODE MILLISECONDS". The kinds are:
#
#	idle	deleting all pods, ten at a time, if they have sent nothing
#	busy	the same, if all pods have just sent enough packets to get the eBPF programs
#	single	deleting one busy pod
. "$(dirname "$0")/../../root/fast/lib.sh"
ROUNDS=7 PODS=110 AT_ONCE=10

now_us() { echo $(($(date +%s%N) / 1000)); }

# for_all_pods VERB NODE: runs the plugin for each pod
for_all_pods() {
	workers=
	for first in $(seq $AT_ONCE); do
		for n in $(seq "$first" $AT_ONCE $PODS); do
			plugin "$1" "$2" "$2-$n" >/dev/null
		done &
		workers="$workers $!"
	done
	for worker in $workers; do wait "$worker" || fail "$1 failed on node $2"; done
}

# timed KIND NODE COMMAND…: runs the command, and prints its result line
timed() {
	label="$1 $2"
	shift 2
	sleep 0.5 # the kernel finishes earlier deletions, which block all namespaces
	began=$(now_us)
	"$@"
	echo "$label $(jq -n "($(now_us) - $began) / 1000")"
}

fast_cluster '{"Type":"vxlan"}'
# Restarts the agents with the default threshold for busy pods.
for node_and_flag in a:--fast-path b:--shortcut; do
	node=${node_and_flag%:*}
	stop "agent-$node"
	agent_start "$node" --ip-masq "${node_and_flag#*:}"
	wait_for 15 "$node is ready again" on "$node" loden status
	seq $PODS | sed "s/^/netns add $node-/" | on "$node" ip -batch -
done

# The machine's speed varies, so each measurement on node a is followed at once by the same on node b.
for _ in $(seq $ROUNDS); do
	for node in a b; do for_all_pods ADD $node; done
	sleep 3 # longer than a busy pod needs to get the programs
	for node in a b; do timed idle $node for_all_pods DEL $node; done

	for node in a b; do for_all_pods ADD $node; done
	cases busy_pods
	for node in a b; do timed single $node plugin DEL $node $node-1; done

	for node in a b; do plugin ADD $node $node-1 >/dev/null; done
	cases busy_pods
	for node in a b; do timed busy $node for_all_pods DEL $node; done
done
