# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shell helpers of the tests with pods, in IPv4, IPv6 or both. They include the helpers of
# tests/support/netns/lib.sh.
. "$(dirname "$0")/../../support/netns/lib.sh"

# shellcheck disable=SC2034 # for the tests
DUAL_CONF='{"Network":"10.244.0.0/16","EnableIPv6":true,"IPv6Network":"fd00:10:244::/56","Backend":{"Type":"vxlan"}}'

# plugin VERB NODE POD: calls the CNI plugin `flannel`, which calls bridge and host-local. With CNI_DELEGATE=ptp
# it has the configuration of flannel's documentation for that delegate, and with IPv6 a default route for it.
# CNI_KEYS has further keys, as JSON.
plugin() {
	prev_=
	[ "$1" != CHECK ] || prev_=",\"prevResult\":$(cat "$T/$3.json")"
	keys_='"cniVersion":"1.0.0","delegate":{"hairpinMode":true,"isDefaultGateway":true}'
	if [ "${CNI_DELEGATE:-}" = ptp ]; then
		routes_='{"dst":"0.0.0.0/0"}'
		! on "$2" grep -q IPV6 /run/flannel/subnet.env || routes_=$routes_',{"dst":"::/0"}'
		keys_='"cniVersion":"0.3.1","ipam":{"routes":['$routes_']},"delegate":{"type":"ptp"}'
	fi
	[ -z "${CNI_BIN:-}" ] || keys_=$keys_',"builtinPlugins":false' # these files run also without br_netfilter
	printf '{"name":"cbr0","type":"flannel",%s}' "$keys_${CNI_KEYS:+,$CNI_KEYS}$prev_" |
		on "$2" env CNI_COMMAND="$1" CNI_CONTAINERID="$3" CNI_NETNS="/run/netns/$3" CNI_IFNAME=eth0 \
			CNI_PATH="${CNI_BIN:-$BUILD/cni}" "${CNI_BIN:-$BUILD/cni}/flannel"
}

# pod_add NODE POD: adds a pod, in a network namespace of its own. Name it after its node and a
# digit: a1. Its address is in $T/POD.ip, its IPv6 address in $T/POD.ip6.
pod_add() {
	on "$1" ip netns add "$2"
	on "$1" ip -n "$2" link set lo up
	plugin ADD "$1" "$2" >"$T/$2.json"
	jq -r '[.ips[].address | split("/")[0] | select(contains(":") | not)][0] // empty' "$T/$2.json" >"$T/$2.ip"
	jq -r '.ips[].address | split("/")[0] | select(contains(":"))' "$T/$2.json" >"$T/$2.ip6"
}

# reference_plugins: prints a directory for CNI_BIN, with our `flannel` and Debian's build of the reference plugins
reference_plugins() {
	mkdir -p "$T/reference"
	ln -sf "$BUILD/cni/flannel" /usr/lib/cni/bridge /usr/lib/cni/ptp /usr/lib/cni/host-local "$T/reference"
	echo "$T/reference"
}

# veth_of POD: the node's end of its interface
veth_of() {
	jq -r '[.interfaces[] | select(.sandbox | not)][-1].name' "$T/$1.json"
}

pod_del() {
	plugin DEL "$1" "$2"
	on "$1" ip netns del "$2"
}

# in_pod POD COMMAND…: runs the command in the pod's network
in_pod() {
	pod_=$1
	shift
	on "${pod_%?}" ip netns exec "$pod_" "$@"
}

# pings4, pings6 POD POD: whether the first pod reaches the second; pings: in each family that both
# have
pings4() {
	in_pod "$1" ping -qnc 1 -W 1 "$(cat "$T/$2.ip")"
}

pings6() {
	in_pod "$1" ping -qnc 1 -W 1 "$(cat "$T/$2.ip6")"
}

pings() {
	if [ -s "$T/$1.ip" ] && [ -s "$T/$2.ip" ]; then
		pings4 "$1" "$2" || return 1
		[ -s "$T/$1.ip6" ] && [ -s "$T/$2.ip6" ] || return 0
	fi
	pings6 "$1" "$2"
}

# all_ping WHAT POD…: all pods reach each other. Each pair is tried $PING_TRIES times, because the first IPv6
# address of a bridge takes a while.
all_ping() {
	all_what_=$1
	shift
	for from_; do
		for to_; do
			tries_=${PING_TRIES:-20}
			until [ "$from_" = "$to_" ] || quiet pings "$from_" "$to_"; do
				tries_=$((tries_ - 1))
				[ $tries_ -gt 0 ] || unreached_ "$all_what_" "$from_" "$to_"
				sleep 0.2
			done
		done
	done
	pass "$all_what_: each of $# pods reaches each other"
}

# unreached_ WHAT POD POD: fails, and shows what the kernels on the way know
unreached_() {
	pings "$2" "$3" || :
	for node_ in "${2%?}" "${3%?}"; do
		echo "--- routes and neighbours of $node_"
		on "$node_" sh -c 'ip route; ip -6 route; ip neigh; bridge fdb | grep dst; nstat -as' || :
	done
	echo '--- neighbours of the sandbox'
	ip neigh
	fail "$1: $2 does not reach $3 ($(cat "$T/$3.ip" "$T/$3.ip6" | paste -sd ' '))"
}

# dual_stack NODE LAST_BYTE: adds fd77::LAST_BYTE to its eth0. The sandbox has fd77::fe.
dual_stack() {
	ip addr replace fd77::fe/64 dev sw nodad
	on "$1" ip addr add "fd77::$2/64" dev eth0 nodad
	on "$1" ip route add default via fd77::fe
}

# six_only NODE LAST_BYTE: its eth0 has fd77::LAST_BYTE and no IPv4 address
six_only() {
	dual_stack "$@"
	on "$1" ip -4 addr flush dev eth0
}

# pairs_start [6]: starts pings every 10 ms between a1, b1 and c1, in both directions; 6: also by
# IPv6, in one direction for each pair
pairs_start() {
	for pair_ in a:b b:a a:c c:a b:c c:b; do
		pair_start_ "$pair_" ''
		case ${1:-}$pair_ in 6a:b | 6b:c | 6c:a) pair_start_ "$pair_" 6 ;; esac
	done
}

pair_start_() {
	name_=ping-$1$2
	rm -f "$T/$name_.log"
	on_bg "${1%:*}" "$name_" ip netns exec "${1%:*}1" ping -ni 0.01 "$(cat "$T/${1#*:}1.ip$2")"
}

# pairs_stop: ends them. $worst is the largest number of answers that were lost in a row, $whose the
# name of that ping.
# shellcheck disable=SC2034 # for the tests
pairs_stop() {
	worst=0 whose=
	for log_ in "$T"/ping-*.log; do
		name_=${log_##*/}
		name_=${name_%.log}
		ping_stop "$name_"
		gap_=$(awk 'match($0, /icmp_seq=[0-9]+/) && / bytes from / {
				seq = substr($0, RSTART + 9, RLENGTH - 9) + 65536 * round
				if (seq < last - 30000) { round++; seq += 65536 }
				if (seq > last) last = seq
				seen[seq] = 1
			}
			END {
				for (i = 1; i < last; i++) {
					gap = i in seen ? 0 : gap + 1
					if (gap > worst) worst = gap
				}
				print worst + 0
			}' "$log_")
		[ "$gap_" -le "$worst" ] || worst=$gap_ whose=$name_
	done
}
