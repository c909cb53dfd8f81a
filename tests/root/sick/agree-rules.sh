#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 480
# Status, doctor and why agree on rules and routes of node a that take the outer packets or the packets for its own
# pods, also with host-gw. Each fix is pasted, and cures the fault.
. "$(dirname "$0")/cases.sh"

ALL='status doctor why'

# add_table LINK [-6]: table 100 leads to an interface that drops everything
add_table() {
	on a ip link add "$1" up type veth peer name nowhere
	on a ip link set nowhere up
	on a ip "${2:--4}" route add default dev "$1" table 100
}

# agree_and_cure FAULT COMMANDS FROM TO
agree_and_cure() {
	agree "$1" a "$2" why "$3" "$4"
	run_fix
	is_cured why "$3" "$4"
}

ipv6_peer_address() {
	WHY_DUAL=1 WHY_CONF=$DUAL_CONF
	healthy_cluster
	all_ping 'pods' a1 b1
	add_table vpn0 -6
	on a ip -6 rule add to fd77::2 lookup 100 priority 100
	agree_and_cure ip-rule "$ALL" "$(cat "$T/a1.ip6")" "$(cat "$T/b1.ip6")"
}

tailscale_takes_peer_address() {
	healthy_cluster
	add_table tailscale0
	on a ip rule add to 192.168.77.2 lookup 100 priority 5270
	agree_and_cure tailscale-takes-packets "$ALL" "$A" "$B"
	want_match 'the fix warns' unencrypted "$(cat "$T/status.json")"
}

early_rule_rejects_peer_address() {
	healthy_cluster
	on a ip rule add to 192.168.77.2 prohibit priority 3
	agree_and_cure ip-rule "$ALL" "$A" "$B"
}

# Nothing proves that this route is unused, so the fix only shows it.
blackhole_for_peer_address() {
	healthy_cluster
	on a ip route add blackhole 192.168.77.2
	agree reject-route a "$ALL" why "$A" "$B"
	want_match 'the fix shows the route' '^blackhole 192.168.77.2' "$(agreed_fix | on a sh -eu)"
	on a ip route del blackhole 192.168.77.2
	is_cured why "$A" "$B"
}

own_pods() {
	healthy_cluster
	add_table vpn0
	on a ip rule add to "${A%.*}.0/24" lookup 100 priority 100
	agree_and_cure ip-rule 'doctor why' "$A" "$B"
}

host_gw_to_the_router() {
	WHY_CONF='{"Network":"10.244.0.0/16","Backend":{"Type":"host-gw"}}'
	healthy_cluster
	on a ip route add default via 192.168.77.254 table 100
	on a ip rule add to "${B%.*}.0/24" lookup 100 priority 100
	agree_and_cure ip-rule "$ALL" "$A" "$B"
}

# Its fix needs systemd and a reboot, so it is not pasted.
cloud_setup_takes_replies() {
	healthy_cluster
	on a ip route add default via 192.168.77.254 table 30400
	on a ip rule add from 192.168.77.1 lookup 30400 priority 30400
	on_bg a kubelet "$BUILD/tests/netns/tcp_probe" serve 10250
	agree cloud-setup-takes-packets a 'doctor why' why "$A" 192.168.77.1:10250
}

# The replies leave through a working tunnel, whose other end drops them.
tunnel_takes_replies() {
	[ -c /dev/net/tun ] || skip 'no /dev/net/tun'
	healthy_cluster
	on_bg b tunnel /usr/bin/python3 -c 'import fcntl, os, struct
tun = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tun, 0x400454CA, struct.pack("16sH", b"tailscale0", 0x1001))  # TUNSETIFF
while os.read(tun, 9000): pass'
	wait_for 10 'the tunnel is up' on b ip link set tailscale0 up
	on b ip route add default dev tailscale0 table 52
	for kept in 192.168.77.0/24 "${B%.*}.0/24"; do on b ip route add throw "$kept" table 52; done
	on b ip rule add lookup 52 priority 5270
	agree tailscale-takes-packets b 'doctor why' both "$A" "$B:80"
}

run_cases ipv6_peer_address tailscale_takes_peer_address early_rule_rejects_peer_address blackhole_for_peer_address \
	own_pods host_gw_to_the_router cloud_setup_takes_replies tunnel_takes_replies
