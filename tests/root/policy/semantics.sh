#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What NetworkPolicies mean, with a real API server and real packets in both families: on one node
# and on two, with br_netfilter on (a) and off (b). A pod cannot get around them by other addresses.
# smoke: a policy
. "$(dirname "$0")/../kube/policies.sh"

policy_cluster
# The pods of b get plain ports, as with the reference plugins: then the bridge skips the firewall.
on b sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1 || :
kube_forget
for i in a b; do
	kube_agent_start $i --ip-masq
	wait_for 20 "$i is ready" settled $i
done
namespace shop '"team":"shop"'
namespace ops '"team":"ops"'
pod shop a1 '"app":"db"'
pod shop a2 '"app":"web"' 81
pod ops a3 '"app":"web"'
pod shop b1 '"app":"db"' 81
pod shop b2 '"app":"web"'
pod ops b3 '"app":"monitor"'
on b sysctl -qw net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0 || :
DB='a1:80 a1:81 a1:53u b1:80 b1:81 b1:53u'

# --- no policy ------------------------------------------------------------------------------------

reaches 'without policies all is open' a2 "$DB"
want_exit 'no connection is judged' 0 no_verdicts a
want_eq 'only policies and local Pods are watched' '' \
	"$(kube_asked "$KUBE_ACCOUNT" | grep -vE 'spec.nodeName%3D[ab]' | grep -E '/pods|/namespaces\?' || :)"
want_match 'new pods wait all the same' ^LODEN_POLICY= "$(on a cat /run/flannel/subnet.env)"

# --- ingress --------------------------------------------------------------------------------------

on_bg a held ip netns exec a2 "$TALK" hold "$(cat "$T/b1.ip")" 80
# Not on b: its kernel would not know who has begun a connection inside the node.
on_bg a held6 ip netns exec a2 "$TALK" hold "$(cat "$T/a1.ip6")" 53u
lines_are() { # NAME TEST N
	test "$(wc -l <"$T/$1.log")" "$2" "$3"
}
connection_continues() {
	lines_are "$1" -gt "$(wc -l <"$T/$1.log"; sleep 0.5)"
}
stands_still() {
	! connection_continues "$1"
}
wait_for 5 'two connections are open' lines_are held6 -gt 3
policy shop db '{podSelector: {matchLabels: {app: db}}}'
for from in a2 b2; do
	reaches "a policy without rules closes pods that are older than it, for $from" $from 'a3:80 b3:80' "$DB"
done
wait_for 5 'it ends a connection from another node' stands_still held
wait_for 5 'and one on the same node' stands_still held6
reaches 'an isolated pod gets answers' a1 'a2:80 b2:53u' 'b1:80'
ttl_of_reply() { in_pod "$1" ping -c1 -W2 "$(cat "$T/$2.ip")" | grep -o 'ttl=[0-9]*'; }
want_eq 'its local traffic is routed without br_netfilter' ttl=63 "$(ttl_of_reply b1 b2)"
[ ! -e /proc/net/rt_acct ] || want_eq 'and bridged with it' ttl=64 "$(ttl_of_reply a1 a2)"
reaches 'a node reaches its own pods, and not those of others' a 'a1:80 a1:53u' 'b1:80 b1:53u'
want_eq 'other pods are not watched yet' '' "$(kube_asked "$KUBE_ACCOUNT" | grep -E 'nodeName(!|%21)' || :)"

policy shop db '{podSelector: {matchLabels: {app: db}}, ingress: [
	{from: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: http}, {protocol: UDP, port: 53}]},
	{from: [{namespaceSelector: {matchLabels: {team: ops}},
		podSelector: {matchExpressions: [{key: app, operator: NotIn, values: [web]}]}}],
	 ports: [{protocol: UDP, port: 5024, endPort: 7000}]}]}'
for from in a2 b2; do
	reaches "$from: a named port is that of the target" $from 'a1:80 a1:53u b1:81 b1:53u' 'a1:81 b1:80 a1:5024u b1:7000u'
done
wait_for 5 'the connection that is allowed again goes on' connection_continues held6
stop held
stop held6
reaches 'the same label in another namespace does not count' a3 'a2:80' "$DB a1:7000u"
reaches 'a range has both its ends' b3 'a1:5024u a1:7000u b1:5024u b1:7000u' "$DB a1:5023u b1:7001u"
pod_patch a3 '{"metadata":{"labels":{"app":null}}}'
reaches 'NotIn matches a label that is gone' a3 'a1:7000u b1:7000u' "$DB"
quiet kubectl label namespace ops team=other --overwrite
reaches "a namespace's label counts at once" a3 'a2:80' 'a1:7000u b1:7000u'

