#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Two nodes with the real flanneld reach each other through WireGuard. It deletes its link when it is told to stop.
# shellcheck disable=SC2119
. "$(dirname "$0")/../guest/lib.sh"

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"wireguard"}}'
for n in a b; do
	node_add $n
	flanneld_start $n --iptables-forward-rules=false
done
for n in a b; do
	wait_for 20 "flanneld runs on $n" flanneld_runs $n
	pod_add $n ${n}1
done
all_ping 'through WireGuard' a1 b1
want_match 'there was a handshake' '	[1-9][0-9]+$' "$(on a wg show flannel-wg latest-handshakes)"
flanneld_stop a
want_exit 'the link is gone' 1 on a ip link show flannel-wg
