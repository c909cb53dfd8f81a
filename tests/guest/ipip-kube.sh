#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The backend ipip beside the real flanneld, with Kubernetes: both publish the same, and pods reach each other. Then
# the file names wireguard and a PSK, and no command shows that PSK, before the agent has restarted or after.
. "$(dirname "$0")/../guest/kube.sh"
. "$(dirname "$0")/wg.sh"

published() {
	kube request GET "/api/v1/nodes/$1" | jq -c '.metadata.annotations | with_entries(select(.key | test("backend")))'
}

hides_secrets() {
	out=$(on a loden bundle)
	want_match "$1: the bundle is whole" '==== loden history' "$out"
	want_no_match "$1: it has no secret" "$2" "$out$(agent_log a)"
}

export POD_MTU=1480
kube_up
kube_conf '{"Network":"10.244.0.0/16","EnableNFTables":true,"Backend":{"Type":"ipip"}}'
i=0
for n in a b; do
	node_add $n
	kube_node_add $n "10.244.$((i += 1)).0/24"
done
forwards b
kube_agent_start a --ip-masq
kube_flanneld_start b --ip-masq
wait_for 20 'flanneld runs' flanneld_runs b
pod_add b b1
ready a
all_ways 'beside flanneld' a b
want_eq 'the annotations are the same' "$(published b)" "$(published a)"

kube_conf "$(wg_conf 4 "\"PSK\":\"$PSK\"")"
waits() { on a loden status | grep 'Backend.Type wireguard now'; }
wait_for 20 'the agent has read the file' waits
hides_secrets 'with ipip' "$PSK"
agent_stop a
kube_agent_start a --ip-masq
is_sealed() { [ "$(fact a .never_in_clear.in_force)" = true ]; }
wait_for 20 'the agent has changed to wireguard' is_sealed
hides_secrets 'with wireguard' "$PSK|$(on a wg show flannel-wg private-key | sed 's/+/[+]/g')"
