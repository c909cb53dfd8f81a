#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Another program deletes all rules of the node. The agent restores the host ports of its pods; only
# of those that still run. `loden uninstall` removes them. Old and new versions of `nft` read Loden's
# tables.
here=$(cd "$(dirname "$0")" && pwd)
LODEN_PEERS=${LODEN_PEERS:-$here/../../build/peers}
export LODEN_PEERS
[ -n "${LODEN_SANDBOX:-}" ] || "$here/../peers/nft.sh" >/dev/null || echo 'not run: other versions of nft cannot be had'
. "$here/../netns/pods.sh"
PROBE=$BUILD/tests/netns/tcp_probe

# portmap VERB NODE POD PORT [KEYS]: as the second plugin of the chain
portmap() {
	prev_=null
	[ "$1" = DEL ] || prev_=$(cat "$T/$3.json")
	jq -nc --argjson prev "$prev_" "{cniVersion: \"1.0.0\", name: \"cbr0\", type: \"portmap\", prevResult: \$prev,
		runtimeConfig: {portMappings: [{hostPort: $4, containerPort: 80, protocol: \"tcp\"}]}${5:+, $5}}" |
		on "$2" env CNI_COMMAND="$1" CNI_CONTAINERID="$3" CNI_NETNS="/run/netns/$3" CNI_IFNAME=eth0 \
			CNI_PATH="$BUILD/cni" "$BUILD/cni/portmap" >"$T/out"
}

# answers PORT: whether a pod answers at this port of node a
answers() {
	"$PROBE" ask 192.168.77.1 "$1"
}

etcd_start
etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
node_add a 1
agent_start a --ip-masq
wait_for 20 'a is ready' on a loden status
for pod in a1 a2; do
	pod_add a $pod
	on_bg a "serve-$pod" ip netns exec $pod "$PROBE" serve 80
done
portmap ADD a a1 8081
portmap ADD a a2 8082 'conditionsV4: ["-s", "192.168.77.254"]'
wait_for 5 'the first port' answers 8081
wait_for 5 'the second port' answers 8082

want_exit 'the second port is not for the node itself' 1 on a "$PROBE" ask 192.168.77.1 8082

for other in "$LODEN_PEERS/nft/bullseye" "$LODEN_PEERS/nft/trixie" /; do
	[ -d "$other" ] || continue
	version=$(chroot "$other" nft --version)
	on a chroot "$other" nft list ruleset >"$T/rules"
	want_match "$version lists the host ports" 'elements = .* 8081 comment .*10.244' "$(tr -d '\n' <"$T/rules")"
	case $version in
	'nftables v0.9'*) ;; # it leaves out "meta l4proto", and does not read that
	*) want_exit "$version reads what it has listed" 0 on a chroot "$other" nft --check "$(cat "$T/rules")" ;;
	esac
done

on a nft flush ruleset
wait_for 5 'both are back' sh -c "'$PROBE' ask 192.168.77.1 8081 && '$PROBE' ask 192.168.77.1 8082"
want_exit 'the second one with its conditions' 1 on a "$PROBE" ask 192.168.77.1 8082
want_match 'the log says so' 'hostports.restored' "$(agent_log a)"
on a ip link delete cni0
wait_for 5 'the bridge is back' answers 8081
want_exit 'CHECK of bridge finds the pod in order' 0 plugin CHECK a a1
want_exit 'so does that of portmap' 0 portmap CHECK a a1 8081

portmap DEL a a1 8081
want_exit 'the port of a pod that ended' 1 answers 8081
sleep 0.2 # the agent has seen it
on a nft flush ruleset
wait_for 5 'only the other one is back' answers 8082
want_exit 'this one is not' 1 answers 8081

# The agent may be away meanwhile.
agent_stop a
on a nft flush ruleset
pod_del a a1
pod_del a a2
agent_start a --ip-masq
wait_for 20 'ready again' on a loden status
agent_stop a
on a nft add table ip loden_hostports
want_exit 'uninstall' 0 on a loden uninstall
want_match 'says so' '^removed +host ports of pods: table ip loden_hostports' "$out"
want_eq 'no table is left' '' "$(on a nft list tables | grep loden)"
