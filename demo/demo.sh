#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Shows three nodes with six pods, breaks their network, and shows how Loden repairs it or finds the cause.
# Usage: demo.sh [--keep]   (./dev demo also builds the programs)
#
# Everything is in a sandbox (tests/support/netns/lib.sh) with its own network, mounts and processes. The
# kernel removes the sandbox when the script ends, for whatever reason. With --keep it stays.
# Without root, the sandbox is in a user namespace.
# shellcheck disable=SC2119 # etcd_start can take flags, but needs none here
set -eu
PATH=$PATH:/usr/sbin:/sbin # for nft

if [ "$(id -u)" != 0 ]; then
	"$(dirname "$0")/allowed.sh"
	DEMO_ROOTLESS=1 exec unshare --user --map-root-user -- sh "$0" "$@"
fi

if [ -z "${LODEN_SANDBOX:-}" ] && [ "${1:-}" = --keep ]; then
	# The sandbox outlives this script. It writes to descriptor 3 when the demo is over.
	fifo=$(mktemp -u)
	mkfifo "$fifo"
	DEMO_KEEP=1 setsid sh "$0" 3>"$fifo" </dev/null &
	trap 'kill $! 2>/dev/null; rm -f "$fifo"' EXIT INT TERM
	read -r end <"$fifo" || end='failed'
	rm -f "$fifo"
	[ "$end" = kept ] || exit 1
	trap - EXIT INT TERM
	init=$(pgrep -P $!)
	build=${BUILD:-$(cd "$(dirname "$0")/.." && pwd)/build}
	enter="nsenter -t $init -a" as_whom=' as root'
	[ -z "${DEMO_ROOTLESS:-}" ] || enter="nsenter -t $init -U --preserve-credentials -m -n -u -p" as_whom=''
	cat <<-END

		The nodes a, b and c still run. To run commands on them, first type this$as_whom:

		  on() { $enter sh -c \\
		    'nsenter -t \$(cat /mnt/t/\$0.node) -n -m -r -w -- "\$@"' "\$@"; }

		Then, for example:

		  on a $build/loden status
		  on a ip route
		  on b ip netns exec b1 ping ADDRESS      pod b1 on node b pings another pod

		A shell in the sandbox, with the logs in /mnt/t:   $enter
		Stop everything; nothing is left on your machine:  kill -9 $init
	END
	exit 0
fi

ROOT=$(cd "$(dirname "$0")/.." && pwd)
export LODEN_DEMO=yes
# shellcheck source=tests/support/netns/lib.sh
. "$ROOT/tests/support/netns/lib.sh"

# The functions of tests/support/netns/lib.sh report each success. The demo does not need that.
pass() { :; }

bold='' green='' red='' plain=''
if [ -t 1 ]; then
	bold=$(printf '\033[1m') green=$(printf '\033[32m')
	red=$(printf '\033[31m') plain=$(printf '\033[0m')
fi

title() { printf '\n%s%s%s\n' "$bold" "$*" "$plain"; }

# pod_add NODE POD: makes a pod as a container runtime does
pod_add() {
	on "$1" ip netns add "$2"
	echo '{"cniVersion": "1.0.0", "name": "cbr0", "type": "flannel",
	       "delegate": {"hairpinMode": true, "isDefaultGateway": true}}' |
		on "$1" env CNI_COMMAND=ADD CNI_CONTAINERID="$2" CNI_NETNS="/run/netns/$2" \
			CNI_IFNAME=eth0 CNI_PATH="$BUILD/cni" "$BUILD/cni/flannel" >"$T/$2.json"
	jq -r '.ips[0].address | split("/")[0]' "$T/$2.json" >"$T/$2.ip"
}

# node_of POD: pod a1 is on node a
node_of() { echo "${1%?}"; }

# in_pod POD COMMAND…
in_pod() {
	pod_=$1
	shift
	on "$(node_of "$pod_")" ip netns exec "$pod_" "$@"
}

# round_trip POD POD: milliseconds; nothing if there is no answer
round_trip() {
	in_pod "$1" ping -qnc 2 -i 0.01 -W 1 "$(cat "$T/$2.ip")" | awk -F/ '/^rtt/ { print $5 }'
}

# mesh: every pod pings every other pod
mesh() {
	printf '%-18s' ''
	for to in $pods; do printf '%9s' "$to"; done
	echo
	for from in $pods; do
		printf '%-18s' "  $from $(cat "$T/$from.ip")"
		for to in $pods; do
			if [ "$from" = "$to" ]; then
				printf '%9s' .
			elif rtt=$(round_trip "$from" "$to") && [ -n "$rtt" ]; then
				printf '%9s' "$rtt"
			else
				printf '%s%9s%s' "$red" none "$plain"
			fi
		done
		echo
	done
	echo '  (milliseconds for a ping from the pod on the left to the pod above)'
}

# knows_path_mtu: whether the agent of node a has measured the path to both other nodes
knows_path_mtu() {
	on a loden nodes --json | jq -e '[.nodes[] | select(.mtu > 0)] | length == 2'
}

# outage LOG: milliseconds of the longest time without an answer in which pings were lost
outage() {
	awk '/bytes from/ {
			at = substr($1, 2) + 0
			match($0, /icmp_seq=[0-9]+/)
			seq = substr($0, RSTART + 9, RLENGTH - 9) + 0
			if (n++ && seq > last_seq + 1 && at - last > gap) gap = at - last
			last = at; last_seq = seq
		}
		END { printf "%.0f", gap * 1000 }' "$1"
}

