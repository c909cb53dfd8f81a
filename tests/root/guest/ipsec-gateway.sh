#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A node is the gateway of a policy-based IPsec tunnel, as with strongSwan or Submariner. The border lets the other site
# reach the pods of all nodes through that tunnel, but not without it.
# seldom: the guest is slow without KVM
. "$(dirname "$0")/../guest/lib.sh"

# tunnel HOST ADDRESS NETWORK PEER PEER_NETWORK: one end of the tunnel between two networks
tunnel() {
	for ends in "src $2 dst $4" "src $4 dst $2"; do
		# shellcheck disable=SC2086 # words
		on "$1" ip xfrm state add $ends proto esp spi 7 mode tunnel enc cipher_null '' \
			auth 'hmac(sha256)' "0x$(printf %064d 1)"
	done
	on "$1" ip xfrm policy add src "$3" dst "$5" dir out tmpl src "$2" dst "$4" proto esp mode tunnel
	on "$1" ip xfrm policy add src "$5" dst "$3" dir in tmpl src "$4" dst "$2" proto esp mode tunnel
	on "$1" ip xfrm policy add src "$5" dst "$3" dir fwd tmpl src "$4" dst "$2" proto esp mode tunnel
}

etcd_start
etcd_conf "$DUAL_CONF"
for n in a:1 b:2 site:3; do
	node_add "${n%:*}" "${n#*:}"
	dual_stack "${n%:*}" "${n#*:}"
done
for n in a b; do agent_start $n --ip-masq --probe=false; done
for n in a b; do
	wait_for 30 "$n is ready" works $n ipv6
	wait_for 30 'and has its peer' peer_count_is $n 1
done
pod_add b b1
b1=$(cat "$T/b1.ip") b1_6=$(cat "$T/b1.ip6")
on site sh -ec 'ip addr add 172.30.0.1/32 dev lo; ip route add 10.244.0.0/16 via 192.168.77.1
	ip addr add fd30::1/128 dev lo; ip route add fd00:10:244::/56 via fd77::1'
on a sh -ec 'ip route add 172.30.0.0/24 via 192.168.77.3; ip route add fd30::/64 via fd77::3'
want_exit 'control: the border drops the site without a tunnel' 1 on site ping -qnc 1 -W 1 -I 172.30.0.1 "$b1"

tunnel a 192.168.77.1 10.244.0.0/16 192.168.77.3 172.30.0.0/24
tunnel site 192.168.77.3 172.30.0.0/24 192.168.77.1 10.244.0.0/16
tunnel a fd77::1 fd00:10:244::/56 fd77::3 fd30::/64
tunnel site fd77::3 fd30::/64 fd77::1 fd00:10:244::/56
wait_for 10 "the site reaches another node's pod" on site ping -qnc 1 -W 1 -I 172.30.0.1 "$b1"
wait_for 10 'also with IPv6' on site ping -qnc 1 -W 1 -I fd30::1 "$b1_6"
want_exit "the tunnel's end does not, because it sends unencrypted" 1 on site ping -qnc 1 -W 1 -I 192.168.77.3 "$b1"
want_eq 'no rule was repaired' 0 "$(fact a .repairs)"
