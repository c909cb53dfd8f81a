#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A saved `nft list ruleset` loads at boot, and the agent replaces the stale copies of its tables. Policies stay
# enforced across a rollback to 0.3.0, whose sets have other types, and across the upgrade from it.
if [ -z "${LODEN_SANDBOX:-}" ] && [ -n "${LODEN_SELDOM:-}" ]; then
	"$(dirname "$0")/../../support/peers/build-released.sh" 0fb26e20 || exit
fi
. "$(dirname "$0")/../kube/policies.sh"
. "$(dirname "$0")/../kube/saved-ruleset-cases.sh"

saved_ruleset vxlan 'ip loden_peers'
[ -n "${LODEN_SELDOM:-}" ] || exit 0 # the rest needs an old release

# The policy forbids the first datagram. The second has a source address that is not the pod's.
in_pod a2 ip addr add 10.244.1.99/32 dev eth0
on_bg a sender ip netns exec a2 /usr/bin/python3 -c 'import socket, sys, time
own, forged = socket.socket(type=socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_DGRAM)
forged.bind(("10.244.1.99", 0))
while True:
    own.sendto(b"?", (sys.argv[1], 7000))
    forged.sendto(b"?", (sys.argv[1], 5023))
    time.sleep(0.001)' "$(cat "$T/a3.ip")"
path=$PATH
for step in "$ROOT/build/released/0fb26e20/build:pod_ports" "$BUILD:ports"; do
	agent_stop a
	PATH=${step%:*}:$path
	start_agent a
	wait_for 10 "the other version's sets are gone" ruleset_lacks "set ${step##*:} "
	reaches 'the policy is enforced' a2 a3:80 a3:81
done
want_no_match 'no datagram has passed meanwhile' '^(7000u|5023u)' "$(must cat "$T/serve-a3.log")"
policy_mode off
for port in 7000u 5023u; do
	wait_for 20 "control: without policies $port is reached" grep "^$port" "$T/serve-a3.log"
done
