#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A real node of a real cluster, with its files where kubeadm puts them. It is healthy; then its Node, kubelet,
# kube-proxy and the API server fail.
. "$(dirname "$0")/../kube/kubelet.sh"
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/kubeadm.sh"

# kubelet_start: as systemd starts it
kubelet_start() {
	machine_bg_ a kubelet "$KUBE_BIN/kubelet" --config=/var/lib/kubelet/config.yaml \
		--kubeconfig=/etc/kubernetes/kubelet.conf --hostname-override=a --node-ip=192.168.77.1
}

# dns_at ADDRESS: the server behind the Service of the cluster's DNS
dns_at() {
	kubectl apply -f - >/dev/null <<-END
		apiVersion: discovery.k8s.io/v1
		kind: EndpointSlice
		metadata: {name: dns, namespace: kube-system, labels: {kubernetes.io/service-name: kube-dns}}
		addressType: IPv4
		ports: [{name: dns, port: 53, protocol: UDP}]
		endpoints: [{addresses: [$1], conditions: {ready: true}}]
	END
}

# is_well ID: there is no such finding (any more)
is_well() {
	[ -z "$(finding "$1")" ]
}

is_sick() {
	! is_well "$1"
}

KUBE_DNS='' # this node has no pod network, and the test makes the DNS Service itself
cluster_up
image_test
machine_add a 1
stop kubelet-a
# shellcheck disable=SC2016 # expanded by the inner shell
on a sh -ec 'mkdir -p /etc/kubernetes /var/lib/kubelet
	cp "$1/kubelet-a.conf" /etc/kubernetes/kubelet.conf
	cp "$1/kubelet-a" /var/lib/kubelet/config.yaml
	echo "clusterDNS: [10.96.0.10]" >>/var/lib/kubelet/config.yaml
	echo nameserver 192.168.77.254 >/etc/resolv.conf' copy "$KUBE_CONF"
sees_programs a
kubelet_start
# As in a pod.
export KUBERNETES_SERVICE_HOST="$KUBE_SERVICE" KUBERNETES_SERVICE_PORT=443

wait_for 60 'a is in the cluster' kubectl get node a
on a sysctl -qw net.ipv4.ip_forward=1
wait_for 60 'the Service of the API server works' on a timeout 2 bash -c "exec 3<>/dev/tcp/$KUBE_SERVICE/443"
kubectl apply -f - >/dev/null <<-'END'
	apiVersion: v1
	kind: Service
	metadata: {name: kube-dns, namespace: kube-system}
	spec: {clusterIP: 10.96.0.10, ports: [{name: dns, port: 53, protocol: UDP}]}
END
wait_for 20 'the DNS has no pods' is_sick cluster-dns-without-pods
dns_at 192.168.77.99
wait_for 20 'the DNS is silent' is_sick cluster-dns-silent
want_match 'a trace names the endpoint' 'A packet trace shows.*192.168.77.99' "$(finding cluster-dns-silent)"
on_bg api dnsmasq dnsmasq --keep-in-foreground --conf-file=/dev/null --no-resolv --no-hosts --user=root --pid-file= \
	--address=/cluster.local/10.96.0.1
dns_at 192.168.77.253
wait_for 20 'the DNS answers' is_well cluster-dns-silent
sick cluster-dns-refused 'firewall/dns/inet/vpn/out' \
	on a nft 'table inet vpn { chain out { type filter hook output priority 0; udp dport 53 reject; }; }'
well cluster-dns-without-pods 'a rule that rejects DNS says nothing about endpoints'
want_exit 'without an agent, too, pods count as cut off' 4 on a loden doctor
want_eq 'a trace names the cause' firewall-drop "$(finding cluster-dns-refused | jq -r .fault)"
cure cluster-dns-refused
well cluster-dns-refused 'after the fix of that trace'
on a nft delete table inet vpn
on a loden doctor --json >"$T/doctor.json" || :
want_eq 'a healthy node lacks only the agent' 'agent-away cni-conf-missing' \
	"$(jq -r '[.findings[].id] | join(" ")' "$T/doctor.json")"
want_eq 'which causes the rest' agent-away "$(finding cni-conf-missing | jq -r .caused_by)"
want_eq 'and all others could be checked' '' \
	"$(must jq -r '.unknown[] | select(.missing | test("agent|subnet.env") | not) | "\(.id): \(.missing)"' "$T/doctor.json")"

kubectl delete node a >/dev/null
want_match 'the Node was deleted' '^api/node: 404 for a' "$(finding node-deleted | jq -r '.proof[]')"
mend node-deleted
stop kubelet-a
want_match 'kubelet does not run' refused "$(finding kubelet-not-running | jq -r '.proof[]')"

# A reboot has turned swap on. Kubelet itself refuses to run, until it has the new setting.
printf 'Filename\tType\tSize\tUsed\tPriority\n/dev/sda2\tpartition\t999420\t0\t-2\n' >"$T/swaps"
on a mount --bind "$T/swaps" /proc/swaps
on a sed -i '/^failSwapOn/d' /var/lib/kubelet/config.yaml
kubelet_start
wait "$(pid_of kubelet-a)" || :
want_match 'kubelet says so, too' 'running with swap on is not supported' "$(cat "$T/kubelet-a.log")"
want_match 'swap is the cause' '^/proc/swaps: /dev/sda2' "$(finding swap-stops-kubelet | jq -r '.proof[]')"
want_eq 'and kubelet-not-running its effect' swap-stops-kubelet "$(finding kubelet-not-running | jq -r .caused_by)"
mend swap-stops-kubelet
kubelet_start
wait_for 60 'kubelet runs beside swap' is_well kubelet-not-running
well swap-stops-kubelet 'it is the cause of nothing'
wait_for 60 'the Node is there again' is_well node-deleted

stop kube-proxy-a
stop kubelet-a # it would remove the directories of an unknown pod
sick kube-proxy-missing '^kube-proxy/pod: ' \
	on a mkdir -p /var/log/pods/kube-system_kube-proxy-x7k2p_7d9f /var/lib/kubelet/pods/7d9f
well service-address-dead 'although its old rules work'
on a rmdir /var/lib/kubelet/pods/7d9f
kubelet_start
on a nft flush ruleset
want_match 'kube-proxy is missing' '10.96.0.1 port 443' "$(finding kube-proxy-missing | jq -r '.proof[]')"

kube_cut a
want_match 'the API server is out of reach' '253:6443: silent' "$(finding api-unreachable | jq -r '.proof[]')"
kube_mend a
wait_for 10 'it is back' is_well api-unreachable
stop kube-apiserver KILL
want_match 'the API server has ended' '253:6443: refused' "$(finding api-refuses | jq -r '.proof[]')"
