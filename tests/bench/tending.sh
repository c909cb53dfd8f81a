#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Measures what 4,000 fast connections cost the agent: tests/fast/cost.py.
. "$(dirname "$0")/../fast/lib.sh"

fast_cluster '{"Type":"vxlan"}'
cases cost
