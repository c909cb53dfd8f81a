#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Pods of the delegate ptp, dual-stack: status, doctor and why, their faults, host ports, a node that also has pods on
# the bridge, and a change of the MTU. Node a has our plugin, and b the reference's.
. "$(dirname "$0")/why.sh"
. "$(dirname "$0")/lib.sh"

ip_of() { cat "$T/$1.ip${2:-}"; }
condition_ids() { fact "$1" '[.conditions[].id] | join(" ")'; }
says_in_status() { on "$1" loden status | tr -s ' \n' ' ' | grep -E "$2"; }
want_answer() {
	want_exit "$*" 0 "$@"
	want_match 'an answer came' '^ok +arrives ' "$out"
}
proxies() { must on a ip neigh show proxy | awk '/proto 103/ { print $1 }' | sort | paste -sd ' '; }
has_proxies() { [ "$(proxies)" = "$1" ]; }

etcd_start
etcd_conf "$DUAL_CONF"
for node in a:1 b:2; do
	node_add "${node%:*}"
	dual_stack "${node%:*}" "${node#*:}"
	[ ! -e /proc/sys/net/bridge ] ||
		on "${node%:*}" sysctl -qw net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0
done
jq -n '{name: "cbr0", cniVersion: "0.3.1", plugins: [{type: "flannel", ipam: {routes: [{dst: "0.0.0.0/0"}]},
	delegate: {type: "ptp"}}, {type: "portmap", capabilities: {portMappings: true}}]}' >"$T/cni-conf.json"
agent_start a --ip-masq --fast-path --fast-path-packets=1 \
	--install-cni "--cni-bin-dir=$T/bin" "--cni-conf-dir=$T/net.d" "--cni-conf-file=$T/cni-conf.json"
agent_start b --ip-masq
for node in a b; do wait_for 10 "$node is ready" on $node loden status; done
wait_for 10 'the conflist is installed as it is' cmp "$T/cni-conf.json" "$T/net.d/10-flannel.conflist"
CNI_DELEGATE=ptp CNI_BIN=$T/bin
pod_add a a1
pod_add a a2
agent_stop b
CNI_BIN=$(reference_plugins)
pod_add b b1
agent_start b --ip-masq
all_ping 'ptp pods' a1 a2 b1
for pod in a2 b1; do
	on_bg "${pod%?}" "web-$pod" ip netns exec $pod "$ROOT/tests/support/netns/talk.py" serve 80
	wait_for 10 "$pod listens" in_pod a1 sh -c "$ROOT/tests/support/netns/talk.py try web=$(ip_of $pod):80 | grep web"
done

echo '--- a healthy node'
for node in a b; do
	wait_for 10 "$node is ready" on $node loden status
	want_eq "$node has nothing to report" '' "$(condition_ids $node)"
	finding none $node
	want_eq "nor has doctor on $node" '' "$(network_findings)"
	want_match 'the bridge keeps the subnet, so that packets to unused addresses end there' '/24' \
		"$(on $node ip -4 address show dev cni0)"
done
says_in_status a 'flow cache +OFF' || wait_for 5 'the flow cache serves their veths, the overlay and the uplink' \
	says_in_status a 'flow cache +on; .* 5 interfaces'
for family in '' 6; do
	for to in a2 b1; do
		for how in why in_agent; do
			want_answer $how "$(ip_of a1 "$family")" "$(ip_of $to "$family")"
			want_no_match 'it claims no bridge' 'bridge|cni0' "$out"
		done
	done
done
for how in why in_agent both; do
	want_answer $how "$(ip_of a1)" "$(ip_of b1):80"
done
want_answer in_agent "$(ip_of a1)" "$(ip_of a2):80"

echo '--- faults'
veth=$(veth_of a2)
rule a forward "iifname $(veth_of a1) drop"
for how in why in_agent; do
	finds 1 'firewall.*' 'inet x' $how "$(ip_of a1)" "$(ip_of b1):80"
