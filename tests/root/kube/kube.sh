# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shell helpers of the tests with a real Kubernetes control plane. They include the helpers of
# tests/support/netns/flannel.sh, tests/support/netns/pods.sh, tests/support/netns/certs.sh and
# tests/support/netns/lib.sh.
#
#	. "$(dirname "$0")/../../root/kube/kube.sh"
#	kube_up
#	kube_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
#	node_add a 1; kube_node_add a 10.244.1.0/24; kube_agent_start a
#
# The API server runs on the node "api", with its own etcd. It uses TLS and RBAC as in a real
# cluster: clients need a certificate or a token, and rights. $T/audit.json has one line for each
# request of nodes and service accounts.
#
# Set these before you source this file:
#
#	KUBE_ETCD	debian: etcd 3.4 of Debian 12 (default); new: that of tests/support/peers/versions;
#			kine: k3s' replacement, with SQLite
#	KUBE_FAMILY	4 (default); 6: the API server and the Service network have only IPv6;
#			46: the Service network has both
#	KUBE_API_FLAGS	more flags for the API server
#
# Kubernetes is a packaged one if there is one, and otherwise the newest in tests/support/peers/versions.
# KUBERNETES=newest insists on that one, and KUBERNETES=1.30 chooses an older one there.
KUBE_PEERS=$(dirname "$0")/../../support/peers
LODEN_PEERS=${LODEN_PEERS:-$(cd "$KUBE_PEERS/../../.." && pwd)/build/peers}
export LODEN_PEERS
KUBE_BIN=$LODEN_PEERS/${KUBERNETES:-}
# The sandbox has no network, so Kubernetes is built outside of it.
if [ -z "${LODEN_SANDBOX:-}" ] && [ "$(id -u)" = 0 ]; then
	KUBE_PROGRAMS='kubernetes kube-probe flannel-deploy'
	case ${KUBE_ETCD:-debian} in
	new) KUBE_PROGRAMS="$KUBE_PROGRAMS etcd" ;;
	kine) KUBE_PROGRAMS="$KUBE_PROGRAMS kine" ;;
	esac
	[ "${KUBE_CONTAINERD:-debian}" = debian ] ||
		KUBE_PROGRAMS="$KUBE_PROGRAMS containerd containerd-shim-runc-v2"
	# shellcheck disable=SC2086 # a list
	"$KUBE_PEERS/build.sh" $KUBE_PROGRAMS || {
		echo "skip: Kubernetes could not be built: Go or its module proxy is out of reach"
		exit 77
	}
fi
. "$(dirname "$0")/../../support/netns/flannel.sh"
. "$(dirname "$0")/../../support/netns/certs.sh"

KUBE_HOST=192.168.77.253 KUBE_AT=192.168.77.253 KUBE_SERVICE=10.96.0.1 KUBE_SERVICES=10.96.0.0/16
case ${KUBE_FAMILY:=4} in
6) KUBE_HOST=fd77::fd KUBE_AT='[fd77::fd]' KUBE_SERVICE=fd00:10:96::1 KUBE_SERVICES=fd00:10:96::/112 ;;
46) KUBE_SERVICES=10.96.0.0/16,fd00:10:96::/112 ;;
esac
KUBE_URL=https://$KUBE_AT:6443
KUBE_SANS=IP:$KUBE_HOST,IP:127.0.0.1,IP:$KUBE_SERVICE,DNS:kubernetes,DNS:kubernetes.default,DNS:kubernetes.default.svc
KUBE_CONF=$T/kube # kubeconfigs, tokens
mkdir "$KUBE_CONF"

# kube_is_before 1.MINOR: whether Kubernetes is older than that release
kube_is_before() {
	[ "$(cut -d . -f 2 "$KUBE_BIN/.kubernetes")" -lt "${1#1.}" ]
}

# --- the control plane ----------------------------------------------------------------------------

