#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Kubernetes' own end-to-end tests for networks, on two machines with real kubelets and Loden.
#
#	conformance.sh TALLY [REGEX]
#	conformance.sh TALLY sig-network	all tests of [sig-network] that two nodes can run
#	conformance.sh TALLY cyclonus [TAG…]	its generated cases for NetworkPolicies: all, or those with a tag
#	conformance.sh TALLY cluster-policy [REGEX]	the tests of sigs.k8s.io/network-policy-api
#
# REGEX chooses tests by their names (default: below). Their results are in TALLY, as those of tests/run,
# and all that they say is in $BUILD/conformance.log. KUBE_FAMILY=4 or 6: a single-stack cluster.
# KUBE_ADD_IPV6=1: a cluster that begins with IPv4, and gets IPv6 as docs/add-ipv6.md says.
# KUBE_PASS_ALL=1: under a ClusterNetworkPolicy of the tier Admin that passes everything, and so must change no verdict.
#
# The images of the tests are not to be had without a registry. One image takes their place: with the
# real agnhost and CoreDNS, and Debian's programs instead of Alpine's.
export KUBE_FAMILY="${KUBE_FAMILY:-46}" KUBERNETES="${KUBERNETES:-newest}" # as e2e.test
[ -z "${KUBE_ADD_IPV6:-}" ] || KUBE_FAMILY=4
runner=ginkgo
[ "${2:-}" != cyclonus ] || runner=cyclonus
programs=$runner
[ "${2:-}" != cluster-policy ] || runner=cluster_policy programs='policy-crds policy-suite'
[ -z "${KUBE_PASS_ALL:-}" ] || programs="$programs policy-crds"
# shellcheck disable=SC2086 # a list
"$(dirname "$0")/../../support/peers/build.sh" agnhost coredns e2e.test $programs || exit 1
. "$(dirname "$0")/../../root/kube/kubelet.sh"
. "$(dirname "$0")/../../tools/policy-suite.sh"
KUBE_DNS=${KUBE_SERVICE}0 # CoreDNS without an upstream server, which the sandbox lacks
E2E=$LODEN_PEERS/e2e.test
tally=$1 focus=${2:-'\[sig-network\].*\[Conformance\]|\[Feature:IPv6DualStack\]'}
# SCTP needs a kernel module, and the others the Internet.
overlay=dual-stack skip='\[Feature:(SCTPConnectivity|Networking-)'
[ "$KUBE_FAMILY" != 6 ] || overlay=ipv6-only
[ "$KUBE_FAMILY" = 46 ] || [ -n "${KUBE_ADD_IPV6:-}" ] || skip="$skip|IPv6DualStack"
if [ "$focus" = sig-network ]; then
	# These need SSH, a load balancer, a cloud, SCTP, or 10,000 Services.
	focus='\[sig-network\]' skip="$skip"'|\[(Disruptive|Provider:|Feature:(LoadBalancer|PerformanceDNS))|SCTP'
	# The first three need images that only a registry has. The last one needs a public name server.
	skip="$skip|invalid conntrack state bug|TCP CLOSE_WAIT timeout|pull an image from a registry|Forward PTR lookup"
fi

has_sctp() {
	python3 -c 'import socket; socket.socket(proto=socket.IPPROTO_SCTP)' 2>/dev/null
}

# image_e2e: makes localhost/e2e:1
image_e2e() {
	mkdir -p "$T/e2e/etc" "$T/e2e/tmp" "$T/e2e/uploads"
	cp "$LODEN_PEERS/agnhost" "$LODEN_PEERS/coredns" "$T/e2e"
	# The pods of cluster-policy must get ready, also if their SCTP server cannot start.
	if [ $runner = cluster_policy ] && ! has_sctp; then
		mv "$T/e2e/agnhost" "$T/e2e/agnhost.real"
		# shellcheck disable=SC2016 # expanded in the pod
		printf '#!/bin/sh\n[ "$1" != porter ] || set -- pause\nexec /agnhost.real "$@"\n' >"$T/e2e/agnhost"
		chmod +x "$T/e2e/agnhost"
	fi
	for program in bash curl dig getent nc nslookup wget; do
		image_programs "$T/e2e" "$(command -v $program)"
	done
	# Without this cache, the loader finds no library outside its default directories, such as those of a newer GCC.
	cp /etc/ld.so.cache "$T/e2e/etc"
	# As a shell, busybox would run its own nc, which knows no UDP.
	ln -s bash "$T/e2e/bin/sh"
	cp "$(command -v busybox)" "$T/e2e/bin"
	for program in $(busybox --list); do
		[ -e "$T/e2e/bin/$program" ] || ln -s busybox "$T/e2e/bin/$program"
	done
	echo 'hosts: files dns' >"$T/e2e/etc/nsswitch.conf"
	ca localhost
	cp "$C/localhost.key" "$T/e2e"
	cp "$C/localhost.pem" "$T/e2e/localhost.crt"
	image_make e2e "$T/e2e" /agnhost pause
}

