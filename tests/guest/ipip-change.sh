#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A network goes from vxlan to ipip and back, an agent after the other, and loses no ping. Each node has both links
# meanwhile.
. "$(dirname "$0")/../guest/lib.sh"
. "$(dirname "$0")/../guest/wg.sh"

conf() { etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"'"$1"'"}}'; }
leads() { on "$1" ip route show "$(subnet_of "$2")" | grep "dev $3 "; }

restart() {
	agent_stop "$1"
	agent_start "$1" --ip-masq
	wait_for 20 "$1 has restarted" settled "$1"
}

# change BACKEND OLD_LINK NEW_LINK
change() {
	conf "$1"
	restart a
	want_exit 'a has the new link' 0 on a ip link show "$3"
	want_exit 'and sends to b by the old one' 0 leads a b "$2"
	want_exit 'as b does to a' 0 leads b a "$2"
	restart b
	wait_for 10 'a moves' leads a b "$3"
	wait_for 10 'b moves' leads b a "$3"
	for n in a b; do wait_for 20 "$n: the old link is gone" on $n test ! -e "/sys/class/net/$2"; done
}

etcd_start
conf vxlan
for n in a b; do
	node_add $n
	forwards $n
	agent_start $n --ip-masq
	wait_for 20 "$n is ready" settled $n
	pod_add $n ${n}1
done
all_ping 'with vxlan' a1 b1
ping_start a1 b1
change ipip flannel.1 flannel.ipip
change vxlan flannel.ipip flannel.1
ping_ended 'there and back' a1
