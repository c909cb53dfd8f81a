#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Among more than 20 Nodes, status shows each fault and recovery from the agents' reports, and no Node is written.
# The plugin of 0.5.0, which reads no reports, stays right, and so does this one if agents may write no reports.
# seldom: it waits for probes, Events and the end of a report
# timeout: 900
RELEASE=8797412c
if [ -z "${LODEN_SANDBOX:-}" ] && [ "$(id -u)" = 0 ]; then
	"$(dirname "$0")/../../support/peers/build-released.sh" $RELEASE || exit
fi
. "$(dirname "$0")/../kube/fleet.sh"

# No agent is queried.
export LODEN_TEST_NODES_MAX=0

n1_is() { # FILTER
	fleet_status_is "any(.nodes[]; .name == \"n1\" and ($1))" || { sleep 2 && false; }
}
n1_was() { # FILTER: the same by the released plugin
	(PLUGIN=$ROOT/build/released/$RELEASE/build/kubectl-loden n1_is "$1")
}
WELL='.state | startswith("ok")' UNWELL='.state == "problem" and .problem_id == "services-unreachable"'

fleet_up 3
for i in $(seq 20); do kube_node_add "other$i"; done
sed -i s/vxlan/host-gw/ "$T/config/net-conf.json"
for n in n1 n2 n3; do
	fleet_agent $n
	wait_for 20 "$n is ready" settled $n
	fleet_pod $n
done
wait_for 22 'all report their outcomes' eval 'sleep 2; fleet_status_is "all(.outcomes[]; .ok == 3)"'
want_eq 'without a VTEP MAC, too, each has listed the Nodes once' 3 \
	"$(kube_asked "$KUBE_ACCOUNT" | grep -v fieldSelector | grep -c '^list /api/v1/nodes')"

want_match 'the API server tells its time' '^2[0-9-]+T[0-9:]+Z$' \
	"$(kubectl --as=nobody auth whoami -o 'jsonpath={.metadata.creationTimestamp}')"

echo '--- a fault, and its end'
kube_forget
on n1 nft delete table ip proxy
wait_for 22 'it is shown' n1_is "$UNWELL and .outcomes.services.state == \"failing\""
wait_for 15 'also by the released plugin' n1_was "$UNWELL"
proxy_rules n1
wait_for 22 'its end is shown' n1_is '.state == "ok-again"'
wait_for 5 'also by the released plugin' n1_was "$WELL"
want_match 'and by kubectl' 'Normal +NetworkRecovered +[0-9]' "$(kubectl describe node n1)"

echo '--- the same fault again, with the permissions of that release'
quiet kubectl -n kube-flannel delete rolebinding/loden-reports lease/loden-n1
on n1 nft delete table ip proxy
wait_for 30 'the Event shows it' n1_is "$UNWELL"
want_exit 'also to the released plugin' 0 n1_was "$UNWELL"
want_eq 'the agent logs the refusal once' 1 "$(agent_log n1 | grep -c 'kube.no_report .*loden-reports')"
agent_stop n1
proxy_rules n1
fleet_agent n1
wait_for 15 'the next agent ends the Event' n1_was "$WELL"
want_no_match 'no Node was written' '^patch /api/v1/nodes' "$(kube_asked "$KUBE_ACCOUNT")"
wait_for 22 'reports that are not renewed are old' \
	eval 'sleep 2; fleet_status | grep -A 1 "^NOT KNOWN  *n2: .*OLD" | grep "also on n3$"'

echo '--- a deleted Node'
kube_controllers_start --controllers=garbagecollector
kube_node_del n3
wait_for 20 'its report is deleted' prints_no loden-n3 kubectl -n kube-flannel get leases
