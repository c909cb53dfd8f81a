#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The configuration soak (tests/long/soak/README.md). Without options it runs a short fixed seed.
# timeout: 600
. "$(dirname "$0")/../kube/policies.sh"
. "$(dirname "$0")/../../long/soak/lib.sh"

# This seed has derived IPv6 subnets, a lost permission, a typo, a lower MTU and a reboot. Its edits depend on the
# list of keys, and leave the acceleration on.
[ $# -gt 0 ] || set -- --seed=32826 --episodes=1 --nodes=2 --keys='^(?!shortcut|acceleration)'
soak_config "$@"