# shellcheck disable=SC2119 # its flags, not ours
# kube_up: starts an empty cluster, with the account and the rights of flannel's manifest
kube_up() {
	node_add api 253
	[ "$KUBE_HOST" = 192.168.77.253 ] || six_only api fd
	ca ca kubernetes
	cert apiserver ca /CN=kube-apiserver "subjectAltName=$KUBE_SANS;extendedKeyUsage=serverAuth"
	cert accounts ca /CN=service-accounts keyUsage=digitalSignature
	cert to-kubelets ca /O=system:masters/CN=kube-apiserver-kubelet-client extendedKeyUsage=clientAuth
	kube_user admin /O=system:masters/CN=admin
	cat >"$KUBE_CONF/audit" <<-'END'
		apiVersion: audit.k8s.io/v1
		kind: Policy
		omitStages: [RequestReceived]
		rules:
		- {level: Metadata, verbs: [create], resources: [{group: "", resources: [nodes]}]}
		- {level: None, users: [admin, "system:apiserver", "system:kube-controller-manager", "system:kube-scheduler"]}
		- {level: Request, verbs: [patch, update, create]}
		- {level: Metadata, userGroups: ["system:serviceaccounts:kube-flannel", "system:nodes", "system:unauthenticated"]}
	END
	# The audit log must exist: if the API server created it, it would not append to it, and
	# kube_forget could not empty it.
	kube_forget
	kube_etcd_start
	kube_api_start
	kube_flannel_account
}

# kube_down: ends the control plane and deletes its data
kube_down() {
	stop kube-controller-manager
	stop kube-apiserver
	stop kube-etcd
	node_del api
	rm -rf "$T/kube-etcd"
}

# kube_user NAME SUBJECT: makes a certificate for a user, and the kubeconfig $KUBE_CONF/NAME.conf
kube_user() {
	cert "$1" ca "$2" extendedKeyUsage=clientAuth
	kube_config "$1" "{client-certificate: $C/$1.pem, client-key: $C/$1.key}"
}

# kube_config NAME USER [URL]: writes the kubeconfig $KUBE_CONF/NAME.conf; USER is YAML
kube_config() {
	cat >"$KUBE_CONF/$1.conf" <<-END
		apiVersion: v1
		kind: Config
		clusters:
		- name: test
		  cluster: {server: "${3:-$KUBE_URL}", certificate-authority: $C/ca.pem}
		users:
		- name: $1
		  user: $2
		contexts:
		- name: test
		  context: {cluster: test, user: $1}
		current-context: test
	END
}

# kube_etcd_start: starts the etcd of Kubernetes. `stop kube-etcd` ends it and keeps its data.
kube_etcd_start() {
	case ${KUBE_ETCD:-debian} in
	debian) kube_etcd_=etcd ;;
	new) kube_etcd_=$LODEN_PEERS/etcd ;;
	kine) kube_kine_start_ && return ;;
	esac
	# --unsafe-no-fsync: the data does not outlive the test.
	on_bg api kube-etcd "$kube_etcd_" --name test --data-dir "$T/kube-etcd" --unsafe-no-fsync \
		--listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
		--listen-peer-urls http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380 \
		--initial-cluster test=http://127.0.0.1:2380 --quota-backend-bytes 8589934592 --log-outputs stderr
	wait_for 15 'the etcd of Kubernetes answers' kube_etcdctl endpoint health
}

# By default, kine never compacts the last 1,000 revisions.
kube_kine_start_() {
	mkdir -p "$T/kube-etcd"
	on_bg api kube-etcd "$LODEN_PEERS/kine" --listen-address=127.0.0.1:2379 --metrics-bind-address=0 \
		--endpoint="sqlite://$T/kube-etcd/state.db?_journal=WAL&_busy_timeout=30000&_txlock=immediate" \
		--compact-min-retain=0
	wait_for 15 'kine answers' kube_etcdctl get /registry/health
}

kube_etcdctl() {
	on api env ETCDCTL_API=3 etcdctl --endpoints=http://127.0.0.1:2379 --command-timeout=10s "$@"
}

