#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The kernel lacks a module, as on minimal installations. The first line of the status names the
# module and how to get it, and blames no other program. Everything else is set up, and the agent
# continues when the module is there.
. "$(dirname "$0")/../../support/netns/lib.sh"

DENY=$BUILD/tests/netns/deny
[ -x "$DENY" ] || skip "no $DENY: run ./dev build"
[ "$(uname -m)" = x86_64 ] || skip "deny.c knows the registers of x86-64 only"

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
etcd_peer 10.244.9.0/24 192.168.77.9 02:00:00:00:00:09
node_add a
# failures: the number of failed operations since the last start. The optional chain has a backoff of its own.
failures() {
	agent_log a | awk '/ agent.start / { n = 0 } / op.failed / && !/label_ipsec/ { n++ } END { print n + 0 }'
}
# attempts: how often the most frequent operation has failed since the last start
attempts() {
	agent_log a | awk -F '"' '/ agent.start / { most = 0; split("", n) }
		/ op.failed / && ++n[$2] > most { most = n[$2] } END { print most + 0 }'
}

for module in vxlan bridge nft_masq nft_chain_nat; do
	echo "--- no $module"
	on_bg a agent-a "$DENY" "$module" -- loden agent --etcd-endpoints="$ETCD_URL" --ip-masq
	wait_for 15 'the first line names it' headline_has a "^NOT READY.*this kernel has no module $module; .*[Rr]un: "
	[ "$module" = vxlan ] || wait_for 5 'the route is there' overlay_routes_are a 1
	sleep 3
	want_no_match 'nobody is accused' 'contested|repeatedly' "$(must_print on a loden status)"
	[ "$(failures)" -le 12 ] || fail 'tried again and again without a pause'
	[ "$(attempts)" -le 8 ] || fail 'one operation is tried again and again without a pause'
	agent_stop a
	agent_start a --ip-masq
	wait_for 15 'with the module: ready' settled a
	agent_stop a
	want_exit 'uninstall' 0 on a loden uninstall
done

echo '--- the CNI plugin, without nft_masq'
on a ip netns add pod
conf='{"cniVersion":"1.0.0","name":"n","type":"bridge","bridge":"cni7","ipMasq":true,"ipam":{"type":"host-local","subnet":"10.9.0.0/24"}}'
said=$(echo "$conf" | on a env CNI_COMMAND=ADD CNI_CONTAINERID=x CNI_IFNAME=eth0 CNI_NETNS=/run/netns/pod \
	CNI_PATH="$BUILD/cni" "$DENY" nft_masq -- "$BUILD/cni/bridge") || :
want_match 'its error names the module' 'this kernel has no module nft_masq; .*[Rr]un: ' "$said"
