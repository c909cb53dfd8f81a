#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# seldom: it needs two more kubelets, and tests/quick/doctor has the verdicts
# timeout: 1200
# Doctor and `why` judge by the packets of real pods: DNS faults, tenants' settings, a proxy or a second interface in
# the pod, and a Service that leads nowhere. CoreDNS runs on a, and the clients on b.
. "$(dirname "$0")/../kube/kubelet.sh"

PATH=$ROOT/deploy:$KUBE_BIN:$PATH PROBE=$BUILD/tests/netns/tcp_probe

# start_pod NAME [SPEC]: on the node that its name begins with. SPEC is more JSON, after a comma.
start_pod() {
	quiet kubectl run "$1" --image=localhost/test:1 --command \
		--overrides="{\"spec\":{\"nodeName\":\"${1%?}\",\"terminationGracePeriodSeconds\":1${2:-}}}" -- \
		tcp_probe serve 80 "$1"
	quiet kubectl wait pod "$1" --for=condition=Ready --timeout=4m
	name_pod "$1"
}
# set_policy NAMESPACE SPEC
set_policy() {
	printf '%s\n' --- "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p}, spec: $2}" |
		quiet kubectl -n "$1" apply -f -
}
# serve_dns NAME NODE ADDRESS: an upstream server, with a wildcard below home.example
serve_dns() {
	on_bg "$2" "$1" dnsmasq -k -u root -C /dev/null --pid-file= --no-resolv --no-hosts --bind-interfaces \
		--listen-address="$3" --address=/#/ --address=/example.com/203.0.113.5 \
		--address=/home.example/203.0.113.99
}
has_fact() { kubectl loden doctor b --facts | grep -E "$1"; }
# want_doctor WHAT CODE REGEX: its exit code on b, and its first finding
want_doctor() {
	want_exit "$1" "$2" kubectl loden doctor b
	printf '%s\n' "$out"
	want_match "$3" "$3" "$(printf '%s\n' "$out" | grep -Em1 '^[A-Z]+: |nothing wrong')"
}
# want_why CODE REGEX ARGUMENT…: its exit code, and its first line, which is the only verdict
want_why() {
	code=$1 regex=$2
	shift 2
	want_exit "why $*" "$code" kubectl loden why "$@"
	printf '%s\n' "$out"
	report=$(printf '%s\n' "$out" | sed '/^Starting temporary/d; /^Doctor /,$d')
	want_match "$regex" "$regex" "$(printf '%s\n' "$report" | head -n 1)"
	want_eq 'one verdict' 1 "$(printf '%s\n' "$report" | grep -cE '^(OK|BROKEN|NOT SURE): ')"
}
set_cluster_dns() { sed -i "s/^clusterDNS: .*/clusterDNS: [$1]/" "$KUBE_CONF/kubelet-b"; }

cluster_up
image_programs "$T/test" "$PROBE"
image_test
image_loden
serve_dns upstream api 192.168.77.253
echo nameserver 192.168.77.253 >"$T/resolv.conf"
quiet kubectl -n kube-system patch deployment coredns \
	-p '{"spec":{"replicas":1,"template":{"spec":{"nodeSelector":{"kubernetes.io/hostname":"a"}}}}}'
quiet kubectl apply -f "$T/manifests/kubeadm.yml"
# Doctor would ask from the canary, and never from the pods of these tenants.
quiet kubectl -n kube-flannel delete daemonsets -l loden-part=canary
machine_add a 1
machine_add b 2
on b cp "$T/resolv.conf" /etc/resolv.conf
for node in a b; do wait_for 120 "$node is ready" settled $node; done
quiet kubectl -n kube-system rollout status deployment coredns --timeout=4m
start_pod a1
quiet kubectl expose pod a1 --name=web --port=80

echo "--- a tenant's dnsConfig"
start_pod b2 ',"dnsConfig":{"searches":["home.example"]}'
start_pod b3 ',"dnsPolicy":"None","dnsConfig":{"nameservers":["192.168.77.99"]}'
start_pod b1
B1=$(cat "$T/b1.ip")
wait_for 60 'the pod with the defaults is asked' has_fact "^dns/inside/$B1 rcode 0"
want_doctor 'the others are no fault' 0 'nothing wrong'
want_why 0 '^OK: ' b1 web:80
want_why 3 dns-not-tested b1 web:80 --quick
want_why 0 '^OK: a probe with the address' b1 "$(cat "$T/a1.ip"):80" --quick