# kube_api_start [FLAG…]: starts the API server and waits until it is ready
# shellcheck disable=SC2120
kube_api_start() {
	# shellcheck disable=SC2086 # several words
	on_bg api kube-apiserver "$KUBE_BIN/kube-apiserver" --etcd-servers=http://127.0.0.1:2379 \
		--bind-address=:: --advertise-address="$KUBE_HOST" --service-cluster-ip-range="$KUBE_SERVICES" \
		--client-ca-file="$C/ca.pem" --tls-cert-file="$C/apiserver.pem" \
		--tls-private-key-file="$C/apiserver.key" \
		--service-account-issuer=https://kubernetes.default.svc --service-account-key-file="$C/accounts.pem" \
		--service-account-signing-key-file="$C/accounts.key" --authorization-mode=Node,RBAC \
		--kubelet-certificate-authority="$C/ca.pem" --kubelet-client-certificate="$C/to-kubelets.pem" \
		--kubelet-client-key="$C/to-kubelets.key" --kubelet-preferred-address-types=InternalIP \
		--enable-admission-plugins=NodeRestriction --allow-privileged=true \
		--audit-policy-file="$KUBE_CONF/audit" --audit-log-path="$T/audit.json" ${KUBE_API_FLAGS:-} "$@"
	wait_for 60 'the API server is ready' kube request GET /readyz
}

# kube_controllers_start [FLAG…]: starts the controllers; one of them can give each Node its podCIDR
kube_controllers_start() {
	[ -e "$KUBE_CONF/controllers.conf" ] || kube_user controllers /CN=system:kube-controller-manager
	on_bg api kube-controller-manager "$KUBE_BIN/kube-controller-manager" \
		--kubeconfig="$KUBE_CONF/controllers.conf" \
		--secure-port=0 --leader-elect=false --use-service-account-credentials=true \
		--service-account-private-key-file="$C/accounts.key" --root-ca-file="$C/ca.pem" \
		--service-cluster-ip-range="$KUBE_SERVICES" --node-monitor-grace-period=24h "$@"
}

# --- asking it ------------------------------------------------------------------------------------

# kube COMMAND…: runs kube-probe as administrator: `kube request GET /api/v1/nodes`; `kube nodes
# 5000` makes Nodes
kube() {
	"$LODEN_PEERS/kube-probe" -server "$KUBE_URL" -ca "$C/ca.pem" -cert "$C/admin.pem" -key "$C/admin.key" "$@"
}

# kubectl: runs it as administrator
kubectl() {
	HOME=$T KUBECONFIG=$KUBE_CONF/admin.conf "$KUBE_BIN/kubectl" "$@"
}

# helm: runs it as administrator, in flannel's namespace. The test has to build it.
helm() {
	HOME=$T KUBECONFIG=$KUBE_CONF/admin.conf "$LODEN_PEERS/helm" -n kube-flannel "$@"
}

# helm_flannel VALUES: installs flannel's chart, which makes the account that kube_up has made
helm_flannel() {
	quiet kubectl -n kube-flannel delete serviceaccount/flannel clusterrole/flannel clusterrolebinding/flannel
	want_exit 'helm install' 0 helm install flannel "$LODEN_PEERS/flannel-deploy/chart" -f "$1"
}

# without_admission FILE: prints a manifest without its admission policies, as docs/install/admission.md does. They
# deny the writes of an agent that runs outside a pod, because its token names no Node.
without_admission() {
	sed '/^# Admission policies/,$d' "$1"
}

# kube_flannel_manifest: prints the manifest of flannel's release, made as its Makefile does, with the tests' image
kube_flannel_manifest() {
	kubectl kustomize "$LODEN_PEERS/flannel-deploy/release" 2>/dev/null | sed 's|image: .*|image: localhost/flannel:1|'
}

# kube_as NAME COMMAND…: the same with the token $KUBE_CONF/NAME.token
kube_as() {
	token_=$KUBE_CONF/$1.token
	shift
	"$LODEN_PEERS/kube-probe" -server "$KUBE_URL" -ca "$C/ca.pem" -token "$token_" "$@"
}

