#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Measures packets between pods of two nodes. Three nodes have flanneld and the reference's CNI
# plugins, three have Loden, with the same flags, on one switch and one kernel. Each node has one
# pod, and each pair of a network's nodes is a path. Paths of one network should be equal, so their
# difference shows the noise. Prints a line of JSON for each path and kind of traffic
# (tests/bench/traffic.c), between other output.
#
#	sh tests/bench/traffic.sh [ROUNDS=3000 [FLAG…]]	FLAGs are for Loden
. "$(dirname "$0")/../netns/flannel.sh"
rounds=${1:-3000}
[ $# -eq 0 ] || shift

# No package has the plugin `flannel`. It only calls the other plugins, so both sides use Loden's.
mkdir "$T/cni"
for name in bridge host-local loopback; do cp "$LODEN_PEERS/cni/$name" "$T/cni/$name"; done
cp "$BUILD/loden-cni" "$T/cni/flannel"

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
etcdctl_ put /loden/config '{"Network":"10.245.0.0/16","Backend":{"Type":"vxlan"}}' >/dev/null
for n in f g h l m n; do
	node_add $n
	case $n in
	[fgh]) flanneld_start $n --ip-masq ;;
	*) agent_start $n --etcd-prefix=/loden --ip-masq "$@" ;;
	esac
done
for n in f g h; do wait_for 20 "$n: flanneld runs" flanneld_runs $n; done
for n in l m n; do wait_for 20 "$n: Loden is ready" on $n loden status; done
for n in f g h; do CNI_BIN=$T/cni pod_add $n ${n}1; done
for n in l m n; do pod_add $n ${n}1; done
all_ping flanneld f1 g1 h1
all_ping Loden l1 m1 n1

set --
for pair in flanneld:f1:g1 loden:l1:m1 flanneld:g1:h1 loden:m1:n1 flanneld:h1:f1 loden:n1:l1; do
	who=${pair%%:*} to=${pair##*:} from=${pair#*:}
	from=${from%:*}
	set -- "$@" "$who" "/proc/$(cat "$T/${from%?}.node")/root/run/netns/$from" \
		"/proc/$(cat "$T/${to%?}.node")/root/run/netns/$to" "$(cat "$T/$to.ip")"
done
"$BUILD/tests/bench/bench-traffic" "$rounds" "$@"