manifest() {
	if [ "$KUBE_FAMILY" = 4 ]; then
		cat "$ROOT/deploy/kube-loden.yml"
	else
		folders=$(realpath --relative-to="$T" "$ROOT/deploy/kustomize")
		printf 'resources: [%s]\ncomponents: [%s, %s]\n' "$folders/$overlay" "$folders/new-cluster" "$folders/canary" \
			>"$T/kustomization.yaml"
		kubectl kustomize "$T"
	fi
}

# add_ipv6: the Nodes keep their single podCIDR, and CoreDNS its single address
add_ipv6() {
	dual_stack a 1
	dual_stack b 2
	kubectl -n kube-flannel get configmap kube-flannel-cfg -o json | jq '.data["net-conf.json"] |= (fromjson +
		{EnableIPv6: true, IPv6Network: "fd00:10:244::/48", LodenIPv6FromIPv4: true} | tojson)' >"$T/map.json"
	want_exit 'net-conf.json gets IPv6' 0 kubectl replace -f "$T/map.json"
	for i in a b; do wait_for 120 "$i: IPv6 works" works $i ipv6; done
	KUBE_SERVICES=$KUBE_SERVICES,fd00:10:96::/112
	cluster_restart
	KUBE_PODS=$KUBE_PODS,fd00:10:244::/48
	machine_add_ipv6 a 1
	machine_add_ipv6 b 2
	want_eq 'no Node has an IPv6 podCIDR' '1 1' "$(kubectl get nodes -o json | jq '.items[].spec.podCIDRs | length' | xargs)"
}

agent_status() { # NODE [OPTION]
	kubectl -n kube-flannel exec "$(kubectl -n kube-flannel get pods -l loden-part=agent -o name --field-selector "spec.nodeName=$1" |
		head -n 1)" -- /loden status ${2:+"$2"}
}

enforces_one_cluster_policy() { # NODE
	agent_status "$1" --json | jq -e '.network_policy | .in_force and .cluster.mode == "on" and .cluster.policies == 1'
}

pass_all() {
	cat >"$T/pass-all.yml" <<-'END'
		apiVersion: policy.networking.k8s.io/v1beta1
		kind: ClusterNetworkPolicy
		metadata: {name: pass-all}
		spec:
		  tier: Admin
		  priority: 0
		  subject: {namespaces: {}}
		  ingress: [{action: Pass, from: [{namespaces: {}}]}]
		  egress: [{action: Pass, to: [{namespaces: {}}, {networks: [0.0.0.0/0, "::/0"]}]}]
	END
	want_exit 'a ClusterNetworkPolicy passes everything' 0 kubectl apply -f "$T/pass-all.yml"
	for i in a b; do wait_for 60 "$i: it is in force" enforces_one_cluster_policy $i; done
}

# --- a cluster ------------------------------------------------------------------------------------

cluster_up
case $programs in *policy-crds*) quiet kubectl create -f "$LODEN_PEERS/policy-crds/experimental.yml" ;; esac
image_test
image_loden
image_e2e
for n in a:1 b:2; do
	machine_add "${n%:*}" "${n#*:}"
	for image in localhost/e2e-test-images/agnhost:2.43 "$POLICY_SUITE_IMAGE" \
		$("$E2E" --list-images | grep -E '^registry.k8s.io/.*(agnhost|busybox|glibc-dns-testing|pause):'); do
		quiet on "${n%:*}" ctr -n k8s.io images tag localhost/e2e:1 "$image"
	done
done
# The machines have the reference plugins. Ours replace them.
# With FLANNELD_FAST_PATH=true, as for all other tests, each flow that can be fast is.
[ "${FLANNELD_FAST_PATH:-}" != true ] ||
	fast='s/^\( *\)- --ip-masq$/&\n\1- --fast-path\n\1- --fast-path-packets=1/'
manifest |
	sed 's/^\( *\)- --install-cni$/&\n\1- --cni-replace/;'"${fast:-}" >"$T/loden.yml"
want_exit 'Loden is installed' 0 kubectl apply -f "$T/loden.yml"
want_exit 'its DaemonSet is rolled out' 0 kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=5m
want_exit 'the nodes are Ready' 0 kubectl wait --for=condition=Ready node --all --timeout=5m
for i in a b; do
	for plugin in flannel bridge host-local portmap; do
		want_exit "$i: the plugin $plugin is ours" 0 cmp "$BUILD/loden-cni" "$T/disk-$i/opt/cni/bin/$plugin"
	done
	# The API server reaches pods. On its machine is no kubelet, and so no agent.
	on api ip route add "$(kube_node $i .spec.podCIDR)" via "$(kube_node $i '.status.addresses[0].address')"
done

cat >"$T/dns.yml" <<END
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: dns}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: default, namespace: kube-system}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: coredns, namespace: kube-system}
data:
  Corefile: |
    . {
      ready
      kubernetes cluster.local in-addr.arpa ip6.arpa {
        pods insecure
      }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: coredns, namespace: kube-system}