# kube_code COMMAND…: the HTTP status of a request: `kube_code kube_as flannel request GET
# /api/v1/pods`
kube_code() {
	"$@" 2>&1 >/dev/null | sed -n '1s/^HTTP[^ ]* \([0-9]*\).*/\1/p'
}

# kube_node_add NAME [SUBNET[,SUBNET6]]: makes a Node. It has an annotation, as kubelet makes one:
# flanneld crashes at a Node without annotations.
kube_node_add() {
	kube request POST /api/v1/nodes "$(jq -nc --arg name "$1" --arg cidrs "${2:-}" '
		{apiVersion: "v1", kind: "Node", metadata: {name: $name, annotations: {"node.alpha.kubernetes.io/ttl": "0"}},
		spec: ($cidrs | if . == "" then {} else split(",") | {podCIDR: .[0], podCIDRs: .} end)}')" >/dev/null \
			2>"$T/kube.out" ||
		fail "Node $1 cannot be created: $(cat "$T/kube.out")"
}

kube_node_del() {
	kube request DELETE "/api/v1/nodes/$1" >/dev/null 2>&1
}

# kube_node NAME FILTER: what jq makes of the Node
kube_node() {
	must kube request GET "/api/v1/nodes/$1" 2>/dev/null | must jq -r "$2"
}

# flannel_annotations NAME: those of the Node's annotations that flannel also writes, as JSON
flannel_annotations() {
	kube_node "$1" '.metadata.annotations | with_entries(select(.key | startswith("flannel.") and (contains("/loden-") | not))) | tojson'
}

# pod_has_restarted POD [EARLIER_RESTARTS]: whether its container is ready after a new restart
pod_has_restarted() {
	[ "$(kubectl get pod "$1" -o json |
		jq ".status.containerStatuses[0] | .ready and .restartCount > ${2:-0}")" = true ]
}

# echoes POD SERVICE: whether the pod reaches port 7 of the Service by its name
echoes() {
	kubectl exec "$1" -- sh -c "(echo hello; sleep 1) | nc -w 2 $2.default.svc.cluster.local 7" | grep -x hello
}

# kube_forget: empties the audit log
kube_forget() {
	: >"$T/audit.json"
}

# The lines of kube_asked in which an agent finds that the cluster lacks the CRD of ClusterNetworkPolicy.
# shellcheck disable=SC2034 # for tests
KUBE_NO_CRD='/apis/policy.networking.k8s.io.* 404$'

# Those in which it lists and watches the Pods of its own node, for the outcomes.
# shellcheck disable=SC2034 # for the tests
KUBE_OWN_PODS='/api/v1/pods?.*fieldSelector=spec.nodeName%3D'

# kube_asked USER: the user's requests since kube_forget, one a line: verb, path with query, HTTP
# status. A watch is listed as soon as it has started.
# shellcheck disable=SC2016 # of jq
kube_asked() {
	must jq -r --arg user "$1" 'select(.user.username == $user)
		| select(.stage == if .verb == "watch" then "ResponseStarted" else "ResponseComplete" end)
		| "\(.verb) \(.requestURI) \(.responseStatus.code)"' "$T/audit.json"
}

# kube_patches USER [NODE]: the bodies of the user's patches, one a line, without the agents' reports
# shellcheck disable=SC2016 # of jq
kube_patches() {
	must jq -c --arg user "$1" --arg node "${2:-}" 'select(.user.username == $user and .verb == "patch")
		| select(.objectRef.resource != "leases")
		| select($node == "" or .objectRef.name == $node) | .requestObject' "$T/audit.json"
}

# --- accounts -------------------------------------------------------------------------------------

# shellcheck disable=SC2034 # for the tests
KUBE_ACCOUNT=system:serviceaccount:kube-flannel:flannel

