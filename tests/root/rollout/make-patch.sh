#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# unsanitized: the sanitizers do not fit the migration patch's memory limit of 32 MiB
# timeout: 600
# seldom: it rolls out many DaemonSets; rollout/flannel-manifests and rollout/from-flannel have the usual ones
# deploy/from-flannel/make-patch.sh takes over DaemonSets of many shapes, and goes back without the revision
# history. What it cannot take over it refuses, and prints no command. The last DaemonSet runs on a machine.
# shellcheck disable=SC2016 # jq's, and Kubernetes'
. "$(dirname "$0")/../kube/kubelet.sh"

# as_user COMMAND…: with the system's jq. ./dev gives tests a newer one, and they differ in how they catch errors.
as_user() {
	HOME=$T KUBECONFIG=$KUBE_CONF/admin.conf PATH=$KUBE_BIN:/usr/bin:$PATH "$@"
}
# make_patch [OPTION…]: prints its notes; the commands are in $T/switch.sh
make_patch() {
	as_user "$T/manifests/make-patch.sh" "$@" >"$T/switch.sh"
}
# apply: runs them, without waiting for pods
apply() {
	grep -v 'rollout status' "$T/switch.sh" | as_user sh >"$T/applied" 2>&1 || fail "$(cat "$T/applied")"
}
# set_configmap NET_CONF [CNI_CONF]
set_configmap() {
	kubectl -n net create configmap settings --from-literal=network="$1" --dry-run=client -o json \
		--from-literal=pods="${2:-$(cat "$ROOT/deploy/cni-conf.json")}" | quiet kubectl apply -f -
}
# add NAME FILTER: a DaemonSet with few of flannel's names. The filter changes its pod.
add() {
	jq -n --arg name "$1" '{apiVersion: "apps/v1", kind: "DaemonSet", metadata: {name: $name}, spec: {
		selector: {matchLabels: {"k8s-app": $name}}, template: {metadata: {labels: {"k8s-app": $name}}, spec: ({
		hostNetwork: true, serviceAccountName: "overlay", tolerations: [{operator: "Exists"}],
		terminationGracePeriodSeconds: 1, nodeSelector: {real: "yes"},
		initContainers: [
			{name: "plugin", command: ["cp", "/flannel", "/to"], volumeMounts: [{name: "programs", mountPath: "/to"}]},
			{name: "conf", command: ["cp", "-f", "/settings/pods", "/to/10-flannel.conflist"],
				volumeMounts: [{name: "networks", mountPath: "/to"}, {name: "settings", mountPath: "/settings"}]}
			| .image = "localhost/flannel:1"],
		containers: [{name: "daemon", image: "localhost/flannel:1", securityContext: {privileged: true},
			command: ["/opt/bin/flanneld", "--kube-subnet-mgr", "--net-config-path", "/settings/network"],
			env: [{name: "NODE_NAME", valueFrom: {fieldRef: {fieldPath: "spec.nodeName"}}},
				{name: "ADDRESS", valueFrom: {fieldRef: {fieldPath: "status.podIP"}}}],
			volumeMounts: [{name: "settings", mountPath: "/settings/"}, {name: "subnet", mountPath: "/run/flannel"}]}],
		volumes: [{name: "settings", configMap: {name: "settings"}}, {name: "subnet", hostPath: {path: "/run/flannel"}},
			{name: "programs", hostPath: {path: "/opt/their/bin"}}, {name: "networks", hostPath: {path: "/opt/their/net"}}]
		} | '"$2"')}}}' | kubectl -n net create -f - >"$T/added" 2>&1 || fail "$(cat "$T/added")"
}
# only FILTER: the same, as the only DaemonSet
only() {
	quiet kubectl -n net delete daemonsets --all
	add one "$1"
}
# in_pod_template FILTER [DAEMONSET]
in_pod_template() {
	kubectl -n net get daemonset "${2:-one}" -o json | jq -rc ".spec.template.spec | $1"
}
# becomes WHAT SHAPE FILTER WANTED [OPTION…]
becomes() {
	what=$1 filter=$3 wanted=$4
	only "$2"
	shift 4
	make_patch "$@" 2>"$T/notes" || fail "$what: $(cat "$T/notes")"
	apply
	want_eq "$what" "$wanted" "$(in_pod_template "$filter")"
}
# refuses WHAT SHAPE REGEX [OPTION…]
refuses() {
	only "$2"
	what=$1 regex=$3
	shift 3
	want_exit "$what: refused" 1 make_patch "$@"
	want_match 'with the cause' "$regex" "$out"
	want_eq 'and without a command' '' "$(must cat "$T/switch.sh")"
}
WORDS='.containers[0] | .command + .args | join(" ")'
DIRECTORIES='[.volumes[] | select(.name | startswith("loden-cni")).hostPath.path] | join(" ")'
INSTALLS='"\([.initContainers[]?.name]) \(.containers[0].env[] | select(.name == "FLANNELD_CNI_CONF_FILE").value)"'
FLAGS='--kube-subnet-mgr --net-config-path=/settings/network'
VXLAN='{"Network": "10.244.0.0/16", "Backend": {"Type": "vxlan"}}'