# hurt WHAT COMMAND…: pod a1 pings pod c1 500 times a second while the command runs on node a
hurt() {
	what=$1
	shift
	printf '\n  %s%s%s\n    # %s\n' "$bold" "$what" "$plain" "$*"
	: >"$T/ping.log"
	on_bg a ping ip netns exec a1 ping -Dni 0.002 "$(cat "$T/c1.ip")"
	sleep 0.4
	# Not in a subshell: that could not wait for the processes which the command stops.
	eval "$*" >"$T/hurt.out" 2>&1 || true
	sleep "${pause:-0.8}"
	asked=$(answers)
	wait_for 20 'pods can reach each other again' answers_again
	# The next agent can only start without etcd if this one had the time to save its state.
	[ ! -e "$T/etcd.pid" ] || wait_for 20 'the agent is ready again' on a loden status
	stop ping INT
	ms=$(outage "$T/ping.log")
	if [ "$ms" = 0 ]; then printf '    %sno ping was lost%s' "$green" "$plain"
	else printf '    pings were lost for %s%s ms%s' "$green" "$ms" "$plain"; fi
	repaired >"$T/repaired.out"
	if [ -s "$T/repaired.out" ]; then cat "$T/repaired.out"; else echo; fi
}

answers() { grep -c 'bytes from' "$T/ping.log" || true; }

answers_again() { [ "$(answers)" -gt "$asked" ]; }

# repaired: what the agent of node a has repaired since the last call, and who had changed it
repaired() {
	# Exit code 1 means "not ready", as while etcd is down. The status is complete then, too.
	on a loden status --json >"$T/status.json" || [ $? = 1 ] || return 0
	jq -r --argjson before "$repairs" 'select(.repairs > $before) | .recent_repairs[0] |
		"\n    repaired: \(.what)",
		(select(.ops > 1) | "              and \(.ops - 1) more"),
		(select(.comm != "") | "    changed by: \(.comm) (pid \(.pid))")' "$T/status.json"
	repairs=$(jq .repairs "$T/status.json")
}

title 'Loden: three nodes (a, b, c) with an agent and two pods each, and one etcd'
etcd_start
etcd_conf '{"Network": "10.244.0.0/16", "Backend": {"Type": "vxlan"}}'
pods=''
for n in a b c; do
	node_add "$n"
	agent_start "$n" --ip-masq
done
for n in a b c; do
	wait_for 10 "node $n is ready" on "$n" loden status
	for i in 1 2; do
		pod_add "$n" "$n$i"
		pods="$pods $n$i"
	done
done
mesh

# The first measurement of the path MTU updates the routes. A route that is restored at that moment
# does not count as a repair, so the demo breaks nothing before.
printf '\n  The agents now probe each other and measure the path MTU, which takes about 9 s.\n'
wait_for 60 'node a has measured the path MTU' knows_path_mtu
wait_for 10 'node a is ready' on a loden status

title '$ loden status     (on node a)'
on a loden status | sed 's/^/  /'

title 'Now break it (on node a, while pod a1 pings pod c1 500 times a second)'
repairs=0
repaired >"$T/repaired.out"
c_net=$(on c cat /run/flannel/subnet.env | sed -n 's/^FLANNEL_SUBNET=\(.*\)\.1\(\/.*\)/\1.0\2/p')
hurt 'delete the route to node c' on a ip route del "$c_net"
hurt 'take the VXLAN link down and up: the kernel deletes all its routes and tells nobody' \
	'on a ip link set flannel.1 down; on a ip link set flannel.1 up'
hurt 'delete all firewall rules' on a nft flush ruleset
hurt 'kill etcd' 'etcd_stop KILL'
hurt 'kill the agent, start another one' 'agent_kill a; agent_start a --ip-masq'
etcd_start
# While etcd does not answer, the agent tries again at growing intervals.
wait_for 40 'node a is ready again' on a loden status

title 'A firewall rule on node a drops the VXLAN packets. The rule is not from Loden, so Loden leaves it alone'
rule='add table ip hardening
add chain ip hardening input { type filter hook input priority 0; }
add rule ip hardening input udp dport 8472 drop'
echo "$rule" | sed 's/^/    nft> /'
echo "$rule" | on a nft -f -
from=$(cat "$T/a1.ip") to=$(cat "$T/c1.ip")
title "\$ loden why $from $to     (on node a)"
want_exit 'loden why finds that the connection is broken' 1 on a loden why "$from" "$to"
echo "$out" | sed 's/^/  /'
printf '\n    nft> delete table ip hardening\n'
on a nft delete table ip hardening
wait_for 20 'the pods can reach each other again' in_pod a1 ping -qnc 1 -W 1 "$to"
printf '    %spod a1 reaches pod c1 again%s\n' "$green" "$plain"

title 'Change the backend by one line, under the same pings'
has_changed() {
	for n in a b c; do
		[ "$(on "$n" loden status --json | jq -r '"\(.backend.type) \(.change)"')" = 'host-gw null' ] || return 1
	done
}
to_host_gw() {
	etcd_conf '{"Network": "10.244.0.0/16", "Backend": {"Type": "host-gw"}}'
	sleep 2
	on a loden status | grep '^change' >"$T/change.out"
	wait_for 30 'all nodes have changed' has_changed
}
hurt 'from vxlan to host-gw; no agent restarts' to_host_gw
sed 's/^/    meanwhile: /' "$T/change.out"
echo "    now: $(on a ip route show "$c_net")"

title 'Afterwards'
mesh

if [ -n "${DEMO_KEEP:-}" ]; then
	trap - EXIT
	echo kept >&3
	exec 3>&-
	exec sleep infinity >/dev/null 2>&1
fi