spec:
  selector: {matchLabels: {k8s-app: kube-dns}}
  template:
    metadata: {labels: {k8s-app: kube-dns}}
    spec:
      dnsPolicy: Default
      containers:
      - name: coredns
        image: localhost/e2e:1
        command: [/coredns, -conf, /etc/coredns/Corefile]
        readinessProbe: {httpGet: {path: /ready, port: 8181}}
        volumeMounts: [{name: config, mountPath: /etc/coredns}]
      volumes: [{name: config, configMap: {name: coredns}}]
---
apiVersion: v1
kind: Service
metadata: {name: kube-dns, namespace: kube-system}
spec:
  clusterIP: "$KUBE_DNS"
  selector: {k8s-app: kube-dns}
  ports: [{name: udp, port: 53, protocol: UDP}, {name: tcp, port: 53}]
END
want_exit 'CoreDNS is installed' 0 kubectl apply -f "$T/dns.yml"
want_exit 'it answers' 0 kubectl -n kube-system rollout status deployment/coredns --timeout=5m
[ -z "${KUBE_ADD_IPV6:-}" ] || add_ipv6
[ -z "${KUBE_PASS_ALL:-}" ] || pass_all

# --- the tests ------------------------------------------------------------------------------------

run_ginkgo() {
	HOME=$T "$LODEN_PEERS/ginkgo" --procs=4 --timeout=6h --no-color -v --focus="$focus" \
		--skip="$skip" "$E2E" -- --kubeconfig="$KUBE_CONF/admin.conf" \
		--kubectl-path="$KUBE_BIN/kubectl" --provider=skeleton --num-nodes=2 2>&1 |
		tee "$BUILD/conformance.log" | awk -v tally="$tally" '
		function end() {
			if (name) {
				printf "%-6s %6.1f s  %s\n", result, seconds, name
				printf "%s\t%s\t%s\n", result, name, why >tally
				fflush()
			}
			result = name = why = ""
		}
		/^------/ { end() }
		/^(•|S) .*\[[0-9.]+ seconds\]$/ {
			result = /^S/ ? "skip" : /^• \[[0-9]/ ? "ok" : "not ok"
			seconds = substr($(NF - 1), 2)
		}
		/^\[sig-/ && result && !name {
			name = $0; sub(/ \[[^]]*\]$/, "", name); sub(/ \[(It|BeforeEach)\]/, "", name)
		}
		/^  \[[A-Z]+\] / { why = $0; sub(/^  \[[A-Z]+\] /, "", why) }
		END { end() }'
}

run_cyclonus() {
	shift 2
	{ KUBECONFIG=$KUBE_CONF/admin.conf "$LODEN_PEERS/cyclonus" "$tally" "$@" 2>&1 && : >"$T/whole"; } |
		tee "$BUILD/conformance.log" | sed -un 's/^result: //p'
	[ -e "$T/whole" ] || fail "cyclonus has ended early; see $BUILD/conformance.log"
}

run_cluster_policy() {
	with_sctp=$POLICY_SUITE_SCTP
	if has_sctp; then with_sctp='^$'; else printf 'skip\t%s\tthe kernel lacks SCTP\n' "$with_sctp" >>"$tally"; fi
	{ policy_suite "${3:-.}" -test.skip="^TestConformance\$/($with_sctp)" 2>&1 && : >"$T/whole"; } |
		tee "$BUILD/conformance.log" | awk -v tally="$tally" '$1 == "---" && split($3, name, "/") == 2 {
			result = $2 == "PASS:" ? "ok" : $2 == "SKIP:" ? "skip" : "not ok"
			printf "%-6s %6.1f s  %s\n", result, substr($4, 2), name[2]
			printf "%s\t%s\t\n", result, name[2] >>tally
		}'
	[ -e "$T/whole" ] || fail "the suite has failed; see $BUILD/conformance.log"
}

echo "--- Kubernetes $("$E2E" --version), $(containerd --version | cut -d ' ' -f 1,3), Linux $(uname -r)"
"run_$runner" "$@"
[ -s "$tally" ] || fail "no test ran; see $BUILD/conformance.log"
for i in ${KUBE_PASS_ALL:+a b}; do
	want_exit "$i: the ClusterNetworkPolicy is still in force" 0 enforces_one_cluster_policy "$i"
done
# Many tests, such as those of Netpol, send too few packets for a fast flow. The default ones send enough.
packets='[1-9][0-9]*'
[ $# -lt 2 ] || [ $runner = cyclonus ] || packets='[0-9]+'
for i in ${fast:+a b}; do
	want_exit "$i: the agent answers" 0 agent_status "$i"
	want_match "$i: $(echo "$out" | grep '^flow cache')" "^flow cache on; .* $packets packets" "$out"
done
for i in a b; do
	want_exit "$i: the agent answers" 0 agent_status "$i"
	want_match "$i: $(echo "$out" | grep '^shortcut ')" '^shortcut +on' "$out"
	want_match "$i: $(echo "$out" | grep '^flow cache')" '^flow cache +on' "$out"
done