# kube_flannel_account: makes namespace, account and rights as flannel's manifest does,
# $KUBE_CONF/flannel.token and $KUBE_CONF/flannel.conf
kube_flannel_account() {
	rbac_=/apis/rbac.authorization.k8s.io/v1
	kube_make_ /api/v1/namespaces '{"metadata":{"name":"kube-flannel"}}'
	kube_make_ /api/v1/namespaces/kube-flannel/serviceaccounts '{"metadata":{"name":"flannel"}}'
	kube_make_ $rbac_/clusterroles '{"metadata":{"name":"flannel"},"rules":[
		{"apiGroups":[""],"resources":["pods"],"verbs":["get"]},
		{"apiGroups":[""],"resources":["nodes"],"verbs":["get","list","watch"]},
		{"apiGroups":[""],"resources":["nodes/status"],"verbs":["patch"]}]}'
	kube_make_ $rbac_/clusterrolebindings '{"metadata":{"name":"flannel"},
		"roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"flannel"},
		"subjects":[{"kind":"ServiceAccount","name":"flannel","namespace":"kube-flannel"}]}'
	kube_token flannel
	kube_config flannel "{tokenFile: $KUBE_CONF/flannel.token}"
}

kube_make_() {
	wait_for 20 "made: $(echo "$2" | jq -r .metadata.name) in ${1##*/}" kube request POST "$1" "$2"
}

# kube_token NAME [SECONDS]: a new token of flannel's account, in $KUBE_CONF/NAME.token
kube_token() {
	kube request POST /api/v1/namespaces/kube-flannel/serviceaccounts/flannel/token \
		"{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"TokenRequest\",\"spec\":{\"expirationSeconds\":${2:-86400}}}" \
		2>/dev/null | jq -j .status.token >"$KUBE_CONF/$1.token"
}

# kube_mount NODE: puts flannel's account where kubelet mounts it in pods
kube_mount() {
	on "$1" mkdir -p /var/run/secrets/kubernetes.io/serviceaccount
	on "$1" cp "$KUBE_CONF/flannel.token" /var/run/secrets/kubernetes.io/serviceaccount/token
	on "$1" cp "$C/ca.pem" /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
	on "$1" sh -c 'printf kube-flannel >/var/run/secrets/kubernetes.io/serviceaccount/namespace'
}

# kube_service NODE: redirects port 443 of the Service network's first address to the API server, as
# kube-proxy does
kube_service() {
	family_=ip
	[ "$KUBE_FAMILY" != 6 ] || family_=ip6
	on "$1" nft -f - <<-END
		table $family_ kube-service {
			chain out {
				type nat hook output priority -100
				$family_ daddr $KUBE_SERVICE tcp dport 443 dnat to $KUBE_AT:6443
			}
		}
	END
}

# --- faults ---------------------------------------------------------------------------------------
# To kill the API server: stop kube-apiserver KILL; kube_api_start. Its etcd: stop kube-etcd KILL;
# kube_etcd_start.

# kube_cut NODE: drops the node's packets to the API server; kube_mend NODE: ends that
kube_cut() {
	on api nft add table inet "cut-$1"
	on api nft add chain inet "cut-$1" in '{ type filter hook input priority 0; }'
	on api nft add rule inet "cut-$1" in ip saddr \
		"$(on "$1" ip -4 -o addr show dev eth0 | sed 's/.* inet \([0-9.]*\).*/\1/')" drop
}

kube_mend() {
	on api nft delete table inet "cut-$1"
}

# kube_replace_certificate CA: gives the API server a certificate of this authority
kube_replace_certificate() {
	cert apiserver.new "$1" /CN=kube-apiserver "subjectAltName=$KUBE_SANS;extendedKeyUsage=serverAuth"
	mv "$C/apiserver.new.key" "$C/apiserver.key"
	mv "$C/apiserver.new.pem" "$C/apiserver.pem"
	wait_for 90 'the API server has another certificate' kube_shows \
		"$(openssl x509 -noout -serial -in "$C/apiserver.pem")"
}

# kube_shows SERIAL: whether the API server presents the certificate with this serial number
kube_shows() {
	openssl s_client -connect "$KUBE_AT:6443" </dev/null 2>/dev/null | openssl x509 -noout -serial | grep -qxF "$1"
}

