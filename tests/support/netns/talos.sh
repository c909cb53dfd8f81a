# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Imitates the network of Talos on a node: its ingress firewall, and a tunnel like KubeSpan. No code of Talos runs.
# Source it after tests/support/netns/lib.sh. The rules do what Talos 1.12 sets up in its packages
# controllers/network (nftables_chain_config.go) and controllers/kubespan.

# tunnel_add NODE PEER_ADDRESS: the interface kubespan, to which table 180 leads. No rule selects that table yet.
tunnel_add() {
	on_bg "$1" "tunnel-$1" /usr/bin/python3 "$ROOT/tests/support/netns/tunnel.py" kubespan "$2"
	wait_for 10 "$1 has a tunnel" on "$1" ip link set kubespan mtu 1420 up
	on "$1" ip route add default dev kubespan table 180 mtu 1420
}

# tunnel_by_mark NODE DESTINATION: marks packets for it, and leads the mark into the tunnel, as KubeSpan does
tunnel_by_mark() {
	on "$1" ip rule add fwmark 0x40/0x60 table 180 priority 32500
	mark_="meta mark & 0x60 != 0x20 ip daddr $2 meta mark set meta mark & 0xffffff9f | 0x40"
	on "$1" nft "table inet talos {
		chain kubespan_prerouting { type filter hook prerouting priority filter; $mark_; }
		chain kubespan_outgoing { type route hook output priority filter; $mark_; }
	}"
}

# count_bare_overlay: counts VXLAN packets on the switch, outside of a tunnel. bare_overlay prints how many.
count_bare_overlay() {
	nft 'add table bridge bare; delete table bridge bare
		table bridge bare { chain c { type filter hook forward priority 0
			udp dport { 4789, 8472 } counter; }; }'
}

bare_overlay() {
	nft -j list table bridge bare | jq '.. | .packets? // empty'
}

# talos_firewall NODE: sets the firewall with the default action `block`. Each line of the input is one source of a
# NetworkRuleConfig: PROTOCOL PORTS SUBNET. A second chain filters before DNAT, and so also NodePorts and host ports.
talos_firewall() {
	rules_=$(awk '{ print ($3 ~ /:/ ? "ip6" : "ip"), "saddr", $3, $1, "dport", $2, "accept" }')
	own_=$(on "$1" ip -4 -j address show eth0 | jq -r '.[0].addr_info[0].local')
	cluster_='{ 10.244.0.0/16, 10.96.0.0/12 }'
	on "$1" nft -f - <<-END
		table inet talos {
			chain ingress { type filter hook input priority mangle + 10; policy drop; }
			chain prerouting { type filter hook prerouting priority dstnat - 10; }
		}
		flush chain inet talos ingress
		flush chain inet talos prerouting
		table inet talos {
			chain ingress {
				iifname { lo, siderolink, kubespan } accept
				ct state { established, related } accept
				ct state invalid drop
				meta l4proto icmp limit rate 5/second accept
				meta l4proto ipv6-icmp limit rate 5/second accept
				ip saddr $cluster_ ip daddr 169.254.116.108 meta l4proto { tcp, udp } th dport 53 accept
				ip saddr $cluster_ ip daddr $cluster_ accept
				$rules_
			}
			chain prerouting {
				iifname { lo, siderolink, kubespan } accept
				ip daddr != $own_ accept
				$(echo "$rules_" | sed 's/^./ct state new &/')
				ct state new meta l4proto { tcp, udp } drop
			}
		}
	END
}

# talos_rules CONFIG: prints the input of talos_firewall for a machine configuration that talosctl has written
talos_rules() {
	awk '$1 == "kind:" { inside = $2 == "NetworkRuleConfig"; n = 0 }
		inside && $1 == "protocol:" { protocol = $2 }
		inside && $1 == "-" && NF == 2 { ports[++n] = $2 }
		inside && $2 == "subnet:" { for (i = 1; i <= n; i++) print protocol, ports[i], $3 }' "$1" | tr -d "\"'"
}

# talos_patch CONFIG PATCH: the real talosctl patches the file, and validates the result
talos_patch() {
	"$TALOSCTL" machineconfig patch "$1" --patch "$2" --output "$1.new" &&
		"$TALOSCTL" validate --strict --mode metal --config "$1.new" && mv "$1.new" "$1"
}
