# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shell helpers of the tests of the fast path. They include those of tests/netns/flannel.sh.
. "$(dirname "$0")/../netns/flannel.sh"
. "$ROOT/tests/fast/cluster.sh"