policy shop nodes "{podSelector: {}, ingress: [{ports: [{port: 81}], from: [
	{ipBlock: {cidr: 10.244.0.0/16, except: [$(cat "$T/b3.ip")/32]}}, {ipBlock: {cidr: '::/0', except: ['fd00:10:244:1::/64']}}]}]}"
wait_for 5 'both policies are in force' in_force b 2
reaches 'a block lets another node in' b 'a1:81 a2:81' 'a1:80 a2:80'
want_eq 'an exception narrows its own block, in its own family' 'b2:81/6 b2:81/4' \
	"$(reached b3 b2:81 b2:80) $(reached a3 b2:81 b2:80)"
policy_del shop

# --- egress, and Services -------------------------------------------------------------------------

on a nft -f - <<-END
	table inet services {
		chain pre {
			type nat hook prerouting priority -100
			ip daddr 10.96.0.7 tcp dport 443 dnat ip to $(cat "$T/a1.ip"):80
			ip daddr 10.96.0.7 tcp dport 444 dnat ip to $(cat "$T/b1.ip"):80
			ip daddr 192.168.77.1 tcp dport 30080 meta mark set 1 dnat ip to $(cat "$T/a1.ip"):80
		}
		chain out {
			type nat hook output priority -100
			ip daddr 192.168.77.1 tcp dport 30080 dnat ip to $(cat "$T/a1.ip"):80
		}
		chain post {
			type nat hook postrouting priority 100
			meta mark 1 masquerade
		}
	}
END
policy shop web '{podSelector: {matchLabels: {app: web}}, policyTypes: [Egress], egress: [{ports: [{port: http}]}]}'
reaches 'egress to a named port resolves it at each target' a2 'a1:80 b1:81 b3:80' 'a1:81 b1:80 a1:53u'
want_eq 'a Service is judged by its endpoint' 'local' "$(in_pod a2 "$TALK" try local=10.96.0.7:443 far=10.96.0.7:444)"
on_bg a serve-a "$TALK" serve 80
echo 192.168.77.1 >"$T/a.ip"
echo fd77::1 >"$T/a.ip6"
reaches 'a pod without a policy reaches its node' a1 a:80
reaches 'the way to its node is egress' a2 a1:80 a:80
want_eq 'a NodePort is open' port "$(on b "$TALK" try port=192.168.77.1:30080)"
policy shop db '{podSelector: {matchLabels: {app: db}}}'
wait_for 5 'both policies are in force' in_force a 2
wait_for 5 'on both nodes' in_force b 2
want_eq 'its client does not count as the node, though it is masqueraded' '' "$(must on b "$TALK" try port=192.168.77.1:30080)"
want_exit 'why follows a node to its own NodePort' 0 on a loden why 192.168.77.1 192.168.77.1:30080
want_match 'and says who answers' "^ok +arrives +$(cat "$T/a1.ip") accepts .* for 192.168.77.1" "$out"

# --- other addresses ------------------------------------------------------------------------------

link_local() {
	in_pod "$1" ip -6 -o addr show dev eth0 scope link | sed 's/.*inet6 \([^/]*\).*/\1/'
}
# sneak NODE NUMBER: tries each way from pod 3 to pod 1, and from pod 2 to pod 3
sneak() {
	in_pod "${1}3" "$TALK" send - "$(link_local "${1}1")%eth0" 53u
	in_pod "${1}3" "$TALK" send - ff02::1%eth0 5023u
	in_pod "${1}3" "$TALK" send - "10.244.$2.255" 5024u
	in_pod "${1}3" "$TALK" send "10.244.$2.1" "$(cat "$T/${1}1.ip")" 7000u
	in_pod "${1}2" "$TALK" send "10.244.$2.99" "$(cat "$T/${1}3.ip")" 7001u
	in_pod "${1}3" /usr/bin/python3 - "$(in_pod "${1}1" cat /sys/class/net/eth0/address)" "$(cat "$T/${1}3.ip")" "$(cat "$T/${1}1.ip")" <<-'END'
		import socket, struct, sys
		ip = struct.pack("!BBHIBBH4s4s", 0x45, 0, 29, 0, 64, 17, 0, *map(socket.inet_aton, sys.argv[2:]))
		total = sum(struct.unpack("!10H", ip))
		ip = ip[:10] + struct.pack("!H", ~(total + (total >> 16)) & 0xffff) + ip[12:]
		s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
		s.bind(("eth0", 0))
		tagged = bytes.fromhex(sys.argv[1].replace(":", "")) + s.getsockname()[4] + bytes.fromhex("810000000800")
		s.send(tagged + ip + struct.pack("!HHHHc", 9, 7001, 9, 0, b"?"))
		s.send(b"\xff" * 6 + s.getsockname()[4] + b"\x08\0" + ip + struct.pack("!HHHHc", 10, 7001, 9, 0, b"?"))
	END
	sleep 0.2
}
count_received() { # NODE
	grep ^7001u "$T/serve-${1}3.log" | cat "$T/serve-${1}1.log" - | wc -l
}
for n in a:1 b:2; do
	before=$(count_received "${n%:*}")
	sneak "${n%:*}" "${n#*:}"
	want_eq "${n%:*}: link-local, multicast, broadcast, VLAN 0 and false sources reach no pod" "$before" "$(count_received "${n%:*}")"
