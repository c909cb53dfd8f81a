# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# The shared parts of the tests of docs/install/from-cilium-or-calico.md. Source it after tests/root/kube/laptop.sh.
#
# A Service has two replicas. A client pod on each node requests it and looks up its name, and an outside host
# requests its NodePort on both nodes. A request has failed after 5 s.
NODE_PORT=30080 WEB=10.96.0.80
page docs/install/from-cilium-or-calico.md

# migration_cluster_up: a control plane and a laptop, on which `ssh NODE sudo` leads to the machine
migration_cluster_up() {
	cluster_up
	upstream_start
	quiet kubectl delete namespace/kube-flannel clusterrole/flannel clusterrolebinding/flannel
	laptop_up
	laptop_install "$LODEN_PEERS/helm" "$BUILD/kubectl-loden"
	cat >"$LAPTOP/bin/ssh" <<-END
		#!/bin/sh
		node=\$1 PATH='$PATH'
		shift 2
		exec nsenter --net --mount -t "\$(cat "$T/\$node.node")" "\$@"
	END
	chmod 755 "$LAPTOP/bin/ssh"
	image_test
	image_loden
	IMAGE=$(sed -n 's/^ *image: *//p' "$ROOT/deploy/kube-loden.yml" | head -n 1)
	mkdir "$LAPTOP/clone/build"
	ln -s "$T/manifests" "$LAPTOP/clone/build"
}

migration_machines_add() {
	echo systemd >"$T/init"
	for node_ in a:1 b:2; do
		machine_add "${node_%:*}" "${node_#*:}"
		on "${node_%:*}" mount --bind "$T/init" /proc/1/comm
	done
	wait_for 60 'the Nodes exist' kubectl get nodes a b
}

