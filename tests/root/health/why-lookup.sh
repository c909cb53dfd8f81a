#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `loden why` looks a name up as the pod does, and does not say ok if its programs would not get there.
. "$(dirname "$0")/../kube/policies.sh"
. "$ROOT/tests/root/sick/why.sh"

kube_up
kube_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
node_add a 1
kube_node_add a 10.244.1.0/24
kube_node_add b 10.244.2.0/24
kube_agent_start a --probe-name=wiki.corp.example
wait_for 30 'a is ready' on a loden status
# Replaces that of tests/root/sick/why.sh, so that it can look up names.
why() { on a loden why --kubeconfig-file="$KUBE_CONF/admin.conf" "$@"; }

# The process of a1 has these two files of its own.
write_resolv_conf() { printf 'search default.svc.cluster.local svc.cluster.local %s\nnameserver %s\noptions ndots:5\n' "${2:-}" "$1" >"$T/conf"; }
: >"$T/hosts"
for pod in a1 a2; do
	pod_add a $pod
	kubectl run $pod --image=i --overrides='{"spec":{"nodeName":"a"}}' >/dev/null
	kubectl patch pod $pod --subresource=status -p "{\"status\":{\"phase\":\"Running\",\"podIP\":\"$(cat "$T/$pod.ip")\"}}" >/dev/null
done
B=$(cat "$T/a2.ip")
write_resolv_conf "$B"
on_bg a client ip netns exec a1 sh -ec "mount --bind $T/conf /etc/resolv.conf; mount --bind $T/hosts /etc/hosts
	touch $T/runs; exec sleep 1000"
on_bg a web ip netns exec a2 "$BUILD/tests/netns/tcp_probe" serve 81
# shellcheck disable=SC2046 # a list
on_bg a dns ip netns exec a2 dnsmasq -k -u root -C /dev/null --pid-file= --no-resolv --no-hosts --address=/#/ \
	--host-record=web.default.svc.cluster.local,10.96.0.50 "--host-record=www.example.org,$B" --address=/lan/192.168.77.99 \
	--cname=far.default.svc,www.example.org --log-queries "--log-facility=$T/queries" \
	$(seq -f --host-record=big.example.org,192.168.77.%g 100 150)
kubectl create service clusterip web --clusterip=10.96.0.50 --tcp=81 >/dev/null
api POST /apis/discovery.k8s.io/v1/namespaces/default/endpointslices '{"metadata":{"name":"web",
	"labels":{"kubernetes.io/service-name":"web"}},"addressType":"IPv4","ports":[{"name":"81","port":81}],
	"endpoints":[{"addresses":["'"$B"'"]}]}' >/dev/null
on a nft "table ip proxy { chain c { type nat hook prerouting priority -100; ip daddr 10.96.0.50 dnat to $B; }; }"
on a sysctl -qw net.bridge.bridge-nf-call-iptables=1
wait_for 10 'a1 runs' test -e "$T/runs"
wait_for 10 'a2 listens' in_pod a2 sh -c 'ss -Hltn | grep -q :53 && ss -Hltn | grep -q :81'

want_exit 'a Service' 0 why a1 web:81
want_match 'its name is looked up' '^ok +DNS +web resolves to 10.96.0.50$' "$out"
want_verdict 0 "^www.example.org resolves to $B\. " why a1 www.example.org:81
finds 1 dns-no-record no.example.org why a1 no.example.org:81
echo '10.96.0.7 old web' >"$T/hosts"
finds 1 dns-wrong-address '10.96.0.7 .*/etc/hosts' why a1 web:81
echo "$B web" >"$T/hosts"
finds 3 dns-wrong-address "$B .*/etc/hosts" why a1 web:81
: >"$T/hosts"
in_pod a2 nft 'table ip x { chain c { type filter hook input priority 0; udp dport 53 drop; }; }'
finds 1 firewall-drop "web.default.svc .* ip x c" why a1 svc/web:81
in_pod a2 nft 'delete table ip x; table ip x { chain c { type filter hook input priority 0; tcp dport 53 drop; }; }'
finds 1 firewall-drop 'big.example.org over TCP.* ip x c' why a1 big.example.org:81
in_pod a2 nft delete table ip x
want_match 'a large answer' 'big.example.org rcode 0 address' "$(why a1 big.example.org:81 --facts)"
write_resolv_conf "$B" lan
finds 1 dns-search-wildcard 'www.example.org.lan .*192.168.77.99' why a1 www.example.org:81
kubectl create service clusterip other --clusterip=10.96.0.51 --tcp=81 >/dev/null
write_resolv_conf 10.96.0.51
finds 1 dns-wrong-server default/other why a1 www.example.org:81
on a ip route replace default via 192.168.77.254
ip route add blackhole 10.96.0.10
write_resolv_conf 10.96.0.10
finds 1 dns-wrong-server 10.96.0.10 why a1 www.example.org:81
kubectl run dns --image=i --overrides='{"spec":{"nodeName":"a","dnsPolicy":"Default"}}' >/dev/null
kubectl patch pod dns --subresource=status -p "{\"status\":{\"phase\":\"Running\",\"podIP\":\"$(cat "$T/a1.ip")\"}}" >/dev/null
printf 'nameserver %s\n' "$B" 10.96.0.10 >"$T/conf"
finds 3 dns-secondary-silent 10.96.0.10 why dns www.example.org:81
kubectl delete pod dns --force 2>/dev/null >&2
write_resolv_conf 169.254.20.10
finds 1 node-local-dns-missing 169.254.20.10 why a1 web:81
printf 'search default.cluster.local\nnameserver %s\n' "$B" >"$T/conf"
finds 1 dns-no-search-domains ' default.cluster.local$' why a1 web:81
write_resolv_conf 127.0.0.53
finds 1 dns-server-loopback 127.0.0.53 why a1 www.example.org:81
write_resolv_conf "$B"