KUBE_BR_NETFILTER=1 # flannel requires it
cluster_up
image_test
image_loden
image_flannel
image=$(sed -n 's/^ *image: *//p' "$ROOT/deploy/kube-loden.yml")
want_exit 'a cluster without flannel' 1 make_patch
want_match 'is named' 'no DaemonSet runs flanneld' "$out"
quiet kubectl create namespace net
quiet kubectl -n net create serviceaccount overlay
quiet kubectl -n net run alone --image=localhost/flannel:1 \
	--overrides='{"spec": {"hostNetwork": true, "serviceAccountName": "overlay"}}'
want_exit 'a Pod without a DaemonSet' 1 make_patch
want_match 'is named' 'the Pod net/alone runs flanneld' "$out"
quiet kubectl -n net delete pod alone
quiet kubectl create clusterrolebinding overlay --clusterrole=flannel --serviceaccount=net:overlay
set_configmap "$VXLAN"

echo '--- shapes'
want_eq "the script knows the agent's flags" "$(loden agent --help | sed -n 's/^  --\([^ ]*\).*/\1/p' | LC_ALL=C sort | xargs)" \
	"$(sed -n '/^def FLAGS/,/splits/p' "$T/manifests/make-patch.sh" | xargs -d '\n' | cut -d '"' -f 2 | xargs)"
becomes 'the directories of its init containers' . "$DIRECTORIES" '/opt/their/bin /opt/their/net'
want_eq 'whose work the agent does' '[] /settings/pods' "$(in_pod_template "$INSTALLS")"
want_exit 'its account has the rights' 0 kubectl auth can-i create events --as=system:serviceaccount:net:overlay
want_exit 'also for reports' 0 kubectl auth can-i -n net patch leases --as=system:serviceaccount:net:overlay
becomes 'an installer that is not understood stays' '.initContainers[1].command = ["/install.sh"]
	| .initContainers[1].volumeMounts[0].mountPath = "/host/etc/cni/net.d/"' \
	"($INSTALLS) + \" \" + ($DIRECTORIES)" '["conf"] /dev/null /opt/their/bin /opt/their/net'
becomes 'no installer at all' 'del(.initContainers)' "$DIRECTORIES" '/opt/cni/bin /x' --cni-conf-dir /x
want_match 'the default is named' 'Loden takes /opt/cni/bin; --cni-bin-dir' "$(cat "$T/notes")"
make_patch --image localhost/loden:next 2>"$T/notes"
apply
want_eq 'an upgrade also renews the init container' localhost/loden:next "$(in_pod_template '.initContainers[].image')"
becomes 'a sidecar in front' '.containers |= [{name: "flannel-exporter", image: "flannel-exporter"}] + .' \
	'[.containers[].image] | join(" ")' "flannel-exporter $image"
becomes 'the entry point of the image' ".containers[0] |= (del(.command) | .args = (\"$FLAGS -logtostderr\" / \" \"))" \
	"$WORDS" "/opt/bin/flanneld $FLAGS"
