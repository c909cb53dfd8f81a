#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `./dev bench` works as the first command on a new machine.
# timeout: 3600
# seldom: it installs a system
. "$(dirname "$0")/lib.sh"

with_built_peers
first bench program
made build/bench.json
# The traffic benches need more programs. This calls their script, because a floor can fail on a busy machine.
quietly in_root 0 env LODEN_BENCH=yes sh tests/long/bench/traffic.sh --realistic --rounds=5
