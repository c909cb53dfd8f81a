#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The fast path on Linux 6.12, beside IPVS, a flowtable, IPsec and WireGuard.
# seldom: it boots a kernel of its own
# timeout: 1800
export GUEST_DEBIAN=trixie GUEST_MITIGATIONS=auto
. "$(dirname "$0")/../guest/lib.sh"
. "$ROOT/tests/root/fast/cluster.sh"

want_match 'the kernel is that of Debian 13' '^6\.12\.' "$(uname -r)"
external_cluster '{"Type":"vxlan"}'
cases ways with_shortcut
cases forged during_grant stays_inside
cases kernel
cases crash orphaned killed_in_lookahead reset_in_lookahead
cases life early_reset
