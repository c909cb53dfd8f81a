#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 2400
# seldom: it waits for many probes
# On a stock cluster, each outcome fails within a minute of a fault that no check knows, and recovers. Ordinary events
# are no faults. The probes leave no trace in the API server's log or in the flow history.
. "$(dirname "$0")/../kube/kubelet.sh"
. "$(dirname "$0")/../kube/outcomes-cases.sh"

outcomes_up
on b loden status

echo '--- what the probes cost'
logged=$(wc -l <"$T/kube-apiserver.log")
on b timeout 59 tcpdump -Z root -lni cni0 "host $(canary_ip b)" and not arp >"$T/packets" 2>/dev/null || :
want_match 'two rounds a minute, of twelve packets at most' '^(1[0-9]|2[0-4])$' "$(grep -c . "$T/packets")"
want_no_match 'no line in the log of the API server' 'handshake|192.168.77.[123]:' \
	"$(must tail -n +$((logged + 1)) "$T/kube-apiserver.log")"
want_no_match 'none in the live flows' 'canary|[ :/]53[ /]' "$(must kubectl loden flows | grep -v 192.168.77.254)"

echo '--- ordinary events'
kubectl apply -f - <<'END'
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny},
 spec: {podSelector: {}, policyTypes: [Ingress, Egress]}}
END
# Keeps CoreDNS on node a, so that the faults injected into b and c do not break DNS for the whole cluster.
quiet kubectl cordon b c
want_exit 'CoreDNS restarts' 0 kubectl -n kube-system rollout restart deployment/coredns
no_fault 'a default deny, and a restart of CoreDNS' 20
run b2 '"volumes":[{"name":"v","secret":{"secretName":"none"}}],
	"containers":[{"name":"b2","image":"localhost/test:1","volumeMounts":[{"name":"v","mountPath":"/v"}]}]'
# A registry that never answers.
on_bg c registry /usr/bin/python3 -c 'import socket, time
s = socket.create_server(("127.0.0.1", 5000))
time.sleep(900)'
IMAGE=127.0.0.1:5000/slow:1 run c2
run a3 '"containers":[{"name":"a3","image":"localhost/test:1","resources":{"limits":{"memory":"128m"}}}]'
no_fault 'pods wait for a volume, for an image, and with a typo' 50
want_exit 'new pods are not called ok meanwhile' 0 outcome_is b new_pods unknown
stop registry
quiet kubectl delete pods b2 c2 a3 --force
must kubectl loden flows --since=1h | tee "$T/history"
want_no_match 'the flow history has no probe' 'canary|[ :/]53[ /]' "$(must cat "$T/history" | grep -v 192.168.77.254)"
kubectl apply -f - <<'END'
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny, namespace: kube-system},
 spec: {podSelector: {}, ingress: [{from: [{namespaceSelector: {}}]}]}}
END
no_fault 'only pods may query DNS' 60
want_exit 'the canary is such a pod' 0 outcome_is b dns ok
kubectl -n kube-system patch networkpolicy deny \
	-p '{"spec": {"ingress": [{"from": [{"namespaceSelector":
		{"matchLabels": {"kubernetes.io/metadata.name": "default"}}}]}]}}'
no_fault 'only the pods of another namespace may' 70
want_eq 'so DNS is unknown' 'a policy denies the probes' "$(fact b .outcomes.dns.reason)"
quiet kubectl delete networkpolicies -A --all
kill "$(pid_of kube-apiserver)"
no_fault 'the API server shuts down' 60
stop kube-apiserver KILL
kube_api_start
no_fault 'and starts' 20
healthy 'afterwards'

echo '--- faults'
began=$(date +%s)
on b sh -c 'iptables -F; iptables -X; iptables -t nat -F; iptables -t mangle -F; iptables -t raw -F'
on c nft 'add table ip vpn; add chain ip vpn out { type filter hook postrouting priority 0; }
	add rule ip vpn out udp dport 53 drop'
# The runtime calls no plugin of ours.
stop containerd-a
cp "$T/containerd.toml" "$T/containerd.good"
sed -i 's|/opt/cni/bin|/opt/elsewhere|' "$T/containerd.toml"
machine_containerd a
run a2
fails b services 'no rule of kube-proxy translates it'
fails c dns 'cluster DNS at 10.96.0.10 does not answer'
fails a new_pods 'default/a2 has had no sandbox'
want_exit 'the readiness probe still passes' 0 on b loden status
want_match 'the metric' '^loden_outcome_ok\{outcome="services"\} 0' "$(on b curl -s --noproxy '*' 127.0.0.1:8081/metrics)"
want_exit 'kubectl loden status' 1 kubectl loden status
for text in kube-proxy 'cluster DNS' sandbox; do want_match "has: $text" "$text" "$out"; done
echo "$out"
on b loden doctor || :

echo '--- more faults'
began=$(date +%s)
machine_proxy b
on c nft 'flush chain ip vpn out; add rule ip vpn out oifname cni0 ct status dnat tcp flags syn,ack / syn,ack drop'
quiet kubectl delete pod a2 --force
stop containerd-a
sed 's|/etc/cni/net.d|/etc/cni/elsewhere|' "$T/containerd.good" >"$T/containerd.toml"
machine_containerd a
fails c services 'but the node itself can'
wait_for 30 'the runtime reads another directory' has_condition a runtime-without-network
on c nft delete table ip vpn
stop containerd-a
cp "$T/containerd.good" "$T/containerd.toml"
machine_containerd a
healthy 'without the faults'

echo '--- kubelet gets a wrong clusterDNS, while the canary still has the right one'
began=$(date +%s)
sed -i 's/^clusterDNS: .*/clusterDNS: [10.96.0.11]/' "$KUBE_CONF/kubelet-b"
machine_kubelet b 192.168.77.2
wait_for 90 'a new sandbox shows it' has_condition b cluster-dns-wrong-address
sed -i "s/^clusterDNS: .*/clusterDNS: [$KUBE_DNS]/" "$KUBE_CONF/kubelet-b"
machine_kubelet b 192.168.77.2
healthy 'after the fix'

echo '--- add-ons fail, and the agents restart'
began=$(date +%s)
stop upstream
stop kube-proxy-b KILL
kill -STOP "$(pid_of kube-proxy-c)"
quiet kubectl -n kube-flannel delete pods --all
for n in a b c; do wait_for 60 "$n is ready" settled $n; done
fails a dns 'no longer resolves names outside the cluster'
fails b services 'its health port has closed'
fails c services 'does not answer its health check'
want_exit 'kubectl loden status' 1 kubectl loden status
want_match 'it counts the nodes' 'pods reach Services: ok on 1, failing on 2$' "$out"
want_no_match 'its commands can be pasted' NODE "$out"
for n in a b c; do on $n rm /run/loden/worked-outside-names; done
on b rm /run/loden/worked-kube-proxy
kill -CONT "$(pid_of kube-proxy-c)"
healthy 'after the advice for intended changes'
want_exit 'a note remains' 0 has_condition a dns-inside-only
machine_proxy b

echo '--- a cluster without DNS'
quiet kubectl -n kube-system delete service kube-dns
began=$(date +%s)
fails b dns 'has no Service with the label'
for n in a b c; do on $n rm /run/loden/worked-cluster-local; done
wait_for 30 'after the advice, it is only unknown' outcome_is b dns unknown
want_eq 'the outcome says why' 'the cluster has no such Service' "$(fact b .outcomes.dns.reason)"
