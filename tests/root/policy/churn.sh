#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# NetworkPolicies while pods, the agent and the API server come and go: a new pod is closed from its
# first packet, also at an old pod's address, and no verdict changes with a crash or a reboot.
# sanitized: policies and pod churn, with a real API server
. "$(dirname "$0")/../kube/policies.sh"

kube_up
kube_conf "$DUAL_CONF"
policy_mode on
policy_node a 1
policy_node b 2
for i in a b; do
	kube_agent_start $i --ip-masq
done
namespace shop ''
namespace vpn ''

# --- without rights -------------------------------------------------------------------------------

wait_for 20 'a missing right is named' status_has a 'no new pod can start.* may not list and watch'
want_exit 'the node is not ready' 1 on a loden status
policy_rights
policy shop db '{podSelector: {matchLabels: {app: db}}, policyTypes: [Ingress, Egress],
	ingress: [{from: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: 80}]}],
	egress: [{to: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: 81}]}]}'
for i in a b; do
	wait_for 60 "$i: the right counts without a restart" in_force $i 1
done
pod shop a1 '"app":"db"'

# --- new pods, whose status is late ---------------------------------------------------------------

pod shop a2 '"app":"web"'
pod shop b1 '"app":"web"'
pod shop b2 '"app":"other"'
# reached_ports POD TARGET: what a pod reaches with its very first packets
reached_ports() {
	reached "$1" "$2:80" "$2:81"
}
wait_for 5 'the servers run' reaches_ a2 'a1:80 b2:80' a1:81
pod_object shop a3 '"app":"web"'
pod_sandbox a3
want_eq 'a new pod may connect at once on its node' a1:80 "$(reached_ports a3 a1)"
pod_object shop a4 '"app":"db"'
pod_sandbox a4
want_eq 'a new isolated pod is closed at once, but for what it may' a2:81 "$(reached_ports a4 a2)"
pod_object shop b3 '"app":"web"'
pod_sandbox b3
reaches 'another node learns its address without its status' b3 a1:80 a1:81

# The next address is that of a3, and its Pod still names it.
pod_status a3
on_bg b knock ip netns exec b2 "$TALK" hold "$(cat "$T/a3.ip")" 53u
wait_for 5 'a connection to the old pod is open' grep -q . "$T/knock.log"
stop knock
stop serve-a3 KILL
pod_del a a3
# shellcheck disable=SC2016 # expanded by the inner shell
on a sh -c 'cd /var/lib/cni/networks/cbr0 && echo "$1" | tr -d "\n" >last_reserved_ip.0' sh "$(cat "$T/a2.ip")"
pod_object shop a5 '"app":"other"'
pod_sandbox a5
want_eq 'a new pod has the address of an old one' "$(cat "$T/a3.ip")" "$(cat "$T/a5.ip")"
want_eq 'and none of its rights' '' "$(must reached_ports a5 a1)"

# From here on the status of b1 names the address of its first sandbox.
stop serve-b1 KILL
pod_del b b1
pod_sandbox b1
reaches 'another node learns the address of a second sandbox' b1 a1:80 a1:81

echo shop >"$T/a6.namespace"
echo 0 >"$T/a6.uid"
on a ip netns add a6
links=$(on a ip -o link | wc -l)
add_a6() (
	CNI_ARGS=$(pod_args a6)
	export CNI_ARGS
	plugin ADD a a6
)
want_exit 'a pod that the agent does not know may not start' 1 add_a6
want_match 'the runtime is told to try again, and why' '"code": *11,' "$out"
want_match 'and why' 'has not told the agent about this pod' "$out"
want_eq 'its link is gone' "$links" "$(on a ip -o link | wc -l)"

# --- pods that route ------------------------------------------------------------------------------

pod vpn a7 '' 80 '"flannel.alpha.coreos.com/loden-router":"true"'
forged_source_arrives() {
	in_pod a7 "$TALK" send 10.244.1.99 "$(cat "$T/a2.ip")" 7000u
	sleep 0.2
	grep '^7000u 10.244.1.99' "$T/serve-a2.log"
}
want_exit 'the annotation alone does not let a pod use other addresses' 1 forged_source_arrives
echo 'tools, vpn' >"$T/network-policy-routers"
wait_for 5 'in a namespace that is listed it does' forged_source_arrives

