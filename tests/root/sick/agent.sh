#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What only the agent knows: the doctor asks it.
. "$(dirname "$0")/lib.sh"

# set_backend BACKEND REGEX: writes a configuration, and waits until the agent's notes match
set_backend() {
	etcd_conf "{\"Network\":\"10.244.0.0/16\",\"Backend\":$1}"
	wait_for 10 "the agent has seen $1" notes_are "$2"
}

notes_are() {
	fact a '.notes | join(" ")' | grep -Eq -- "$1"
}

healthy_node a
start_with_bad_lease() {
	agent_stop a
	etcdctl_ put /coreos.com/network/subnets/10.244.250.0-24 '{"PublicIP":"there"}' >/dev/null
	agent_start a
	wait_for 10 'ready without that node' settled a
}
sick leases-malformed 'malformed: 1' start_with_bad_lease
sick backend-waits 'next: udp' set_backend '{"Type":"udp"}' 'udp now'
mistype() {
	etcd_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"hostgw"}}'
	wait_for 10 'the agent has seen the error' reports_wrong_backend
}
reports_wrong_backend() { fact a .problem | grep -q hostgw; }
sick configuration-refused 'hostgw' mistype
well agent-not-ready 'packets flow as before'
set_backend '{"Type":"vxlan","MTU":9000}' 'MTU 9000'
well backend-waits 'back again'
agent_stop a
agent_start a
wait_for 10 'ready with the wrong MTU' settled a
sick agent-not-ready 'condition agent-waiting$' on a ip link set eth0 down
want_match 'with its cause' 'default route: there is none' "$(finding agent-not-ready | jq -r .cause)"
on a ip link set eth0 up
on a ip route add default via 192.168.77.254
wait_for 10 'ready again' on a loden status
want_match 'a note of the agent' 'MTU 9000 is more' "$(finding agent-notes | jq -r .cause)"
sick agent-away 'loden.sock: No such file' agent_stop a
want_exit 'a fault' 3 on a loden doctor

want_exit 'all in one' 0 on a loden bundle
for part in 'doctor --all' status nodes plan history 'doctor --facts'; do
	want_match "$part" "^==== loden $part" "$out"
done
want_match 'also what commands complain about' 'no agent answers' "$out"

echo '--- an agent with directories of its own'
agent_start a --run-dir=/run/b --state-dir=/run/b-state --subnet-file=/run/b.env --instance=b
wait_for 10 'it is ready' on a loden status --run-dir=/run/b
for flag in --run-dir=/run/b --instance=b; do
	want_exit "loden bundle $flag" 0 on a loden bundle --keep-names $flag
	want_no_match 'all parts ask it' 'no agent answers|agent-away|There is no history' "$out"
	want_match 'and its subnet is read' '^cni/subnet .* in /run/b.env' "$out"
done
want_match 'so does why' '^agent/version' "$(on a loden why 10.244.200.5 --instance=b --facts)"
want_match 'another instance is not that agent' '^agent/silent .*another --instance' \
	"$(on a loden doctor --facts --run-dir=/run/b --instance=c)"
