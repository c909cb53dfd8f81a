#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The agent's page draws allowed and dropped connections. Others see only the number of drops.
# `loden flows` knows which connections had passed before a policy came, and which are only probes.
. "$(dirname "$0")/../kube/policies.sh"

page_has() { # NODE ADDRESS REGEX
	must on "$1" /usr/bin/python3 -c 'import sys, urllib.request as r; print(r.build_opener(r.ProxyHandler({})).open(sys.argv[1]).read().decode())' \
		"http://$2:8081/" >"$T/page"
	grep -Eq -- "$3" "$T/page"
}

kube_up
policy_rights
kube_conf "$DUAL_CONF"
policy_mode on
policy_node a 1
policy_node c 3
kube_agent_start c
# As release 0.7.0 has left them.
on a sh -c 'mkdir -p /var/lib/loden && cd /var/lib/loden && touch history history.old && chmod 644 history*'
kube_agent_start a --ip-masq --healthz-port=8081
wait_for 20 'a is ready' settled a
namespace shop ''
pod shop a1 '"app":"db"'
pod shop a2 '"app":"web"'
want_exit 'without policies it has no flows' 1 page_has a 127.0.0.1 'Pod connections'
policy shop db '{podSelector: {matchLabels: {app: db}}, ingress: [{}]}'
wait_for 5 'a policy is in force' in_force a 1
for port in '' :80 :53/udp; do on a loden why "$(cat "$T/a2.ip")" "$(cat "$T/a1.ip")$port" >"$T/why" || :; done
want_no_match 'nothing of why is listed' shop/ "$(must on a loden flows)"
quiet in_pod a1 ping -c 1 -e 65000 "$(cat "$T/a2.ip")"
want_match 'a ping that looks like a probe is' '^shop/a1 +shop/a2 +icmp +1 ' "$(on a loden flows)"
on a sysctl -qw net.netfilter.nf_conntrack_udp_timeout=240 # on a busy machine the next steps outlast its 30 s
reaches 'a port is open' a2 a1:5023u
policy shop db '{podSelector: {matchLabels: {app: db}}, ingress: [{ports: [{port: 80}]}]}'
reaches 'the policy is in force' a2 a1:80 a1:81
reaches 'the node passes' a a1:81

wait_for 5 'a drop is there, with its policy' page_has a 127.0.0.1 \
	'<td>shop/a2</td><td>shop/a1</td><td>81/tcp</td>.*<b>denied</b><small>ingress: db<'
wait_for 10 'what had passed was not dropped' page_has a 127.0.0.1 '<td>5023/udp</td>.*<b>ended<'
want_match 'so is what is allowed' '<td>shop/a2</td><td>shop/a1</td><td>80/tcp</td><td>[0-9]+</td>.*<b>allowed<' "$(cat "$T/page")"
want_match 'the node is not taken for a stranger' '<td>this-node</td><td>shop/a1</td><td>81/tcp</td>.*<b>no policy<' "$(cat "$T/page")"
want_match 'the command says the same' ' 5023/udp +[1-9][0-9]* +ENDED ' "$(on a loden flows)"
printf 'kind: NetworkPolicyList\nitems: [{metadata: {name: db}}]' | iconv -t UTF-16 >"$T/wide.yml"
want_exit 'try reads UTF-16 from its input' 1 on a loden policy try - -n shop --run-dir=/run/loden <"$T/wide.yml"
reaches 'another node asks' c a1:80
quiet in_pod a2 ping -c 1 192.168.77.1
want_eq 'nodes have names' 'node/c shop/a1, shop/a2 node/a' \
	"$(on a loden flows | awk '/node\// { printf "%s%s %s", n++ ? ", " : "", $1, $2 }')"
wait_for 5 'on the page, too' page_has a 127.0.0.1 '<td>node/c</td><td>shop/a1</td>'
wait_for 10 'others see the number' page_has c 192.168.77.1 '<dt>Policy drops</dt><dd>[1-9][0-9]*</dd><dd>packets dropped'
want_no_match 'and no name' 'shop|10\.244|Pod connections' "$(must cat "$T/page")"