want_match 'is not known, and named' 'entry point of its image' "$(cat "$T/notes")"
want_match 'with the flags that it may add' 'without --iface' "$(cat "$T/notes")"
# In these DaemonSets, only the entry point can install the CNI configuration.
ENTRY='del(.initContainers) | .containers[0] |= (.args = .command[1:] | del(.command)
	| .volumeMounts += [{name: "networks", mountPath: "/host/etc/cni/net.d"}])'
becomes "the entry point's CNI configuration" "$ENTRY"' | .containers[0].volumeMounts += [{name: "cni", mountPath: "/etc/kube-flannel"}]
	| .volumes += [{name: "cni", configMap: {name: "settings", items: [{key: "pods", path: "cni-conf.json"}]}}]' \
	'[.containers[0].env[].name | select(test("CNI"))]' '["FLANNELD_INSTALL_CNI"]'
want_match 'is named' 'Loden installs /etc/kube-flannel/cni-conf.json as' "$(cat "$T/notes")"
refuses 'if it is elsewhere' "$ENTRY" 'seems to install the CNI configuration.*--cni-conf-file'
refuses 'a wrong file' "$ENTRY" 'no ConfigMap gives .* /settings/network' --cni-conf-file /settings/network
becomes "with the user's word" "$ENTRY" "$INSTALLS" '["add-cni-plugins"] /settings/pods' --cni-conf-file /settings/pods
becomes 'or none' . "$INSTALLS" '["conf"] /dev/null' --cni-conf-file /dev/null
becomes 'another path' '.containers[0].command[0] = "/app/flanneld"' '.containers[0].command[:2]' \
	'["/opt/bin/flanneld","--kube-subnet-mgr"]'
becomes 'a shell that only starts flanneld' '.containers[0] += {command: ["/bin/sh", "-ec"],
	args: ["set -x\nexec flanneld '"$FLAGS"' \\\n  --public-ip=\"${ADDRESS}\" --iface-regex=\u0027^en.*\u0027\n"]}' \
	"$WORDS" "/opt/bin/flanneld $FLAGS --public-ip=\$(ADDRESS) --iface-regex=^en.*"
becomes '/var/run' '.containers[0].volumeMounts[1].mountPath = "/var/run/flannel"' \
	'[.containers[0].volumeMounts[].mountPath | select(. == "/run/flannel")]' '["/run/flannel"]'
set_configmap "$VXLAN" '{"name": "cbr0", "type": "flannel"}'
becomes 'a CNI configuration that is no list' . "$INSTALLS" '["conf"] /dev/null'
set_configmap "$VXLAN"
becomes "etcd, with the user's word" '.containers[0].command |= .[:1]' .containers[0].image "$image" --backend host-gw
only .
make_patch
quiet kubectl -n net set env daemonset/one --containers=daemon LATER=1
want_exit 'old commands do not undo a later change' 1 as_user sh "$T/switch.sh"

echo '--- what it refuses'
refuses Canal '.containers += [{name: "calico-node", image: "calico"}]' 'this is Canal'
refuses 'Canal with other names' '.containers += [{name: "policy", image: "mirror.example/slim-calico:3"}]' \
	'nothing enforces the network policies'
refuses 'an entry point that has all flags' 'del(.containers[0].command)' 'entry point of its image may add flags' --backend vxlan
refuses "etcd's API v2" '.containers[0] |= (.command |= .[:1] | .image = "mirror.example:5000/flannel:v0.17.0")' \
	'flannel 0.17 .* API v2' --backend vxlan
for script in 'sleep 5; exec /opt/bin/flanneld' 'flanneld --iface=$(hostname -i)' 'flanneld --iface=$UNSET' \
	'flanneld | tee /log'; do
	refuses "$script" ".containers[0].command = [\"sh\", \"-c\", \"$script\"]" 'does more than start flanneld'
