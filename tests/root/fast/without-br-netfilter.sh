#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Busy flows are fast on nodes without br_netfilter, where the pods of one node are routed.
. "$(dirname "$0")/lib.sh"

BR_NETFILTER=0
fast_cluster '{"Type":"vxlan"}'
want_match 'the pods are routed' 'isolated on' "$(on a bridge -d link show)"
cases ways two_nodes one_node