# --- crashes --------------------------------------------------------------------------------------

verdicts() { # WHAT
	reaches "$1" b1 'a1:80 a4:80' 'a1:81 a4:81'
	want_eq "$1: others stay out" '' "$(must reached b2 a1:80 a4:80)"
}
verdicts 'before'
on_bg b allowed ip netns exec b1 ping -ni 0.01 "$(cat "$T/a2.ip")"
on_bg b forbidden ip netns exec b2 ping -ni 0.01 "$(cat "$T/a4.ip")"
is_saved() {
	on a grep -qa a7 /var/lib/loden/policies && on a test -s /var/lib/loden/peers
}
wait_for 15 'the policies are saved' is_saved
rules=$(on a nft -a list chain ip loden_policy in)
agent_kill a
verdicts 'without an agent'
want_exit 'no pod starts then' 1 add_a6
want_match 'and it says why' 'no agent answers at /run/loden/loden.sock' "$out"
kube_agent_start a --ip-masq
wait_for 20 'the agent is back' in_force a 1
verdicts 'after a restart, also for a pod without a status'
want_eq 'it has not written the rules again' "$rules" "$(on a nft -a list chain ip loden_policy in)"

# A new API server knows only the present, and that is later than what most watches have seen.
pod_object shop b4 '"app":"other"'
stop kube-apiserver KILL
kube_api_start
wait_for 60 'the watches have expired' grep -q 'kube.list_again .*too old' "$T/agent-a.log"
wait_for 60 'the agent has new lists' settled a
wait_for 60 'the policies are listed again' in_force a 1
verdicts 'after that'

kube_cut a
# Saved policies that a kill leaves outdated are not used.
wait_for 15 'the new lists are saved' on a test ! -e /run/loden/policies-outdated
agent_kill a
kube_agent_start a --ip-masq
wait_for 20 'an agent starts without the API server' agent_says 0 a
verdicts 'without the API server'
ping_stop allowed
want_eq 'no allowed packet was lost' 0 "$lost"
stop forbidden INT
want_no_match 'no forbidden one has arrived' 'bytes from' "$(must cat "$T/forbidden.log")"
on a nft flush ruleset
wait_for 5 'a flush is repaired from the saved state' as_last_known a 1
verdicts 'after that'

for p in a1 a2 a4 a5 a7; do
	stop "serve-$p" KILL
done
node_reboot a 1
dual_stack a 1
on b ip neigh flush dev eth0 # its link has another MAC address now
kube_agent_start a --ip-masq
wait_for 20 'after a reboot without the API server the saved policies are enforced' as_last_known a 1
pod_sandbox a2
pod_sandbox a1
pod_sandbox a4
verdicts 'after a reboot'

# --- a Pod that is deleted by force ---------------------------------------------------------------

kube_mend a
wait_for 60 'the API server is back' settled a
api DELETE /api/v1/namespaces/shop/pods/a1 >/dev/null
api DELETE /api/v1/namespaces/shop/pods/b1 >/dev/null
reaches "a deleted pod loses its rights on other nodes" b1 a2:80 a4:80
reaches 'it keeps its policies while it has its link' a2 a1:80 a1:81

# --- without the key, and short of memory ---------------------------------------------------------

rm "$T/network-policy"
reaches 'without the key nothing is dropped' b2 a4:80
want_exit 'the mode is audit' 0 status_has a '^policies +audit'
agent_stop a
on a sh -ec 'mount -t tmpfs none /sys/fs/cgroup; cd /sys/fs/cgroup; mkdir memory
	echo 14680064 | tee memory.max >memory/memory.limit_in_bytes'
kube_agent_start a --ip-masq
wait_for 20 'a small limit of memory stops the audit' status_has a 'not audited: .* memory limit of 14Mi'
wait_for 20 'its tables go' no_tables a
policy_mode on
reaches 'the mode on does not give way' b2 a2:80 a4:80

agent_stop a
want_exit 'uninstall' 0 on a loden uninstall
want_exit 'removes the tables' 0 no_tables a