workload_add() {
	mkdir "$T/requests"
	cat >"$T/requests/client" <<-'END'
		trap exit TERM
		request() {
			case $1 in
			dns) busybox timeout 5 busybox nslookup -type=a web.default.svc.cluster.local 2>&1 | busybox grep -q 10.96.0.80 ;;
			*) printf 'GET /hostname HTTP/1.0\r\n\r\n' | busybox timeout 5 busybox nc "${1%:*}" "${1#*:}" | busybox grep -q web- ;;
			esac
		}
		while sleep 0.5; do
			for to; do
				if request "$to"; then result=ok; else result=failed; fi
				echo "$result $(busybox date +%T) $FROM $to" >>"${0%/*}/results"
			done
		done
	END
	quiet kubectl apply -f - <<-END
		apiVersion: apps/v1
		kind: Deployment
		metadata: {name: web}
		spec:
		  replicas: 2
		  selector: {matchLabels: {app: web}}
		  template:
		    metadata: {labels: {app: web}}
		    spec:
		      terminationGracePeriodSeconds: 8 # httpd serves on until then
		      containers:
		      - name: web
		        image: localhost/test:1
		        command: [httpd, -f, -h, /etc]
		        resources: {requests: {cpu: 250m}} # else it starves while Cilium compiles
		        readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 2, timeoutSeconds: 5}
		---
		apiVersion: v1
		kind: Service
		metadata: {name: web}
		spec: {type: NodePort, clusterIP: $WEB, selector: {app: web}, ports: [{port: 80, nodePort: $NODE_PORT}]}
		---
		apiVersion: policy/v1
		kind: PodDisruptionBudget
		metadata: {name: web}
		spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}
		---
		apiVersion: apps/v1
		kind: DaemonSet
		metadata: {name: client}
		spec:
		  selector: {matchLabels: {app: client}}
		  template:
		    metadata: {labels: {app: client}}
		    spec:
		      containers:
		      - name: client
		        image: localhost/test:1
		        command: [sh, /requests/client, "$WEB:80", dns]
		        resources: {requests: {cpu: 250m}}
		        env: [{name: FROM, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
		        volumeMounts: [{name: requests, mountPath: /requests}]
		      volumes: [{name: requests, hostPath: {path: $T/requests}}]
	END
	node_add out 9
	on_bg out outside env FROM=outside sh "$T/requests/client" 192.168.77.1:$NODE_PORT 192.168.77.2:$NODE_PORT
	want_workload_ready
}

want_workload_ready() {
	for workload_ in default:deployment/web default:daemonset/client kube-system:deployment/coredns; do
		want_exit "${workload_#*:} is ready" 0 kubectl -n "${workload_%:*}" rollout status "${workload_#*:}" --timeout=8m
	done
	wait_for 120 'all requests succeed' requests_recover_
}

requests_recover_() {
	: >"$T/requests/results"
	sleep 6
	all_have_succeeded_ 0 && prints_no ^failed cat "$T/requests/results"
}

# all_have_succeeded_ N: whether each of the six kinds of requests has succeeded after the Nth request
all_have_succeeded_() {
	[ "$(awk -v after="$1" 'NR > after && /^ok/ { print $3, $4 }' "$T/requests/results" | sort -u | wc -l)" -ge 6 ]
}

want_no_request_failed() { # WHEN
	wait_for 90 'all clients go on' all_have_succeeded_ "$(wc -l <"$T/requests/results")"
	want_eq "$1: none of $(wc -l <"$T/requests/results") requests has failed" '' \
		"$(must sed -n /^failed/p "$T/requests/results")"
}

# want_pods_reach_each_other: each client pings each pod, also with a packet that fills its MTU
want_pods_reach_each_other() {
	targets_=$(kubectl get pods -o json | jq -r '.items[] | select(.metadata.deletionTimestamp | not).status.podIP')
	for client_ in $(kubectl get pods -l app=client -o name); do
		# shellcheck disable=SC2016,SC2086 # expanded by the inner shell; a list
		want_exit "$client_ reaches $(echo $targets_ | xargs)" 0 kubectl exec "$client_" -- \
			sh -ec 'for to; do ping -c 1 -W 5 -s 1422 "$to"; done' ping $targets_
	done
}

# The steps of the page. They leave the output of their commands in $out.

# shellcheck disable=SC2154 # $out of run_block
step_check() { # NETWORK
	run_block 'loden check' "s|IMAGE|$IMAGE --allow-unenforced-policies|"
	want_match 'the check names the network' "present pod network is $1" "$out"
	VALUES=$(echo "$out" | grep -- '^ *--set')
}

step_install() {
	run_block 'install loden' "s|VALUES|$VALUES|"
	want_match 'all nodes are left, which is no fault' 'on 2 of 2 nodes are left' "$out"
	want_no_request_failed 'beside Loden'
}

step_install_back() {
	run_inline 'helm -n kube-flannel uninstall loden --wait'
	quiet kubectl -n kube-system delete namespace/kube-flannel pdb/migration
	page docs/install/remove.md
	run_block 'daemonset/loden-remove'
	page docs/install/from-cilium-or-calico.md
	for node_ in a b; do
		want_no_match "$node_ has no interface, table or CNI file of Loden" 'flannel|cni0|loden' \
			"$(must on $node_ sh -ec 'ip link; nft list tables; ls /etc/cni/net.d')"
	done
	want_no_request_failed 'after the rollback of the installation'
}

step_move() { # NODE FILE
	run_block 'drain NODE' "s|NODE|$1|g; s|FILE|$2|g"
	want_no_request_failed "$1 has moved"
}

step_move_back() { # NODE FILE
	run_block 'drain NODE' "s|NODE|$1|g; s|FILE.off|$2|; s|FILE|$2.off|"
	want_no_request_failed "$1 has moved back"
}

step_uninstall_cilium() {
	run_block 'uninstall cilium'
}

# kubelet_pods_ NODE: lists the pods whose directories kubelet still has
kubelet_pods_() {
	for pod_ in $(must on "$1" ls /var/log/pods); do
		if on "$1" test -e "/var/lib/kubelet/pods/${pod_##*_}"; then echo "$pod_"; fi
	done
}

step_clean() { # REGEX: of the old network's pods
	wait_for 120 "the old network's pods are gone" prints_no "$1" kubectl -n kube-system get pods -o name
	for node_ in a b; do
		# A Pod leaves the API seconds before kubelet removes it. Until then, doctor finds nothing.
		wait_for 30 "$node_'s kubelet has removed them" prints_no "$1" kubelet_pods_ $node_
		run_block 'allow=leftovers' "s|NODE|$node_|"
		want_no_match "$node_ has no such interface or chain" 'cilium_|CILIUM_|vxlan.calico|cali-' \
			"$(must on $node_ sh -c 'ip link; iptables-save')"
	done
}

# want_denied_by_loden: a new policy isolates a pod, which the clients have reached before
want_denied_by_loden() {
	quiet kubectl run isolated --image=localhost/test:1 --command -- httpd -f -h /etc
	want_exit 'a pod starts' 0 kubectl wait pod/isolated --for=condition=Ready --timeout=5m
	isolated_=$(kubectl get pod isolated -o 'jsonpath={.status.podIP}')
	wait_for 30 'a client reaches it' kubectl exec daemonset/client -- ping -c 1 -W 2 "$isolated_"
	quiet kubectl apply -f - <<-'END'
		apiVersion: networking.k8s.io/v1
		kind: NetworkPolicy
		metadata: {name: isolated}
		spec: {podSelector: {matchLabels: {run: isolated}}}
	END
	wait_for 30 'a policy keeps the client out' is_denied_ "$isolated_"
	quiet kubectl delete networkpolicy/isolated pod/isolated --grace-period=1
}

is_denied_() { # ADDRESS
	kubectl exec daemonset/client -- ping -c 1 -W 2 "$1" | grep '100% packet loss'
}

# step_enforce: the end of step 4, where the old network is still installed
step_enforce() {
	run_inline 'kubectl loden history NODE' 's|NODE|a|'
	run_block 'networkPolicy=on'
	want_denied_by_loden
	want_no_request_failed 'policies are enforced'
}

step_enforce_back() {
	run_block 'networkPolicy=on' 's/=on/=audit/g'
}

step_finish() {
	run_block 'canary=true'
	want_exit 'policies are on' 0 on_laptop 'kubectl loden status --for policies=on'
	want_no_request_failed 'at the end'
	want_no_match 'doctor finds no leftover' '\[old-|taint' "$(must_print on_laptop 'kubectl loden doctor')"
}

step_finish_back() {
	run_block 'canary=true' 's/=true/=false/; /pdb/d'
	run_block 'install loden' '/pdb/!d'
}

# move_both FILE: moves the nodes, with pods of both networks in between
move_both() {
	step_move a "$1"
	want_match 'the status names the node that is left' ' b: .*default/' "$(on_laptop 'kubectl loden status')"
	quiet kubectl delete "$(kubectl get pods -l app=web -o name | head -n 1)"
	want_exit 'a replica is replaced' 0 kubectl rollout status deployment/web --timeout=5m
	want_pods_reach_each_other
	step_move b "$1"
	want_match 'no pod is left' 'All pods have addresses from' "$(on_laptop 'kubectl loden status')"
}

step_suspend_calico() {
	run_block 'GlobalNetworkPolicy'
}

step_cilium_policies() { # MODE: "never" suspends them, and "default" undoes that
	run_block 'policyEnforcementMode' "s|cilium/cilium --version VERSION|$CILIUM_CHART|; s|never|$1|"
	want_no_request_failed "Cilium's policy mode is $1"
}

step_prepare_cilium() { # FLAGS: further ones, from the page
	[ -z "$1" ] ||
		want_exit 'the page has them' 0 grep -F -- "\`$1\`" "$ROOT/docs/install/from-cilium-or-calico.md"
	run_block 'customConf' "s|cilium/cilium --version VERSION|$CILIUM_CHART $1|
		s|BYTES|$(on a ip -j link show cilium_host | jq '.[0].mtu')|"
	want_no_request_failed 'Cilium is prepared'
}