echo '--- the outside name that a DNS Service is asked for'
kubectl create service clusterip names --clusterip=10.96.0.52 --tcp=53 --dry-run=client -o json |
	jq '.spec.ports[0].protocol = "UDP"' | quiet kubectl create -f -
api POST /apis/discovery.k8s.io/v1/namespaces/default/endpointslices '{"metadata":{"name":"names",
	"labels":{"kubernetes.io/service-name":"names"}},"addressType":"IPv4","ports":[{"name":"53","port":53,"protocol":"UDP"}],
	"endpoints":[{"addresses":["'"$B"'"]}]}' >/dev/null
on a nft add rule ip proxy c ip daddr 10.96.0.52 dnat to "$B"
# outside_names [FLAG]: prints those that `why` queries
outside_names() {
	: >"$T/queries"
	must_print why a1 10.96.0.52:53/udp "$@" >"$T/printed"
	sed -n '/\.svc/d; s/.*query\[A*\] \([^ ]*\) .*/\1/p' "$T/queries" | sort -u | paste -sd ' '
}
want_eq "it is the agent's" wiki.corp.example "$(outside_names)"
want_eq 'or none' '' "$(outside_names --probe-name=off)"

echo "--- a pod's name under a Service"
kubectl create service clusterip db --clusterip=None --tcp=81 >/dev/null
want_verdict 2 'there is no Service default/a2' why a1 a2.default.svc:81
want_match 'but a pod' '^a2 is a pod, and pod names alone do not resolve' "$out"
finds 1 dns-pod-subdomain 'pod a2' why a1 a2.db:81
kubectl run db-0 --image=i --overrides='{"spec":{"nodeName":"a","hostname":"db-0","subdomain":"db"}}' >/dev/null
kubectl patch pod db-0 --subresource=status -p "{\"status\":{\"phase\":\"Running\",\"podIP\":\"$B\"}}" >/dev/null
finds 1 dns-pod-unselected app=db why a1 db-0.db.default:81
kubectl label pod db-0 app=db >/dev/null
finds 1 dns-no-record db-0.db why a1 db-0.db:81
api POST /apis/discovery.k8s.io/v1/namespaces/default/endpointslices '{"metadata":{"name":"db",
	"labels":{"kubernetes.io/service-name":"db"}},"addressType":"IPv4","endpoints":[{"addresses":["'"$B"'"],
	"hostname":"db-0","conditions":{"ready":false},"targetRef":{"kind":"Pod","name":"db-0"}}]}' >/dev/null
finds 1 dns-pod-not-ready publishNotReadyAddresses why a1 db-0.db.default.svc.cluster.local:81

echo '--- an ExternalName'
kubectl create service externalname far --external-name=www.example.org >/dev/null
kubectl create service externalname short --external-name=web.default >/dev/null
want_verdict 0 '^Service default/far is an ExternalName for www.example.org. ' why a1 far:81
want_match 'its address is asked' "^ok +arrives +$B accepts" "$out"
finds 1 dns-no-record 'web.default. ' why a1 svc/short:81
kubectl create service externalname unknown --external-name=www.example.org >/dev/null
finds 3 dns-no-record unknown.default.svc why a1 unknown:81

echo '--- a load balancer without an address'
kubectl patch service web -p '{"spec":{"type":"LoadBalancer"}}' >/dev/null
finds 1 service-balancer-pending default/web why 192.168.77.254 svc/web:81
want_verdict 0 '^For external clients, the load balancer .* is pending' why a1 web:81
kubectl patch service web --subresource=status -p '{"status":{"loadBalancer":{"ingress":[{"hostname":"lb.example.org"}]}}}' >/dev/null
want_verdict 0 '^Service default/web' why a1 web:81

echo "--- the node's own files"
on a sh -ec "echo '192.168.77.98 a' >$T/node-hosts; mount --bind $T/node-hosts /etc/hosts"
on_bg a own "$BUILD/tests/netns/tcp_probe" serve 82
wait_for 10 'the node listens' on a "$BUILD/tests/netns/tcp_probe" ask 192.168.77.1 82
finds 1 dns-wrong-address '192.168.77.98 .*/etc/hosts.* 192.168.77.1' why a:82

on_bg a plain "$BUILD/tests/netns/tcp_probe" serve 10250
wait_for 10 'the node listens' on a sh -c 'ss -Hltn | grep -q :10250'
want_verdict 3 'a does not resolve.*dns-no-record' why a1 a:10250
want_match 'beside a doubt about the program' '^[?] +server ' "$out"

