#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# With vxlan, busy flows between pods are fast, in both families. So are those beside flanneld.
. "$(dirname "$0")/../netns/flannel.sh"
. "$ROOT/tests/fast/cluster.sh"

fast_cluster '{"Type":"vxlan"}'
cases ways two_nodes masqueraded by_hand one_node no_pods shown

agent_stop b
flanneld_start b --ip-masq
wait_for 20 'flanneld runs' flanneld_runs b
all_ping 'beside flanneld' a1 b1
cases ways one_end
