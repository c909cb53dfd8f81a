# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# What the benchmarks with policies share.

# awake COMMAND…: runs it while no processor sleeps. A virtual processor may need milliseconds to wake, which is
# more than the command measures. The loops run only when nothing else wants to.
awake() {
	for n in $(seq "$(nproc)"); do
		on_bg p "awake-$n" chrt --idle 0 sh -c 'while :; do :; done'
	done
	"$@"
	for n in $(seq "$(nproc)"); do
		stop "awake-$n"
	done
}

# kube-network-policies on the node k. --v=2 is what flannel's chart gives it.
KNP="env KUBERNETES_SERVICE_HOST=$KUBE_HOST KUBERNETES_SERVICE_PORT=6443 $LODEN_PEERS/netpol
	--hostname-override=k --v=2 --nfqueue-id=100 --metrics-bind-address=127.0.0.1:9080 --disable-nri"

# shellcheck disable=SC2120
knp_listens() { # [NODE=k]
	on "${1:-k}" grep -q '^ *100 ' /proc/net/netfilter/nfnetlink_queue
}

# If the kernel lacks the expression "queue" of nf_tables, iptables feeds the queue. Otherwise the program's own rules
# do, and a second rule would make it judge each connection twice.
# shellcheck disable=SC2120
knp_feed() { # [COMMAND=iptables [NODE=k]]
	quiet on "${2:-k}" nft --check 'table inet probe { chain c { queue num 100; }; }' ||
		on "${2:-k}" "${1:-iptables}" -I FORWARD -m conntrack --ctstate NEW -j NFQUEUE --queue-num 100
}

# shellcheck disable=SC2120
knp_start() { # [FLAG…]
	# shellcheck disable=SC2086 # several words
	on_bg k knp $KNP "$@"
	wait_for 8 'kube-network-policies reads its queue' knp_listens
}

knp_enforce_on() { # NODE
	kube_mount "$1"
	# shellcheck disable=SC2086 # several words
	on_bg "$1" "knp-$1" $KNP "--hostname-override=$1"
	wait_for 8 "kube-network-policies reads its queue on $1" knp_listens "$1"
	knp_feed iptables "$1"
}

# three_nodes: p without policies, l for Loden and k for kube-network-policies. Each has a client and a server in the
# namespace bench.
three_nodes() {
	for n in p:1:off l:2:on k:3:off; do
		i=${n%%:*}
		policy_node "$i" "$(echo "$n" | cut -d : -f 2)"
		on "$i" sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1
		kube_agent_start "$i" --ip-masq "--network-policy=${n##*:}"
		wait_for 20 "$i is ready" settled "$i"
		pod bench "${i}1" '"app":"client"'
		pod bench "${i}2" '"app":"server"'
	done
	kube_mount k
}

path() { # NODE [SERVER=2]
	echo "$1 /proc/$(pid_of "serve-${1}1")/ns/net /proc/$(pid_of "serve-$1${2:-2}")/ns/net $(cat "$T/$1${2:-2}.ip")"
}

# connections WHAT NODE…: five runs. One may take less than a second, so a burst of other load can spoil all of it.
connections() {
	what=$1
	shift
	for _ in 1 2 3 4 5; do
		sleep 2
		# shellcheck disable=SC2046 # four words for each
		"$BUILD/tests/bench/bench-connect" "${CONNECT_ROUNDS:-100}" $(for i; do path "$i"; done) |
			sed "s/^/= $what /"
	done
}

memory() { # WHAT NODE NAME
	awk -v head="= $1" -v node="$2" '/^VmHWM/ { print head "-peak", node, $2 } /^VmRSS/ { print head, node, $2 }' \
		"/proc/$(pid_of "$3")/status"
}

cpu() { # WHAT NODE NAME
	cat "/proc/$(pid_of "$3")"/task/*/schedstat | awk -v head="= $1 $2" '{ ns += $1 } END { print head, int(ns / 1e6) }'
}