done
refuses 'a flag that Loden lacks' '.containers[0].args = ["--charon-exec-path=x"]' 'flag --charon-exec-path'
refuses 'a hook' '.containers[0].lifecycle.postStart.exec.command = ["sysctl"]' 'lifecycle hook'
refuses etcd '.containers[0].command |= .[:1]' 'backend is not known.*--backend'
refuses 'a wrong name' . 'there is no DaemonSet net/other' net/other
set_configmap '{"Network": "10.244.0.0/16", "backend": {"type": "ipsec", "PSK": "secret"}}'
refuses ipsec . 'has the backend ipsec, .* to wireguard' --backend vxlan

echo '--- what only one backend needs'
EXTRAS='[.volumes[].hostPath.path, .containers[0].env[].name | select(. == "/dev/net/tun" or . == "FLANNELD_ALLOW_EXTENSION")]'
strategy() {
	kubectl -n net get daemonset one -o json | jq -c '[.spec.updateStrategy.rollingUpdate, .metadata.annotations["loden-flannel-strategy"] != null]'
}
set_configmap '{"Network": "10.244.0.0/16"}'
kube_node_add published 10.244.8.0/24
quiet kubectl label node published real=yes
publish() {
	quiet kubectl annotate node published --overwrite "flannel.alpha.coreos.com/backend-type=$1"
}
publish vxlan
becomes 'no backend, and the nodes have vxlan, as with flannel 0.29' . "$EXTRAS" '[]'
publish ''
becomes 'no backend, and they have udp' . "$EXTRAS" '["/dev/net/tun"]'
kube_node_del published
becomes 'no backend, and no node has one yet' . "$EXTRAS" '["/dev/net/tun"]'
set_configmap '{"Network": "10.244.0.0/16", "Backend": {"Type": "extension"}}'
refuses extension . 'no other programs.* --allow-extension'
becomes 'with the option' . "$EXTRAS + [.containers[0] | .securityContext.privileged, .resources.limits]" \
	'["FLANNELD_ALLOW_EXTENSION",true,null]' --allow-extension --image mine.example/loden:1
set_configmap '{"Network": "10.244.0.0/16", "Backend": {"Type": "wireguard", "PSK": "hush"}}'
KEY='.containers[0] |= (.ports = [{containerPort: 8081}] | .env += [{name: "WIREGUARD_KEY_FILE", value: "/var/run/keys/wg"}]
	| .volumeMounts += [{name: "keys", mountPath: "/run/keys"}]) | .volumes += [{name: "keys", hostPath: {path: "/etc/keys"}}]'
becomes 'wireguard keeps its key' "$KEY" "$EXTRAS"' + [.containers[0] | .ports, (.env[] | select(.name == "WIREGUARD_KEY_FILE").value),
	(.volumeMounts[] | select(.name == "keys").mountPath)]' '[null,"/run/keys/wg","/run/keys"]'
want_no_match 'the PSK is not printed' hush "$(must cat "$T/switch.sh" "$T/notes")"
want_eq 'afterwards the strategy is as before' '[{"maxSurge":0,"maxUnavailable":1},false]' "$(strategy)"
only "$KEY"
quiet make_patch
sed -i '/rollout status/,$d' "$T/switch.sh"
apply
want_eq 'during the rollout Loden starts beside flanneld' '[{"maxSurge":1,"maxUnavailable":0},true]' "$(strategy)"
quiet make_patch --back
apply
want_eq 'the next run undoes that' '[{"maxSurge":0,"maxUnavailable":1},false]' "$(strategy)"
SIDECAR='.containers += [{name: "side", image: "side:1"}]'
refuses 'wireguard without the handover' "$SIDECAR" 'has other containers.* unencrypted .*--no-handover'
want_exit 'unless the user accepts that' 0 make_patch --no-handover
want_no_match 'the strategy then stays' maxSurge "$(must grep -v template "$T/switch.sh")"
set_configmap "$VXLAN"
becomes 'vxlan gets none of it' . "$EXTRAS" '[]'
set_configmap "$(echo "$VXLAN" | jq '. + {EnableIPv6: true, IPv6Network: "fd00::/48", LodenIPv6FromIPv4: true}')"
want_exit 'no rollback while IPv6 subnets are derived' 1 make_patch --back
want_match 'with the cause' 'has LodenIPv6FromIPv4' "$out"
set_configmap "$VXLAN"