echo "--- the node does not probe a tenant's nameserver past its policy"
on api ip address add 192.168.77.99/24 dev eth0
on api nft 'table ip chosen { chain in { type filter hook input priority 0; ip daddr 192.168.77.99 counter drop; }; }'
set_policy default '{podSelector: {matchLabels: {run: b3}}, policyTypes: [Egress]}'
want_why 1 policy-denied b3 www.example.org:80
want_match 'nothing has arrived' 'packets 0 ' "$(on api nft list table ip chosen)"
quiet kubectl delete networkpolicy p
want_why 1 '^BROKEN: ' b3 www.example.org:80
want_match 'without the policy, the node compares' 'probe/near ' \
	"$(must_print on b loden why "$(cat "$T/b3.ip")" www.example.org:80 --facts)"

echo '--- pods of two namespaces drop their own queries'
quiet kubectl create namespace other
quiet kubectl config set-context --current --namespace=other
wait_for 30 'it has a ServiceAccount' kubectl get serviceaccount default
start_pod b7
quiet kubectl config set-context --current --namespace=default
for name in b1 b7; do
	in_pod $name nft 'table ip own { chain in { type filter hook input priority 0; udp sport 53 drop; }; }'
done
want_exit 'that is no fault of the node' 0 kubectl loden doctor b
want_match 'but a hint' 'HINT: .*pod-dns-fails' "$out"
in_pod b1 nft delete table ip own
quiet kubectl -n other delete pod b7

echo '--- policies'
set_policy kube-system '{podSelector: {}, ingress: [{from: [{namespaceSelector: {}}]}]}'
wait_for 60 'the node may not ask' has_fact '^dns/denied/node ingress'
want_doctor 'but pods may' 0 'nothing wrong'
set_policy default '{podSelector: {}, policyTypes: [Egress]}'
wait_for 60 'the pod may not ask either' has_fact "^dns/denied/$B1 egress"
want_no_match 'which is no fault' '^(BROKEN|FAULT)' "$(must_print kubectl loden doctor b)"
quiet kubectl delete networkpolicy p
set_policy kube-system '{podSelector: {}}'
want_why 1 '^BROKEN: .*policy-denied' b1 web:80
want_doctor 'DNS is denied to all' 4 cluster-dns-denied
quiet kubectl -n kube-system delete networkpolicy p

echo '--- a proxy in the pod, whose port a policy allows'
in_pod b1 nft 'table ip mesh { chain out { type nat hook output priority -100; tcp dport 80 redirect to 15001; }; }'
on_bg b proxy ip netns exec b1 "$PROBE" serve 15001
want_why 3 '^NOT SURE: .*intercepted' b1 a1:80
set_policy default '{podSelector: {matchLabels: {run: a1}}, ingress: [{ports: [{port: 15008}]}]}'
want_why 3 '^NOT SURE: .*intercepted' b1 a1:80
quiet kubectl delete networkpolicy p
in_pod b1 nft delete table ip mesh
stop proxy

echo '--- a second interface leads to Services'
on b ip link add net1 link eth0 netns b1 type macvlan
in_pod b1 sh -ec 'ip address add 192.168.77.50/24 dev net1; ip link set net1 up
	ip route add 10.96.0.0/12 via 192.168.77.254'
want_why 1 '^BROKEN: .*pod-route-conflict' b1 svc/web:80
want_why 3 '^NOT SURE: a probe with' b1 a1:80 --quick
want_match '--quick sees the interface' 'It has a second interface' "$out"
in_pod b1 ip route delete 10.96.0.0/12
want_why 3 '^NOT SURE: ' b1 "$(kubectl get service web -o 'jsonpath={.spec.clusterIP}'):80" --quick
want_match 'also for a Service' 'It has a second interface' "$out"
in_pod b1 ip link delete net1

echo '--- a mesh has marked the pod'
quiet kubectl annotate pod b1 ambient.istio.io/redirection=enabled
for client in b1 "$B1"; do
	want_why 3 '^NOT SURE: a probe with' "$client" a1:80 --quick
	want_match '--quick sees the mark' 'It has a sidecar or a mesh' "$out"
