#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Cached TCP connections between pods keep their NAT, whenever the agent is killed.
. "$(dirname "$0")/lib.sh"

fast_cluster '{"Type":"vxlan"}'
cases crash "$@"
