#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 480
# Three nodes run the last release, and node a is upgraded and goes back. With three commits as arguments, they run
# those releases, and each node does it in turn. etcd is down each time: the next version starts from what the last
# one has saved, ends its pods and starts new ones. No ping between pods is lost. Each version's commands understand the
# other's agent. Status, metrics and log of the new version have all that the release had on the same node.
# shellcheck disable=SC2119
LAST=8797412c UPGRADED=a
OF_A=${1:-$LAST} OF_B=${2:-$LAST} OF_C=${3:-$LAST}
[ $# = 0 ] || UPGRADED='a b c'
if [ -z "${LODEN_SANDBOX:-}" ]; then
	# The sandbox has neither ccache's directory nor time for this.
	"$(dirname "$0")/../../support/peers/build-released.sh" "$OF_A" "$OF_B" "$OF_C" || exit
fi
. "$(dirname "$0")/../../support/netns/pods.sh"

# release NODE: the directory with the programs of its release
release() {
	case $1 in
	a) echo "$ROOT/build/released/$OF_A/build" ;;
	b) echo "$ROOT/build/released/$OF_B/build" ;;
	c) echo "$ROOT/build/released/$OF_C/build" ;;
	esac
}

# Each node has plugins of its own, which its agent installs.
CNI_BIN=/run/cni-bin
echo '{"name":"cbr0","cniVersion":"1.0.0","plugins":[{"type":"flannel","delegate":{"isDefaultGateway":true}}]}' \
	>"$T/cni.json"

# A release complains of variables that it does not know.
fast=${FLANNELD_FAST_PATH:+--fast-path --fast-path-packets=1}
unset FLANNELD_FAST_PATH FLANNELD_FAST_PATH_PACKETS

# start NODE DIRECTORY: the agent of the version whose programs are in DIRECTORY
start() {
	# shellcheck disable=SC2046 # two words, or none
	on_bg "$1" "agent-$1" "$2/loden" agent --etcd-endpoints="$ETCD_URL" --ip-masq --healthz-port=8081 --install-cni \
		--cni-bin-dir=$CNI_BIN --cni-conf-dir=/run/cni-conf --cni-conf-file="$T/cni.json" \
		$([ "$2" != "$BUILD" ] || echo "$fast")
}

# has_plugins NODE DIRECTORY: whether they are those of the version
has_plugins() {
	for plugin_ in flannel bridge host-local loopback; do
		on "$1" cmp "$2/loden-cni" "$CNI_BIN/$plugin_" || return 1
	done
}

# from_disk NODE PEERS: whether it is ready without etcd, and knows so many other nodes
from_disk() {
	[ "$(fact "$1" '"\(.ready) \(.from_disk_of != null) \(.peers)"')" = "true true $2" ]
}

# knows NODE PEERS: whether it has so many other nodes
knows() {
	[ "$(fact "$1" .peers)" = "$2" ]
}

# replace NODE DIRECTORY PEERS: another version takes over while etcd is down
replace() {
	wait_for 30 "$1: it has caught up with etcd" knows "$1" "$3"
	env=$(on "$1" cat /run/flannel/subnet.env) mac=$(on "$1" cat /sys/class/net/flannel.1/address)
	etcd_stop
	agent_stop "$1"
	start "$1" "$2"
	wait_for 10 "$1: it works from the saved state" from_disk "$1" "$3"
	want_match "$1: and knows how the last version ended" SIGTERM "$(fact "$1" .last_exit)"
	etcd_start
	wait_for 30 "$1: it follows etcd" settled "$1"
	want_eq "$1: the same subnet and MTU" "$env" "$(on "$1" cat /run/flannel/subnet.env)"
	want_eq "$1: the same MAC" "$mac" "$(on "$1" cat /sys/class/net/flannel.1/address)"
	wait_for 10 "$1: its plugins are installed" has_plugins "$1" "$2"
}

# renew POD NEW_POD: ends a pod that the last version started, and starts another
renew() {
	node=${1%?}
	pod_del "$node" "$1"
	want_exit "$1: its address is free" 1 on "$node" test -e "/var/lib/cni/networks/cbr0/$(cat "$T/$1.ip")"
	pod_add "$node" "$2"
	all_ping "$node has ended $1 and started $2" a1 b1 "$2"
}

# members NODE: path and type of all that its status in JSON has
# shellcheck disable=SC2016 # variables of jq
members() {
	fact "$1" '[paths as $p | getpath($p) | select(. != null) | "\($p | map(strings) | join(".")) \(type)"] | unique[]'
}

has_repaired() {
	[ "$(fact "$1" '.heals | length')" -gt 0 ]
}