echo '--- names are only for root'
as_nobody() { on a setpriv --reuid=65534 --regid=65534 --clear-groups "$@"; }
for address in 127.0.0.1 '[::1]'; do
	want_match "root sees them at $address" shop/a1 "$(on a curl -sS "http://$address:8081/")"
	want_exit 'another user gets the page' 0 as_nobody curl -sS "http://$address:8081/"
	want_match 'with its numbers' 'Policy drops' "$out"
	want_no_match 'but no name' 'shop|10\.244|Pod connections' "$out"
done
want_match 'the files have names' shop "$(on a cat /var/lib/loden/history)"
want_exit 'that user is denied' 2 as_nobody grep -rl shop /var/lib/loden /run/loden /run/flannel
want_no_match 'and finds no name' '^/' "$out"
want_eq 'also not an old one' 600 "$(on a stat -c %a /var/lib/loden/history.old)"
want_exit 'a bundle' 0 on a loden bundle
want_match 'has the drop' 'dropped (name-[0-9]+)/name-[0-9]+ .*\1/name-' "$out"
want_no_match 'but no name or outside address' '\<(shop|db|a[12])\>|192\.168\.77\.|fd77:' "$out"
want_match 'unless a flag keeps them' 'dropped shop/a2 ' "$(on a loden bundle --keep-names)"

in_pod a2 /usr/bin/python3 -c 'import socket
for port in range(1, 3000): socket.socket(type=socket.SOCK_DGRAM).sendto(b"?", ("192.168.77.3", port))'
wait_for 5 'of 3,000 flows it shows some' page_has a 127.0.0.1 'There are more'
want_eq 'as many as it may' 24 "$(grep -c '^<tr><td>' "$T/page")"
want_match 'the drop comes first' '81/tcp.*denied' "$(grep '^<tr><td>' "$T/page" | grep -m 1 -v ended)"

echo '--- drops are counted exactly, and logged at a bounded rate'
metrics() { on a curl -s http://127.0.0.1:8081/metrics; }
counts() { metrics | grep "^loden_policy_denied_total{reason=\"$1\"}" | tee /dev/stderr | grep -q " $2\$"; }
count_logged_drops() { agent_log a | grep -c policy.dropped; }
policy shop web '{podSelector: {matchLabels: {app: web}}, policyTypes: [Egress]}'
wait_for 5 'the policy is in force' in_force a 2
# As on a busy node, this read of the counters is slow. That must not put off the next one.
on_bg a slow strace -p "$(pid_of agent-a)" -o /dev/null -e trace=sendto -e inject=sendto:delay_enter=100ms
wait_for 5 'the agent is slow' grep attached "$T/slow.log"
in_pod a1 "$TALK" send 10.244.1.99 192.168.77.3 7009u
wait_for 5 'a false source is counted' counts address 1
stop slow
want_match 'the history names its pod' \
	'NetworkPolicy rules dropped shop/a1 to node/c 7009/udp: its source 10.244.1.99 .*loden-router' "$(on a loden history)"
before=$(count_logged_drops)
in_pod a2 /usr/bin/python3 -c 'import socket
for i in range(1000): socket.socket(type=socket.SOCK_DGRAM).sendto(b"?", (f"192.168.77.{100 + i % 100}", 5000 + i))'
wait_for 5 'the metric has each of 1,000' counts egress 1000
want_eq 'the log at most 40' 1 $(($(count_logged_drops) - before <= 40))
want_no_match 'no metric has a name' 'shop|"(a[12]|db)"' "$(must metrics)"
policy_mode audit
wait_for 5 'the mode is audit' status_has a '^policies +audit'
wait_for 5 'with its rules' in_force a 2
would() { on a loden status | sed -n 's/^policies .*; \([0-9]*\) conn.*/\1/p'; }
established() { metrics | sed -n 's/^loden_policy_denied_total{reason="ended"} //p'; }
would_be() { would && [ "$(would)" = $(($1 + $(established))) ]; } # the earlier connections count, too
for port in 1 2 3; do in_pod a1 "$TALK" send 10.244.1.99 192.168.77.3 "700${port}u"; done
in_pod a2 "$TALK" send - 192.168.77.3 7000u
wait_for 5 'audit counts that, and also false sources' would_be 4