done
want_why 0 '^OK: a probe with' "$(cat "$T/b2.ip")" a1:80 --quick
want_why 0 '^OK: pod/default/b1 reaches' b1 a1:80
quiet kubectl annotate pod b1 ambient.istio.io/redirection-

echo "--- a hostPort takes the node's resolver"
serve_dns stub b 127.0.0.53
on b sh -c 'echo nameserver 127.0.0.53 >/etc/resolv.conf'
quiet kubectl run b4 --image=localhost/test:1 --overrides='{"spec":{"nodeName":"b","terminationGracePeriodSeconds":1,
	"containers":[{"name":"b4","image":"localhost/test:1","command":["tcp_probe","serve","80"],
	"ports":[{"containerPort":53,"hostPort":53,"protocol":"UDP"}]}]}}'
quiet kubectl wait pod b4 --for=condition=Ready --timeout=4m
want_doctor 'it no longer answers' 3 node-resolver-dead
want_why 1 '^BROKEN: ' node/b www.example.org:80
want_match 'why names the hostPort' hostPort "$report"
want_match 'and its fix' hostIP "$report"
quiet kubectl delete pod b4

echo '--- the node has a wildcard search domain'
quiet kubectl delete pod b1
echo search home.example >>"$T/resolv.conf"
want_doctor 'so its pods have it' 3 'home.example .*dns-search-wildcard'
echo nameserver 192.168.77.253 >"$T/resolv.conf"

echo '--- clusterDNS'
set_cluster_dns 169.254.20.10
want_doctor 'a cache that does not run' 4 dns-cache-dead
set_cluster_dns 10.96.0.53
start_pod b5
# shellcheck disable=SC2016 # expanded in the pod
kubectl exec b5 -- sh -c 'conf=$(sed s/10.96.0.10/10.96.0.53/ /etc/resolv.conf); echo "$conf" >/etc/resolv.conf'
want_doctor 'an address without a Service' 4 '10.96.0.53.* 10.96.0.10 .*cluster-dns-wrong-address'
want_why 1 dns-wrong-server b5 web:80
set_cluster_dns 10.96.0.10

echo '--- the upstream server takes 1.5 s'
start_pod b6
stop upstream
serve_dns upstream api 127.0.0.1
on_bg api slow /usr/bin/python3 -c 'import socket, socketserver, time
def relay(request, client, _):
    time.sleep(1.5)
    s = socket.socket(type=socket.SOCK_DGRAM)
    s.sendto(request[0], ("127.0.0.1", 53))
    request[1].sendto(s.recv(4096), client)
socketserver.ThreadingUDPServer(("192.168.77.253", 53), relay).serve_forever()'
sleep 6 # CoreDNS caches the answer for 5 s
want_exit 'doctor waits for it' 0 has_fact '^dns/outside/10\..* rcode 0'
want_match 'so does why' 'slow.example.com rcode 0' \
	"$(must_print on b loden why "$(cat "$T/b6.ip")" slow.example.com:80 --facts)"

echo '--- the upstream server moves'
on api nft 'table ip old { chain in { type filter hook input priority 0; udp dport 53 drop; }; }'
serve_dns moved a 192.168.77.1
echo nameserver 192.168.77.1 >"$T/resolv.conf"
wait_for 60 'CoreDNS keeps the old one' has_fact '^dns/outside/node (silent|rcode 2)'
want_doctor 'which is a fault' 3 cluster-dns-upstream
want_why 1 '^BROKEN: .*external' b6 www.example.org:80
want_match 'it names the old server' 'still uses 192.168.77.253' "$report"
want_match 'and reads the Corefile' '^ +forward \. /etc/resolv.conf' "$out"
on api nft delete table ip old

echo '--- the Service of the API server leads to an unreachable address'
on b nft 'table ip vpn { chain out { type nat hook output priority -110; ip daddr 10.96.0.1 dnat to 203.0.113.9; }; }'
want_doctor 'it is dead' 4 service-address-dead
want_match 'doctor names the address' 203.0.113.9 "$out"
want_no_match 'and no restart' crictl "$out"
out=$(must_print kubectl loden why b6 svc/kubernetes:443)
printf '%s\n' "$out"
want_match 'so does why, although it cannot ask the API server there' 203.0.113.9 "$out"
