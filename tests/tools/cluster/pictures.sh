#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Makes the pictures of the cluster report and the agent's page, and prints the README's example of `kubectl loden why`.
# All come from a cluster with three kubelets, the shipped manifest and a small application. Run it as root after
# ./dev build. It needs the Debian packages chromium and pngquant.
OUT=${OUT:-$(cd "$(dirname "$0")/../../../docs/pictures" && pwd)}
export OUT
. "$(dirname "$0")/../../root/kube/kubelet.sh"
PATH=$ROOT/deploy:$KUBE_BIN:$PATH

# workload NAME NODE TARGETS: a Deployment that serves port 80 and keeps calling its targets, and its Service
workload() {
	kubectl -n shop apply -f - <<-END
		{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1}, spec: {selector: {matchLabels: {app: $1}},
		  template: {metadata: {labels: {app: $1}}, spec: {nodeName: $2, containers: [{name: c, image: localhost/test:1,
		  command: [sh, -c, 'nc -ll -p 80 -e true & while sleep 2; do for i in $3; do nc -w 2 \$i 80; done; done']}]}}}}
		---
		{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {selector: {app: $1}, ports: [{port: 80}]}}
	END
}

# shrink NAME: stores $T/NAME.png with fewer colours
shrink() {
	pngquant --force --output "$OUT/$1.png" 32 "$T/$1.png"
	pass "$OUT/$1.png, $(wc -c <"$OUT/$1.png") bytes"
}

# page_picture NAME SCHEME: the page of node a, 900 pixels wide; SCHEME: 1 light, 0 dark
page_picture() {
	nsenter --target "$(cat "$T/a.node")" --net chromium --headless --no-sandbox --disable-gpu --no-first-run \
		--disable-background-networking --disable-component-update --disable-sync --user-data-dir="$T/browser" \
		--hide-scrollbars --blink-settings="preferredColorScheme=$2" --window-size=900,1000 \
		--screenshot="$T/$1.png" http://127.0.0.1:8081/ >"$T/browser.log" 2>&1
	shrink "$1"
}

has_flow() { # FLAGS
	kubectl loden flows -n shop --since 1h -o json "$@" | jq -e '.flows != []'
}

is_broken() {
	kubectl loden status a | grep "pod traffic to node"
}

cluster_up
upstream_start
image_test
ln -s busybox "$T/test/bin/true"
image_make test "$T/test" sleep 1000000
image_loden
for node in a:1 b:2 c:3; do machine_add "${node%:*}" "${node#*:}"; done
wait_for 60 'the Nodes exist' kubectl get nodes a b c
sed 's/^  network-policy: "on"$/&\n  flow-history: 7d/' "$T/manifests/kubeadm.yml" | quiet kubectl apply -f -
want_exit 'Loden runs' 0 kubectl loden status --wait
want_exit 'CoreDNS runs' 0 kubectl -n kube-system rollout status deployment/coredns --timeout=5m

quiet kubectl create namespace shop
kubectl -n shop apply -f - <<'END'
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: db-from-api}
spec:
  podSelector: {matchLabels: {app: db}}
  ingress: [{from: [{podSelector: {matchLabels: {app: api}}}]}]
END
workload db c ''
workload cache c ''
workload api b 'db cache'
workload cart b 'cache db'
workload web a 'api cart'
want_exit 'the application runs' 0 kubectl -n shop wait deployments --all --for=condition=Available --timeout=5m
wait_for 60 'its traffic is recorded' has_flow --from deploy/web --to deploy/cart
wait_for 60 'and so is a drop' has_flow --dropped
sleep 40 # for a few more connections, and for the probes of all paths

kubectl loden report >"$T/report.html"
HOME=$T "$ROOT/tests/support/netns/browser.py" "$T/report.html" scheme=light "shot=$T/report.png,942"
shrink report

# `ip` stays for a second, so that its name can be read.
route=$(on a ip route | awk '/dev flannel.1/ { print $1; exit }')
{ echo "route del $route" && sleep 1; } | on a ip -batch -
want_exit 'the route is repaired' 0 kubectl loden status --wait
page_picture page-works 1

# Node b gets UFW's default rules, with only the kubelet's port open.
on b iptables-nft-restore --noflush <"$ROOT/tests/support/netns/firewalls/ufw.iptables"
on b iptables-nft -A ufw-user-input -p tcp --dport 10250 -j ACCEPT
on b conntrack -D -p udp --dport 8472 >/dev/null 2>&1 || :
wait_for 60 'node a reports a fault' is_broken
page_picture page-node-silent 0

echo '$ kubectl loden why -n shop deploy/web svc/api'
kubectl loden why -n shop deploy/web svc/api || :
