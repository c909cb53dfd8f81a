#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Measures what 4,000 fast connections cost the agent, and how long it needs to stop with 110 busy pods:
# tests/root/fast/cost.py.
. "$(dirname "$0")/../../root/fast/lib.sh"

fast_cluster '{"Type":"vxlan"}'
cases cost tending
for n in $(seq 3 110); do pod_add a "a$n"; done
cases cost stopping