done
rule
on a nft 'table inet x { chain c { type filter hook forward priority 0; policy drop; iifname cni0 accept; oifname cni0 accept; }; }'
wait_for 10 'a firewall that admits only the bridge is reported' says_in_status a 'chain inet x c '
want_eq 'no probe through the bridge vouches for the pods' '[null,null]' "$(fact a '[.pods_cut_off[]] | tojson')"
want_match 'doctor knows the cause' 'inet/x/c' "$(finding pods-not-forwarded)"
rule
in_pod a2 sysctl -qw net.ipv4.conf.eth0.arp_ignore=8
in_pod a2 ip neigh flush all # or its own ARP request could tell the node its address
on a ip neigh flush dev "$veth"
finds 1 arp-failed 'arp_ignore' why "$(ip_of a1)" "$(ip_of a2):80"
in_pod a2 sysctl -qw net.ipv4.conf.eth0.arp_ignore=0
sick ptp-route-missing unrouted on a ip route del "$(ip_of a2)"
ends ptp-route-missing "$veth" "$(ip_of a1)" "$(ip_of a2)"
ends ptp-route-missing "$veth" "$(ip_of a2)" "$(ip_of b1)"
cure ptp-route-missing
well ptp-route-missing 'after its remedy'
sick ptp-link-down "$veth: down" on a ip link set "$veth" down
ends veth-down "$veth" "$(ip_of a1 6)" "$(ip_of a2 6)"
cure ptp-link-down
well ptp-link-down 'after its remedy'
all_ping 'the pod is back' a1 a2
on b ip route del "$(ip_of b1)"
finds 1 ptp-route-missing "$(veth_of b1)" both "$(ip_of a1)" "$(ip_of b1):80"
on b ip route add "$(ip_of b1)" dev "$(veth_of b1)"

echo '--- host ports'
for pod in a2 b1; do
	jq '{cniVersion, name: "cbr0", type: "portmap", prevResult: .,
		runtimeConfig: {portMappings: [{hostPort: 8080, containerPort: 80, protocol: "tcp"}]}}' "$T/$pod.json" |
		on "${pod%?}" env CNI_COMMAND=ADD CNI_CONTAINERID=$pod CNI_NETNS=/run/netns/$pod CNI_IFNAME=eth0 CNI_PATH=/ \
			"$BUILD/cni/portmap" >/dev/null
done
host_ports() { "$@" "$ROOT/tests/support/netns/talk.py" try a=192.168.77.1:8080 b=192.168.77.2:8080; }
for pod in a1 a2 b1; do
	want_eq "$pod reaches the host ports, also its own" 'a b' "$(host_ports in_pod $pod)"
done
want_eq 'so does a node' 'a b' "$(host_ports on a)"
want_eq 'also on localhost' 'lo' "$(on a "$ROOT/tests/support/netns/talk.py" try lo=127.0.0.1:8080)"
want_answer in_agent "$(ip_of a1)" 192.168.77.1:8080

echo '--- pods on the bridge beside them'
want_eq 'without one there is no proxy entry' '' "$(proxies)"
CNI_DELEGATE=
pod_add a a3
wait_for 5 'then each address of a ptp pod has one' has_proxies "$(sort "$T"/a[12].ip* | paste -sd ' ')"
export CNI_DELEGATE=ptp CNI_BIN=
pod_add a a4
wait_for 5 'also of a later one' has_proxies "$(sort "$T"/a[124].ip* | paste -sd ' ')"
all_ping 'a mixed node' a1 a3 a4 b1
want_answer why "$(ip_of a3)" "$(ip_of a2):80"
want_answer in_agent "$(ip_of a3)" "$(ip_of a2):80"
want_answer in_agent "$(ip_of a2)" "$(ip_of a3)"
pod_del a a4
wait_for 5 "a pod's entries end with it" has_proxies "$(sort "$T"/a[12].ip* | paste -sd ' ')"
pod_del a a3
wait_for 5 'and all with the last pod on the bridge' has_proxies ''
want_eq 'nothing was taken for damage' 0 "$(fact a .repairs)"

echo '--- a smaller MTU'
etcd_conf "$(echo "$DUAL_CONF" | jq -c '.Backend.MTU = 1400')"
wait_for 20 'status counts the old pods' says_in_status a '2 pod\(s\) keep the MTU 1450'
wait_for 5 'subnet.env has the MTU for routes' on a grep LODEN_ROUTE_MTU /run/flannel/subnet.env
pod_add a a5
want_match 'a new pod has it' 'mtu 13[0-9]0' "$(in_pod a5 ip route show default)"
for pod in a1 a5; do
	wait_for 10 "large packets of $pod arrive" in_pod $pod ping -qnc 1 -W 1 -s 3000 "$(ip_of b1)"
done