echo "--- a pod in the node's network has a resolv.conf of its own"
on_bg a hosted unshare --mount sh -ec "mount --bind $T/conf /etc/resolv.conf; touch $T/hosted; exec sleep 1000"
wait_for 10 'it runs' test -e "$T/hosted"
kubectl run h1 --image=i --overrides='{"spec":{"nodeName":"a","hostNetwork":true,"dnsPolicy":"ClusterFirstWithHostNet"}}' >/dev/null
kubectl patch pod h1 --subresource=status -p '{"status":{"phase":"Running","podIP":"192.168.77.1"}}' >/dev/null
want_verdict 0 "^www.example.org resolves to $B\. " why h1 www.example.org:81
stop hosted
on a sh -ec "echo 'nameserver $B' >$T/node-conf; mount --bind $T/node-conf /etc/resolv.conf"
kubectl run h2 --image=i --overrides='{"spec":{"nodeName":"a","hostNetwork":true}}' >/dev/null
kubectl patch pod h2 --subresource=status -p '{"status":{"phase":"Running","podIP":"192.168.77.1"}}' >/dev/null
on a nft "add chain ip proxy o { type nat hook output priority -100; }; add rule ip proxy o ip daddr 10.96.0.50 dnat to $B"
finds 1 dns-pod-policy hostNetwork why h2 web:81

echo '--- names that are keywords of the facts'
kubectl run dns --image=i --overrides='{"spec":{"nodeName":"a","hostname":"dns","subdomain":"host"}}' >/dev/null
kubectl patch pod dns --subresource=status -p "{\"status\":{\"phase\":\"Running\",\"podIP\":\"$(cat "$T/a1.ip")\"}}" >/dev/null
write_resolv_conf "$B" cluster.local
want_exit 'change nothing' 0 why dns svc/web:81 --json
want_eq 'and the name is looked up' 'ok null DNS' "$(printf '%s\n' "$out" | jq -r '.result, .cause, .hops[-1].stage' | xargs)"
finds 0 null '' why dns "$B:53/udp"

echo '--- a proxy in the spec'
kubectl run a3 --image=i --overrides='{"spec":{"nodeName":"a"}}' --env=HTTPS_PROXY=http://ann:secret@proxy --env=NO_PROXY=.svc >/dev/null
kubectl patch pod a3 --subresource=status -p "{\"status\":{\"phase\":\"Running\",\"podIP\":\"$(cat "$T/a1.ip")\"}}" >/dev/null
want_exit 'it does not take the Service' 0 why a3 web:81
finds 3 http-proxy "HTTPS_PROXY.* $B" why a3 a2:81
want_no_match 'its password stays out' secret "$(must_print why a3 a2:81 --facts)"

echo '--- a wrong neighbour entry, which NAT on the bridge does not mind'
in_pod a1 ip neigh replace 10.244.1.1 dev eth0 lladdr 02:00:00:00:00:99 nud permanent
want_verdict 1 'permanent .*10.244.1.1 .*02:00:00:00:00:99' why a1 192.168.77.254:81
in_pod a1 ip neigh del 10.244.1.1 dev eth0

echo "--- a pod whose address is not Loden's"
in_pod a1 sh -c 'ip address add 172.30.0.5/32 dev eth0; ip route replace 10.244.1.0/24 dev eth0 src 172.30.0.5'
kubectl run a4 --image=i --overrides='{"spec":{"nodeName":"a"}}' >/dev/null
kubectl patch pod a4 --subresource=status -p '{"status":{"phase":"Running","podIP":"172.30.0.5"}}' >/dev/null
finds 1 pod-ip-outside-cidr 'default/a4 has 172.30.0.5' why a4 a2:81
cp -a /etc "$T/etc" && rm -rf "$T/etc/cni" && mkdir -p "$T/etc/cni/net.d"
echo '{"name":"cbr0","cniVersion":"1.0.0","plugins":[{"type":"flannel"}]}' >"$T/etc/cni/net.d/10-flannel.conflist"
on a mount --bind "$T/etc" /etc
want_match 'doctor has looked' "doctor's checks of this node find no cause" "$(why a4 a2:81 || :)"
echo '{"name":"podman","cniVersion":"1.0.0","plugins":[{"type":"bridge"}]}' >"$T/etc/cni/net.d/00-podman.conflist"
want_match 'and names the file' '00-podman.conflist.*cni-conf-of-others' "$(why a4 a2:81 || :)"
on a umount /etc
in_pod a2 ip route add 172.30.0.5 dev eth0
on a ip route add 172.30.0.5 dev cni0
want_verdict 0 'default/a4 has 172.30.0.5' why a4 a2:81
in_pod a1 ip route replace 10.244.1.0/24 dev eth0

echo '--- two Nodes have one address'
kubectl patch node b --subresource=status -p '{"status":{"addresses":[{"type":"InternalIP","address":"192.168.77.1"}]}}' >/dev/null
finds 1 node-address-shared 'node b' why a1 node/b:81