echo '--- processors'
kube_node_add pi 10.244.9.0/24
quiet kubectl label node pi kubernetes.io/os=linux kubernetes.io/arch=arm
refuses 'a node that the image does not fit' 'del(.nodeSelector)' 'node pi has the architecture arm,'
quiet kubectl label node pi --overwrite kubernetes.io/arch=arm64
want_exit 'a node that it fits' 0 make_patch
want_match 'but that may lack it' 'node pi does not list it' "$out"
quiet kubectl patch node pi --subresource=status --patch '{"status": {"capacity": {"pods": "9"}}}'
add older 'del(.nodeSelector)'
both_on_pi() {
	[ "$(kubectl -n net get pods --field-selector spec.nodeName=pi -o name | wc -l)" = 2 ]
}
wait_for 30 'two DaemonSets on one node' both_on_pi
want_exit 'are refused' 1 make_patch net/one
want_match 'with the other one' 'node pi also has a pod of net/older' "$out"
quiet kubectl -n net delete daemonsets --all
quiet kubectl -n net delete pods --all --force
kube_node_del pi
only '.nodeSelector["beta.kubernetes.io/arch"] = "arm"'
add windows '.nodeSelector["kubernetes.io/os"] = "windows"'
add host-process '.securityContext.windowsOptions.hostProcess = true'
for cpu in amd64 arm64 s390x; do
	add $cpu '.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms =
		[{matchExpressions: [{key: "kubernetes.io/arch", operator: "In", values: ["'$cpu'"]}]}]'
done
want_exit 'one DaemonSet for each' 0 make_patch
apply
want_eq 'each of the others gets its canary' 'loden-canary-amd64 loden-canary-arm64' \
	"$(kubectl -n net get daemonsets -l loden-part=canary -o 'jsonpath={.items[*].metadata.name}')"
want_eq 'those for other systems stay' 'amd64 arm64' "$(kubectl -n net get daemonsets -o json |
	jq -r '.items[] | select(.spec.template.metadata.labels["loden-part"] == "agent").metadata.name' | xargs)"

echo '--- on a machine'
sed -i 's|bin_dir = .*|bin_dir = "/opt/their/bin"|; s|conf_dir = .*|conf_dir = "/opt/their/net"|' "$T/containerd.toml"
only '.containers[0].command = ["sh", "-c", "exec /opt/bin/flanneld '"$FLAGS"' --ip-masq --iface=$ADDRESS"]'
flannel=$(in_pod_template .)
machine_add a 1
wait_for 60 'the node is there' kubectl label node a real=yes
wait_for 60 'flannel runs' on a test -e /run/flannel/subnet.env
make_patch
want_exit 'sh switch.sh' 0 as_user timeout 240 sh "$T/switch.sh"
wait_for 30 'the agent is ready' kubectl -n net exec daemonset/one -- /loden status
want_match 'with the flags of the shell' 'agent.start .*--iface=192.168.77.1' "$(kubectl -n net logs daemonset/one)"
quiet kubectl run web --image=localhost/test:1
want_exit 'a pod starts, with plugins that Loden has brought' 0 kubectl wait --for=condition=Ready pod/web --timeout=4m
on a ctr -n k8s.io images tag "$image" localhost/loden:next
make_patch --image localhost/loden:next
apply
want_eq 'the same commands upgrade' localhost/loden:next "$(in_pod_template .containers[0].image)"
quiet kubectl -n net delete controllerrevisions --all
make_patch --back
want_exit '--back, without the history' 0 as_user timeout 240 sh "$T/switch.sh"
want_eq 'the DaemonSet is as it was' "$flannel" "$(in_pod_template .)"
want_exit 'the pod answers' 0 on a ping -c 1 -W 5 "$(kubectl get pod web -o jsonpath='{.status.podIP}')"
