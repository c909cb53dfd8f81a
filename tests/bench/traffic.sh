#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Measures packets between pods, in four networks of two nodes each, on one switch and one kernel: flanneld with the
# reference's CNI plugins, Loden without its port guard, Loden, and Loden with its fast path. Each node has rules of
# kube-proxy's shape. Prints a line of JSON for each path and kind of traffic (tests/bench/traffic.c), between other
# output. With TURNS, iperf3 and Redis run so many times, for a second each, with flanneld and with the fast path.
#
#	sh tests/bench/traffic.sh [BACKEND=vxlan [ROUNDS=400 [TURNS]]]
. "$(dirname "$0")/../netns/flannel.sh"
backend=${1:-vxlan} rounds=${2:-400} turns=${3:-}
SERVICE=10.96.0.10

# No package has the plugin `flannel`. It only calls the other plugins, so all use Loden's.
mkdir "$T/cni"
for name in bridge host-local loopback; do cp "$LODEN_PEERS/cni/$name" "$T/cni/$name"; done
cp "$BUILD/loden-cni" "$T/cni/flannel"

# proxy NODE POD: the rules that kube-proxy makes for one Service
proxy() {
	on "$1" iptables-restore --noflush <<-END
		*nat
		:KUBE-SERVICES -
		:KUBE-POSTROUTING -
		-I PREROUTING -j KUBE-SERVICES
		-I OUTPUT -j KUBE-SERVICES
		-I POSTROUTING -j KUBE-POSTROUTING
		-A KUBE-POSTROUTING -m mark ! --mark 0x4000/0x4000 -j RETURN
		-A KUBE-POSTROUTING -j MASQUERADE --random-fully
		-A KUBE-SERVICES -d $SERVICE -j DNAT --to $(cat "$T/$2.ip")
		COMMIT
		*filter
		:KUBE-FORWARD -
		:KUBE-SERVICES -
		:KUBE-FIREWALL -
		-I INPUT -j KUBE-FIREWALL
		-I OUTPUT -j KUBE-FIREWALL
		-I OUTPUT -m conntrack --ctstate NEW -j KUBE-SERVICES
		-I FORWARD -m conntrack --ctstate NEW -j KUBE-SERVICES
		-I FORWARD -j KUBE-FORWARD
		-A KUBE-FIREWALL ! -s 127.0.0.0/8 -d 127.0.0.0/8 -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP
		-A KUBE-FORWARD -m conntrack --ctstate INVALID -j DROP
		-A KUBE-FORWARD -m mark --mark 0x4000/0x4000 -j ACCEPT
		-A KUBE-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
		COMMIT
	END
}

etcd_start
for network in coreos.com/network:244 open:243 off:245 fast:246; do
	etcdctl_ put "/${network%:*}/config" \
		"{\"Network\":\"10.${network#*:}.0.0/16\",\"Backend\":{\"Type\":\"$backend\"}}" >/dev/null
done
for n in f g i j l m p q; do
	node_add $n
	case $n in
	[fg]) flanneld_start $n --ip-masq ;;
	[ij]) agent_start $n --etcd-prefix=/open --ip-masq --vxlan-guard=false ;;
	[lm]) agent_start $n --etcd-prefix=/off --ip-masq ;;
	*) agent_start $n --etcd-prefix=/fast --ip-masq --fast-path ;;
	esac
done
for n in f g; do wait_for 20 "$n: flanneld runs" flanneld_runs $n; done
for n in i j l m p q; do wait_for 20 "$n: Loden is ready" on $n loden status; done
for pod in f1 f2 g1; do CNI_BIN=$T/cni pod_add "${pod%?}" $pod; done
for pod in i1 i2 j1 l1 l2 m1 p1 p2 q1; do pod_add "${pod%?}" $pod; done
for pair in f:g1 g:g1 i:j1 j:j1 l:m1 m:m1 p:q1 q:q1; do proxy "${pair%:*}" "${pair#*:}"; done
all_ping flanneld f1 g1
all_ping Loden i1 j1
all_ping 'the port guard' l1 m1
all_ping 'the fast path' p1 q1
# The switch between the nodes is only a wire.
sysctl -qw net.bridge.bridge-nf-call-iptables=0

of_pod() { echo "/proc/$(cat "$T/${1%?}.node")/root/run/netns/$1"; }
of_node() { echo "/proc/$(cat "$T/$1.node")/ns/net"; }
address_of() { on "$1" ip -j -4 addr show eth0 | jq -r '.[0].addr_info[0].local'; }

set --
for network in flanneld:fg open:ij off:lm fast:pq; do
	who=${network%:*} from=${network#*:} to=${network#*:?}
	from=${from%?}
	set -- "$@" "$who-pod/flanneld-pod" "$(of_pod "${from}1")" "$(of_pod "${to}1")" "$(cat "$T/${to}1.ip")" \
		"$who-service/flanneld-service" "$(of_pod "${from}1")" "$(of_pod "${to}1")" $SERVICE \
		"$who-local/flanneld-local" "$(of_pod "${from}1")" "$(of_pod "${from}2")" "$(cat "$T/${from}2.ip")" \
		"$who-node/flanneld-node" "$(of_node "$from")" "$(of_node "$to")" "$(address_of "$to")"
done
"$BUILD/tests/bench/bench-traffic" "$rounds" "$@" floor/flanneld-pod "$(of_node f)" "$(of_node g)" "$(address_of g)"

[ -n "$turns" ] || exit 0
for n in g q; do
	on_bg $n iperf-$n ip netns exec ${n}1 iperf3 --server
	on_bg $n redis-$n ip netns exec ${n}1 redis-server --protected-mode no --save '' --dir "$T"
	wait_for 10 "$n: Redis answers" in_pod ${n}1 redis-cli ping
done
# stream NETWORK:POD WHAT [OPTION]: the client has one processor, and the server another. Else the scheduler decides.
stream() {
	in_pod "${1#*:}" iperf3 --client $SERVICE --affinity "0,$(($(nproc) - 1))" --time 1 --json ${3:+"$3"} |
		jq -c --arg who "${1%:*}" --arg what "$2" '{who: $who, what: $what, n: (.end.sum_received.bits_per_second / 8e6)}'
}
for _ in $(seq "$turns"); do
	for client in flanneld:f1 fast:p1; do
		stream $client iperf3
		stream $client zerocopy --zerocopy
		in_pod "${client#*:}" redis-benchmark -h $SERVICE -t get -n 30000 --csv |
			jq -Rc --arg who "${client%:*}" 'select(startswith("\"GET")) |
				{who: $who, what: "redis", n: (split("\"")[3] | tonumber)}'
	done
done
