#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# An agent that restarts never uses saved policies that it knows to be outdated. It follows policies without a default
# route, an uplink, a lease, or the uplink's IPv6 address.
# timeout: 400
. "$(dirname "$0")/../kube/policies.sh"

start() {
	: >"$T/agent-a.log"
	kube_agent_start a --ip-masq "$@"
}
# The API server is absent for this kubeconfig.
start_alone() {
	start --kubeconfig-file="$KUBE_CONF/absent.conf"
	wait_for 20 'the agent has tried the API server' grep -q kube.down "$T/agent-a.log"
	wait_for 20 'and it is ready' on a loden status
}
is_true() { # FILTER
	[ "$(fact a "$1")" = true ]
}
is_marked_or_replaced() {
	on a test -e /run/loden/policies-outdated || ! on a cmp /run/old /var/lib/loden/policies
}
is_saved() {
	on a test -s /var/lib/loden/policies -a ! -e /run/loden/policies-outdated
}
start_and_save() {
	agent_stop a
	start
	wait_for 20 'the agent is ready' settled a
	wait_for 20 'it has the policies' is_true .network_policy.in_force
	wait_for 20 'they are saved' is_saved
}
isolate() {
	policy default one '{podSelector: {matchLabels: {app: one}}}'
	reaches "$1: a new policy isolates a1" a2 '' a1:80
}
open_again() {
	policy_del default one
	reaches "$1: it is deleted" a2 a1:80
}
stays_isolated() {
	start_alone
	want_eq "$1: the outdated policies are not loaded" null "$(fact a .network_policy.policies)"
	want_eq "$1: a1 stays isolated" '' "$(must reached a2 a1:80)"
	start_and_save
}
disk() { # MOUNT_OPTION
	wait_for 5 "the disk is $1" mount -o "remount,$1" "$T/disk"
}
mount_disk() {
	on a sh -c "mkdir /var/lib/loden && mount --bind $T/disk /var/lib/loden && mount -o remount,bind,rw /var/lib/loden"
}
reboot() {
	agent_stop a
	for pod in a1 a2; do stop "serve-$pod" KILL; done
	node_del a
	node_add a 1
	dual_stack a 1
	mount_disk
}
# waits_after_power_cut WHAT: the fault ends with the power cut, and the saved policies lack the one that isolates a1
waits_after_power_cut() {
	agent_kill a
	stop strace
	reboot
	start_alone
	want_eq "$1: after a power cut, the outdated policies are not loaded" null "$(fact a .network_policy.policies)"
	start_and_save
	for pod in a1 a2; do pod_sandbox $pod && pod_status $pod; done
	open_again "$1"
}
trace_agent() { # OPTION…: of strace
	: >"$T/strace.log"
	on_bg a strace strace -f -p "$(pid_of agent-a)" "$@"
	wait_for 10 'strace is attached' grep -q attached "$T/strace.log"
}

mkdir "$T/disk"
mount -t tmpfs -o size=1m tmpfs "$T/disk"
kube_up
policy_rights
kube_conf "$DUAL_CONF"
policy_mode on
policy_node a 1
kube_config absent "{tokenFile: $KUBE_CONF/flannel.token}" "https://$KUBE_AT:1"
mount_disk
start
wait_for 20 'a is ready' settled a
pod default a1 '"app":"one"'
pod default a2 ''

echo '--- the agent is killed before it has saved a change'
start_and_save
on a cp /var/lib/loden/policies /run/old
policy default one '{podSelector: {matchLabels: {app: one}}}'
wait_for 5 'the file is marked' is_marked_or_replaced
reaches 'a1 is isolated' a2 '' a1:80
agent_kill a
start_alone
want_eq 'a1 stays isolated' '' "$(must reached a2 a1:80)"
start_and_save
open_again 'after a kill'

echo '--- a full disk'
start_and_save
head -c 2M /dev/zero >"$T/disk/fill" 2>/dev/null || :
trace_agent -y -o "$T/calls" -e 'trace=/^unlink,fsync'
isolate 'full disk'
wait_for 10 'status shows the failure' has_condition a policy-save-failed
want_exit 'the outdated file is deleted' 1 test -e "$T/disk/policies"
stop strace
want_match 'a power cut cannot undo that' 'fsync\([0-9]+</var/lib/loden>' \
	"$(sed -n '/unlink.*\/policies"/,$p' "$T/calls")"
agent_kill a
rm "$T/disk/fill"
stays_isolated 'full disk'
open_again 'full disk'

echo '--- a directory that cannot be changed'
start_and_save
on a mount --bind /var/lib/loden/policies /var/lib/loden/policies # so it can be neither replaced nor deleted
isolate 'fixed directory'
wait_for 10 'status shows the failure' has_condition a policy-save-failed
waits_after_power_cut 'fixed directory'

echo '--- the process that saves is killed each time'
start_and_save
trace_agent -o /dev/null -P /var/lib/loden/.policies.tmp -e 'inject=/^rename:error=EIO:signal=KILL'
isolate 'killed child'
wait_for 10 'status shows the failure' has_condition a policy-save-failed
waits_after_power_cut 'killed child'

echo '--- a read-only disk'
policy_mode audit
start_and_save
disk ro
policy_mode on
isolate 'read-only disk'
policy_mode typo
agent_stop a
start_alone
want_eq 'the outdated mode is not used' on "$(fact a .network_policy.mode)"
policy_mode on
want_eq 'a1 stays isolated' '' "$(must reached a2 a1:80)"
reboot
start_alone
want_match 'after a reboot the log says why the file is not used' 'saved_unused.*cannot be replaced' "$(agent_log a)"
want_eq 'and it is not' null "$(fact a .network_policy.policies)"
want_exit 'pods ask the agent' 0 on a grep LODEN_POLICY= /run/flannel/subnet.env
disk rw
wait_for 10 'the file is deleted as soon as that is possible' test ! -e "$T/disk/policies"
start_and_save

echo '--- control: a current file counts after a reboot'
reboot
start_alone
for pod in a1 a2; do pod_sandbox $pod; done
reaches 'a1 starts isolated' a2 '' a1:80
start_and_save
for pod in a1 a2; do pod_status $pod; done
open_again 'after a reboot'

# restart_and_follow WHAT [FLAG…]: the first policy adds the chains, and the end of the last one deletes them
restart_and_follow() {
	case_=$1
	shift
	agent_stop a
	start "$@"
	wait_for 20 "$case_: the agent hears the API server" is_true .source.up
	isolate "$case_"
	open_again "$case_"
	wait_for 5 "$case_: no connection is judged" no_verdicts a
	want_no_match "$case_: the node has no conflict with itself" 'address-conflict|peer-ip' "$(fact a '.conditions[].id')"
}

echo '--- no default route, and no IPv6 address'
on a sh -c 'ip route del default; ip -6 route del default; ip addr del fd77::1/64 dev eth0'
restart_and_follow 'no default route'
want_exit 'the agent is ready' 0 on a loden status
dual_stack a 1

echo '--- no uplink'
restart_and_follow 'no uplink' --iface=eth9
want_exit 'the agent is not ready' 1 on a loden status

echo '--- no lease, and no saved state'
agent_stop a
rm "$T/disk/peers"
quiet kubectl annotate node a flannel.alpha.coreos.com/public-ip-
quiet kubectl patch clusterrole flannel --type=json -p '[{"op": "remove", "path": "/rules/2"}]'
restart_and_follow 'no lease'
want_exit 'the agent is not ready' 1 on a loden status
