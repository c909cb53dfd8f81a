#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The outcome pod_to_pod while a node goes from the bridge to ptp pods, and back. Agents restart for each change.
. "$(dirname "$0")/../sick/why.sh"

outcome() { fact "$1" '.outcomes.pod_to_pod | "\(.state): \(.reason)"'; }
outcome_is() { outcome "$1" | grep -E "$2"; }
restart_agent() {
	agent_stop a
	agent_start a
	wait_for 10 'a is ready' on a loden status
}

two_nodes vxlan
wait_for 60 'pods on the bridge are verified' outcome_is a '^ok'

restart_agent
CNI_DELEGATE=ptp
pod_add a a2
pod_add a a3
pod_del a a1
wait_for 60 'ptp pods are not' outcome_is a '^unknown: .*ptp pods'

restart_agent
# shellcheck disable=SC2034 # for pod_add
CNI_DELEGATE=
pod_del a a2
pod_add a a4
wait_for 60 'a single ptp pod beside the bridge is named as the reason' outcome_is a '^unknown: .*ptp pods'
pod_del a a3
wait_for 60 'after the last ptp pod, the node is verified again' outcome_is a '^ok'
