#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# NetworkPolicies with the backends host-gw, udp, alloc and extension, and with the reference plugins.
# seldom: policy.sh has the same rules, with vxlan
# timeout: 600
. "$(dirname "$0")/policies.sh"
. "$(dirname "$0")/policy-cases.sh"

cases_up
for backend in host-gw udp; do
	cases_begin "$backend" $backend
	cases_verdicts
	cases_change
	cases_vxlan
	cases_end
done

for backend in alloc extension; do
	[ $backend = alloc ] || export FLANNELD_ALLOW_EXTENSION=true
	cases_begin "$backend" $backend
	cases_verdicts
	cases_change
	cases_end
done
unset FLANNELD_ALLOW_EXTENSION

CNI_BIN=$T/bin
mkdir "$CNI_BIN"
ln -s "$BUILD/cni/flannel" /usr/lib/cni/bridge /usr/lib/cni/host-local "$CNI_BIN"
cases_begin 'the reference plugins' vxlan
want_no_match 'their ports are not isolated' 'isolated on' "$(on b bridge -d link)"
cases_verdicts
cases_change
cases_end