# offers NODE: after a repair, its members, its series with their labels, and the keys of each event in its log
offers() {
	on "$1" ip route del 10.244.250.0/24
	wait_for 10 "$1: has repaired a route" has_repaired "$1" >&2
	wait_for 10 "$1: and is settled" settled "$1" >&2
	members "$1"
	on "$1" curl -fsS http://127.0.0.1:8081/metrics |
		sed -E '/^#/d; s/ [^ ]*$//; s/,commit="[^"]*"//; s/(version|actor)="[^"]*"/\1/g'
	agent_log "$1" | sed 's/"[^"]*"//g' | awk '$3 ~ /^(agent\.(start|ready|last_exit)|etcd\.listed|plan\.repair)$/ {
		for (i = 4; i <= NF; i++) if (sub(/=.*/, "", $i) && $i !~ /^(pid|comm)$/) print $2, $3, $i }'
}

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","SubnetMax":"10.244.200.0","Backend":{"Type":"vxlan"}}'
etcd_peer 10.244.250.0/24 192.168.77.250 02:00:00:00:00:f0
for n in a b c; do
	node_add $n
	start $n "$(release $n)"
done
for n in a b c; do
	wait_for 10 "$n is ready" settled $n
	wait_for 10 "$n has plugins" has_plugins $n "$(release $n)"
	pod_add $n ${n}1
	pod_add $n ${n}2
done
all_ping 'the releases' a1 a2 b1 b2 c1 c2
for way in a1:b1 b1:c1 c1:a1; do
	on_bg "${way%?:*}" "ping-${way%:*}" ip netns exec "${way%:*}" ping -ni 0.01 "$(cat "$T/${way#*:}.ip")"
done

echo '--- the same exit codes'
for arguments in 'status --run-dir=/none' 'plan --run-dir=/none' 'status --none' 'agent --none' 'agent --v=x' \
	'uninstall' 'none' 'version' 'help' 'agent --run-dir=/run/loden'; do
	for n in a b c; do
		code=0
		# shellcheck disable=SC2086 # several words
		on $n "$(release $n)/loden" $arguments >"$T/said" 2>&1 || code=$?
		# shellcheck disable=SC2086 # several words
		want_exit "$n: loden $arguments: $code" $code on $n loden $arguments
	done
done

peers=3
for n in $UPGRADED; do
	echo "--- $n: upgraded"
	: >"$T/agent-$n.log"
	replace "$n" "$BUILD" $peers
	offers "$n" >"$T/offers"
	renew "${n}2" "${n}3"
	# What it saves differs from what it has read.
	etcd_peer 10.244.25$peers.0/24 192.168.77.10$peers 02:00:00:00:00:f$peers
	wait_for 10 "$n: learns of another node" has_route "$n" 10.244.25$peers.0/24
	wait_for 10 "$n: has set it up" settled "$n"
	peers=$((peers + 1))

	want_exit "$n: loden status of the release asks it" 0 on "$n" "$(release "$n")/loden" status
	want_exit "$n: and loden plan" 0 on "$n" "$(release "$n")/loden" plan

	echo "--- $n: and back"
	: >"$T/agent-$n.log"
	replace "$n" "$(release "$n")" $peers
	offers "$n" >"$T/offered"
	want_match "$n: the release has series" '^loden_peers.state="verified"' "$(cat "$T/offered")"
	want_match "$n: and events" '^warn plan.repair first' "$(cat "$T/offered")"
	# These lines depend on whether the first probes have ended. rollout/released waits for the outcome.
	sed -Ei '/^outcomes\.pod_to_pod\.(age_ms|reason) |^loden_outcome_ok.outcome="pod_to_pod"/d' "$T/offered"
	want_eq "$n: the new version has had all that" '' \
		"$(must cat "$T/offered" | grep -vxFf "$T/offers" | must "$ROOT/tests/support/released/differences.py" unlisted agent)"
	renew "${n}3" "${n}4"
done

for n in a1 b1 c1; do
	ping_stop ping-$n
	want_eq "pings of $n that were lost" 0 "$lost"
done

echo '--- the new version removes what the release has made'
agent_stop b
want_exit 'loden uninstall' 0 on b loden uninstall --all --lease
want_no_match 'no directory is left' '^loden$' "$(must on b ls /var/lib /run)"
want_no_match 'nor its interface' 'flannel[.]1' "$(must on b ip -o link)"
want_eq 'nor a rule' '' "$(must on b nft list ruleset)"
want_no_match 'nor its lease' 192.168.77.2 "$(must etcdctl_ get --prefix /coreos.com/network/subnets/ | sed 's/192.168.77.25[0-9]//')"
