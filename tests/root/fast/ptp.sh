#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Busy flows of ptp pods are fast, too, unless a rule for their veths must see every packet.
. "$(dirname "$0")/lib.sh"

CNI_DELEGATE=ptp
fast_cluster '{"Type":"vxlan"}'
want_eq 'the pods are on no bridge' '' "$(must on a ip -o link show master cni0)"
cases ways two_nodes one_node rule_for_veths foreign_veth