done

# --- what the node says ---------------------------------------------------------------------------

want_match 'a drop is logged with both pods and the policy' \
	'policy.dropped.* from=shop/a2 to=shop/a1 port=[0-9]+/(tcp|udp) direction=ingress policies=db why="no policy of the pod has an ingress rule' "$(agent_log a)"
want_match 'it is in the history' 'NetworkPolicy db dropped shop/a2 to shop/a1' "$(on a loden history)"
want_match 'the status counts' '^policies +on; 2 in the cluster, 2 pods isolated here; [0-9]+ packets? dropped' "$(on a loden status)"
want_eq 'no change was taken for damage' '0 0' "$(fact a .repairs) $(fact b .repairs)"
want_exit 'a plan for the same configuration is empty' 0 on a loden plan "$T/net-conf.json"
on a nft list ruleset >"$T/rules"
want_exit 'nft lists the tables as JSON' 0 on a nft -j list ruleset
want_exit 'nft loads its listing' 0 on a nft -c -f "$T/rules"
on a nft flush ruleset
reaches 'a flush is repaired' a3 'a2:80' 'a1:80 a1:53u'
want_match 'and stands in the history' 'repaired: .* changed by nft' "$(on a loden history)"

# --- explaining -----------------------------------------------------------------------------------

KUBECONFIG_FLAG=--kubeconfig-file=$KUBE_CONF/admin.conf
want_exit 'why sees the drop' 1 on a loden why ops/a3 shop/a1:81 "$KUBECONFIG_FLAG"
want_match 'it names the policy' 'to +shop/a1, isolated by db: no policy of the pod has an ingress rule' "$out"
want_match 'the packet ends there' '^BROKEN: NetworkPolicy shop/db denies ingress .*policy-denied' "$out"
echo "$out" | sed -n '/^---/,$p' >"$T/allow.yml"
want_exit 'its YAML would allow what is denied' 0 on a loden policy try "$T/allow.yml"
want_match 'says try' '^ops/a3 +shop/[ab]1 +81/tcp .* allowed +ingress: allow-ingress-' "$out"
want_exit 'the API server takes it' 0 kubectl apply -f "$T/allow.yml"
reaches 'and it allows nothing else' a3 'a1:81 b1:81' 'a1:80 a1:53u'
want_exit 'why judges the other end, too' 1 on a loden why shop/a2 shop/b1:80 "$KUBECONFIG_FLAG"
want_match 'and names the nearest rule' 'from shop/a2, isolated by web: egress rule 1 of shop/web allows this target, but not this port' "$out"
want_eq 'with YAML for each end' 2 "$(echo "$out" | grep -c '^kind: NetworkPolicy')"

pod_object ops a9 ''
pod_patch a9/status '{"status":{"phase":"Running","podIP":"10.244.1.99"}}'
want_exit 'why names a family that a pod lacks' 1 on a loden why ops/a9 "[$(cat "$T/b2.ip6")]:80" "$KUBECONFIG_FLAG"
want_match 'as the cause' '^BROKEN: ops/a9 .*no-common-family' "$out"

on_bg a held ip netns exec a3 "$TALK" hold "$(cat "$T/b2.ip")" 80
wait_for 5 'a connection is open' connection_continues held
want_exit 'flows' 0 on a loden flows
want_match 'it shows an open connection' '^ops/a3 +shop/b2 +80/tcp +[0-9]+ +open +-$' "$out"
want_match 'and a dropped one' '^ops/a3 +shop/a1 +80/tcp +[0-9]+ +DENIED +ingress: allow-ingress-[0-9a-f]+,db$' "$out"
api POST /api/v1/namespaces/shop/services '{"metadata":{"name":"web"},
	"spec":{"selector":{"app":"web"},"ports":[{"port":8080,"targetPort":"http"}]}}' >/dev/null
