#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs the generator of outages (README.md) with the options of verdicts.py. RELEASE=COMMIT tests that release.
# shellcheck disable=SC2317 # verdicts.py calls the functions
. "$(dirname "$0")/again.sh"
. "$(dirname "$0")/../../root/kube/kubelet.sh"
. "$(dirname "$0")/stock.sh"

# Replaces the process by kubeadm's DaemonSet, whose objects can be changed.
machine_proxy() {
	[ ! -e "$T/kube-proxy.yml" ] || return 0
	image_programs "$T/kube-proxy" "$KUBE_BIN/kube-proxy"
	image_iptables "$T/kube-proxy"
	image_make kube-proxy "$T/kube-proxy" kube-proxy
	machine_image "$1" "$T/images/kube-proxy.tar"
	on api "$KUBE_BIN/kubeadm" init phase addon kube-proxy --print-manifest --pod-network-cidr="$KUBE_PODS" \
		--apiserver-advertise-address="$KUBE_HOST" --kubernetes-version="$("$KUBE_BIN/kubeadm" version -o short)" |
		sed -E 's|image: .*|image: localhost/kube-proxy:1|; s|/usr/local/bin|/bin|; s|path: /lib/modules|path: /run/modules|
			s/(maxPerCore): .*/\1: 0/; s/(tcp.*Timeout): .*/\1: 0s/' >"$T/kube-proxy.yml"
	want_exit 'kube-proxy leaves the conntrack limits of the machine alone' 0 grep 'maxPerCore: 0' "$T/kube-proxy.yml"
	want_exit 'kube-proxy is installed' 0 kubectl apply -f "$T/kube-proxy.yml"
}

restart_agents() {
	kubectl -n kube-flannel delete pods -l app=flannel
	sleep 3
	kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=1m
}

# kubelet_set NODE KEY VALUE: restarts kubelet with this setting
kubelet_set() {
	sed -i "s|^$2: .*|$2: $3|" "$KUBE_CONF/kubelet-$1"
	machine_kubelet "$1" "$(kube_node "$1" '.status.addresses[0].address')"
}

# set_delegate ptp|bridge: for the new pods of all nodes
set_delegate() {
	plugin='{type: "flannel", builtinPlugins: true, delegate: {hairpinMode: true, isDefaultGateway: true}}'
	[ "$1" = bridge ] || plugin='{type: "flannel", ipam: {routes: [{dst: "0.0.0.0/0"}]}, delegate: {type: "ptp"}}'
	kubectl -n kube-flannel get configmap kube-flannel-cfg -o json |
		jq ".data[\"cni-conf.json\"] |= (fromjson | .plugins[0] = $plugin | tojson)" | kubectl replace -f -
	restart_agents
}

# reboot_node NODE
reboot_node() {
	address=$(kube_node "$1" '.status.addresses[0].address')
	machine_kill "$1"
	sleep 20 # as long as a quick machine takes
	machine_add "$1" "${address##*.}"
}

# upstream_serve [OPTION…]: an upstream name server that knows only what these options of dnsmasq give it
upstream_serve() {
	dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --bind-interfaces --local=/#/ \
		--listen-address=192.168.77.254 "$@" >>"$T/upstream.log" 2>&1 &
	echo $! >"$T/upstream.pid"
}

# Replaces the one of tests/root/kube/kubelet.sh, to add a domain with a wildcard record.
upstream_start() {
	upstream_serve --address=/example.com/203.0.113.5 --address=/wild.test/203.0.113.66
}

# power_off NODE: returns when Kubernetes has noticed
power_off() {
	machine_kill "$1"
	kubectl wait --for=condition=Ready=Unknown "node/$1" --timeout=3m
}

image_programs "$T/test" "$(command -v getent)"
upstream_start
printf 'nameserver 192.168.77.254\nsearch wild.test\n' >"$T/wildcard.conf"
stock_up "${RELEASE:-}"
# The sandbox is the nodes' gateway, and also stands in for a server on the internet.
ip address add 203.0.113.5/32 dev lo
busybox httpd -f -p 203.0.113.5:80 -h "$T/test/bin" &
stop kube-controller-manager KILL
kube_controllers_start --allocate-node-cidrs=true --cluster-cidr="$KUBE_PODS" --node-monitor-grace-period=50s
quiet kubectl create namespace tenant
quiet kubectl create service clusterip web --clusterip=10.96.0.80 --tcp=80
quiet kubectl patch service web -p '{"spec":{"type":"NodePort","ports":[{"port":80,"nodePort":30080}]}}'
# The last lines of the logs say nothing about a fault of an hour ago.
[ -n "${KEEP:-}" ] || failed_() { :; }

mkfifo "$T/requests" "$T/replies"
{
	stock_python verdicts.py "$@" && result=0 || result=$?
	echo "exit $result" >"$T/requests"
} &
while request=$(cat "$T/requests"); do
	case $request in exit*) $request ;; esac
	eval "$request" >>"$T/requests.log" 2>&1 && result=0 || result=$?
	echo "$result" >"$T/replies"
done