# kube_void_tokens: replaces flannel's account. Its old tokens become invalid within a minute; a new
# one is in $KUBE_CONF/flannel.token.
kube_void_tokens() {
	cp "$KUBE_CONF/flannel.token" "$KUBE_CONF/void.token"
	quiet kube request DELETE /api/v1/namespaces/kube-flannel/serviceaccounts/flannel
	kube_make_ /api/v1/namespaces/kube-flannel/serviceaccounts '{"metadata":{"name":"flannel"}}'
	kube_token flannel
	wait_for 60 'the old token is refused' kube_refuses void
}

kube_refuses() {
	[ "$(kube_code kube_as "$1" request GET /api/v1/nodes?limit=1)" = 401 ]
}

# kube_save, kube_restore: saves the data of Kubernetes, and brings it back with its old revisions,
# as a backup does
kube_save() {
	# etcd can start with the files of a stopped process, as with those of one that was killed.
	kill -STOP "$(pid_of kube-etcd)"
	until grep -q '^State:.T' "/proc/$(pid_of kube-etcd)/status"; do sleep 0.01; done
	rm -rf "$T/kube-etcd.saved"
	cp -r "$T/kube-etcd" "$T/kube-etcd.saved"
	kill -CONT "$(pid_of kube-etcd)"
}

kube_restore() {
	stop kube-apiserver KILL
	stop kube-etcd KILL
	rm -rf "$T/kube-etcd"
	cp -r "$T/kube-etcd.saved" "$T/kube-etcd"
	kube_etcd_start
	kube_api_start
}

# --- agents ---------------------------------------------------------------------------------------

# kube_conf JSON: writes the network's configuration into a file
kube_conf() {
	echo "$1" >"$T/net-conf.json"
}

# yaml FILE: prints each document as a line of JSON
yaml() {
	/usr/bin/python3 -c 'import json, sys, yaml
for document in yaml.safe_load_all(open(sys.argv[1])): print(json.dumps(document))' "$1"
}

# kube_flanneld_start, kube_agent_start NODE [FLAG…]: start a daemon that uses the Kubernetes API.
# It gets a kubeconfig; with KUBE_IN_POD=1 it uses what kube_mount and kube_service have prepared.
kube_flanneld_start() {
	kube_with_ "$1"
	shift
	# shellcheck disable=SC2086 # several words
	flanneld_start "$NODE_NAME" $kube_flags_ "$@"
	unset NODE_NAME KUBERNETES_SERVICE_HOST KUBERNETES_SERVICE_PORT
}

kube_agent_start() {
	kube_with_ "$1"
	shift
	# shellcheck disable=SC2086 # several words
	on_bg "$NODE_NAME" "agent-$NODE_NAME" loden agent $kube_flags_ "$@"
	unset NODE_NAME KUBERNETES_SERVICE_HOST KUBERNETES_SERVICE_PORT
}

kube_with_() {
	export NODE_NAME="$1"
	kube_flags_="--kube-subnet-mgr --net-config-path=$T/net-conf.json"
	if [ -n "${KUBE_IN_POD:-}" ]; then
		export KUBERNETES_SERVICE_HOST="$KUBE_SERVICE" KUBERNETES_SERVICE_PORT=443
	else
		kube_flags_="$kube_flags_ --kubeconfig-file=$KUBE_CONF/flannel.conf"
	fi
}

# policy_rights: gives the agents' account the rights for policies
policy_rights() {
	quiet kube request POST /apis/rbac.authorization.k8s.io/v1/clusterroles '{"metadata":{"name":"policies"},"rules":[
		{"apiGroups":["","networking.k8s.io"],"resources":["pods","namespaces","networkpolicies","services"],"verbs":["list","watch"]}]}'
	quiet kube request POST /apis/rbac.authorization.k8s.io/v1/clusterrolebindings '{"metadata":{"name":"policies"},
		"roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"policies"},
		"subjects":[{"kind":"ServiceAccount","name":"flannel","namespace":"kube-flannel"}]}'
}
