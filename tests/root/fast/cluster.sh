# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# The cluster that tests/root/fast/lab.py sends packets through.

# fast_cluster BACKEND [FLAG]: the nodes a and b in both families, with the pods a1, a2, b1 and b2.
# With BR_NETFILTER=0 they run as without that module.
fast_cluster() {
	[ -z "${LODEN_IN_MACHINE:-}" ] || modprobe br_netfilter
	[ -e /proc/sys/net/bridge ] || skip 'the module br_netfilter is not loaded'
	etcd_start
	etcd_conf "$(echo "$DUAL_CONF" | jq -c ".Backend = $1")"
	for fast_ in a:1 b:2; do
		node_add "${fast_%:*}"
		dual_stack "${fast_%:*}" "${fast_#*:}"
		on "${fast_%:*}" sysctl -qw "net.bridge.bridge-nf-call-iptables=${BR_NETFILTER:-1}" \
			"net.bridge.bridge-nf-call-ip6tables=${BR_NETFILTER:-1}"
		agent_start "${fast_%:*}" --ip-masq "${2:---fast-path}" --fast-path-packets=4
	done
	for fast_ in a b; do
		wait_for 15 "$fast_ is ready" on $fast_ loden status
		! on $fast_ loden status | grep -q 'no tcx' || skip 'this kernel has no tcx'
		pod_add $fast_ ${fast_}1
		pod_add $fast_ ${fast_}2
	done
	# The switch between the nodes is only a wire.
	sysctl -qw net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0
	all_ping pods a1 a2 b1 b2
}

# external_cluster BACKEND: the same with --fast-path-external, and the outside hosts o and w
external_cluster() {
	fast_cluster "$1" --fast-path-external
	for fast_ in o:9 w:10; do
		node_add "${fast_%:*}" "${fast_#*:}"
		dual_stack "${fast_%:*}" "${fast_#*:}"
	done
}

# cases MODULE [CASE…]: runs these functions of tests/root/fast/MODULE.py, or all of them
cases() {
	T=$T ETCD_URL=$ETCD_URL python3 -B "$ROOT/tests/root/fast/lab.py" "$@"
}