cat >"$T/try.yml" <<'END'
# A file as people write it.
---
apiVersion: v1
kind: ConfigMap
metadata: {name: other}
--- # the policy
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: front
spec:
  podSelector:
    matchLabels:
      app: web
  ingress:
    - from:
        - podSelector: {matchLabels: {app: monitor}}
      ports:
        - port: 8080
        - port: https
---
END
want_exit 'try finds a connection that would end' 1 on a loden policy try "$T/try.yml" -n shop
want_match 'it names it' '^ops/a3 +shop/b2 +80/tcp .* WOULD-DROP +ingress: front$' "$out"
want_exit 'and has changed nothing' 0 connection_continues held
stop held
sed 's/  ingress:/  ingres:/' "$T/try.yml" >"$T/typo.yml"
want_exit 'a misspelt key is refused' 2 on a loden policy try "$T/typo.yml"
want_match 'with its line' 'typo.yml:15:3: spec: has no such key, only podSelector, ingress, egress, policyTypes: "ingres"' "$out"
quiet kubectl apply -n shop -f "$T/try.yml"
policy shop nobody '{podSelector: {matchLabels: {app: bd}}}'
quiet kubectl -n shop run exporter --image=i --overrides='{"spec":{"nodeName":"a","hostNetwork":true}}'
policy shop hosts '{podSelector: {matchLabels: {app: web}}, policyTypes: [Egress], ingress: [{}],
	egress: [{to: [{podSelector: {matchLabels: {run: exporter}}}], ports: [{port: 9100}]},
		{to: [{ipBlock: {cidr: 10.96.0.1/32}}], ports: [{port: 443}]}]}'
wait_for 5 'six policies are in force' in_force a 6
want_match 'a finding outlives the memory of the policies' '^effect: these rules .* ingress' \
	"$(on a env MALLOC_PERTURB_=65 loden doctor --json | jq -r '"effect: " + .findings[].effect')"
want_eq 'doctor names the usual mistakes' \
	"foreign-address host-network peer-unmatched port-unnamed rules-ignored selects-nothing service-address \
service-port without-dns" \
	"$(on a loden doctor --json | jq -r '.findings[].id' | sed -n 's/^policy-//p' | sort |
		awk '!/foreign/ || !n++' | paste -sd ' ')"
quiet kubectl create namespace leaving
policy leaving nobody '{podSelector: {matchLabels: {app: bd}}}'
names_leaving() {
	must_print on a loden doctor --json | must jq -r '.findings[].cause' | grep leaving/nobody
}
wait_for 10 'doctor names a mistake in another namespace' names_leaving
quiet kubectl delete namespace leaving --wait=false # it stays, because no controller empties it
is_silent() {
	! names_leaving
}
wait_for 10 'but not once that namespace is terminating' is_silent
want_exit 'although its policy is still there' 0 kubectl -n leaving get networkpolicy nobody
policy_del leaving nobody
quiet kubectl -n shop delete -f "$T/try.yml" -f "$T/allow.yml"
policy_del shop nobody
policy_del shop hosts

# --- audit, and off -------------------------------------------------------------------------------

policy_mode audit
reaches 'audit drops nothing' a2 "$DB"
heard_more() {
	sneak b 2
	[ "$(count_received b)" -ge $((before + 7)) ]
}
before=$(count_received b)
wait_for 5 'there each of the ways around policies works' heard_more
would_drop() {
	reached a3 b1:81
	agent_log b | grep 'policy.would_drop from=[^ ]* to=shop/b1 port=81/tcp'
}
wait_for 5 'it logs what would be dropped' would_drop
wait_for 10 'the status counts it, and says how to turn it on' status_has b \
	'^policies +audit; .*; [1-9][0-9]* conn.* dropped(, and [0-9]+ multicast .* pods)?\. To enforce'
agent_stop a
pod ops a4 ''
pass 'a pod starts without the agent'
kube_agent_start a --ip-masq
wait_for 20 'the agent is back' in_force a 2
policy_mode onn
wait_for 5 'a misspelt mode is named' status_has a 'network-policy: it must be off, audit or on: "onn"'
want_eq 'and changes nothing' audit "$(fact a .network_policy.mode)"
policy_mode off
wait_for 5 'off removes the tables' no_tables a
policy_mode on
reaches 'on brings them back' a3 'a2:80' 'a1:80 b1:80'
policy_del shop
wait_for 5 'the end of the last policy leaves the address check' no_verdicts a
