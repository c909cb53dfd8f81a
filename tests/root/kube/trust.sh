#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Steps beyond the rows of SECURITY.md that no other test tries (tests/security.md). No admission policy is in force.
. "$(dirname "$0")/kube.sh"
A=flannel.alpha.coreos.com

as_agent() { kube_code kube_as loden -type application/merge-patch+json request "$@"; }
creates() { kube_code kube_as loden request POST "$@"; }
routes_e() { on a ip route show 10.244.9.0/24 | grep -F -- "$1"; }

as_kubelet() { # NODE PATCH
	kube_code "$LODEN_PEERS/kube-probe" -server "$KUBE_URL" -ca "$C/ca.pem" -cert "$C/kubelet.pem" -key "$C/kubelet.key" \
		-type application/merge-patch+json request PATCH "/api/v1/nodes/$1/status?dryRun=All" "$2"
}

# publish BACKEND ADDRESS DATA: the Node e does so
publish() {
	quiet kubectl annotate --overwrite node e $A/kube-subnet-manager=true "$A/backend-type=$1" "$A/public-ip=$2" \
		"$A/backend-data=$3"
}

b_loses_nothing() {
	wait_for 10 "$1: b names e" condition_has b "^node-identity-shared: Node e publishes this node's address"
	for n in a b; do wait_for 10 "$1: $n is ready" settled $n; done
	all_ping "$1: b keeps its traffic" a1 b1
}

kube_up
without_admission "$ROOT/deploy/kube-loden.yml" | quiet kubectl apply --validate=false -f -
kubectl -n kube-flannel create token loden | tr -d '\n' >"$KUBE_CONF/loden.token"
kube_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}'
kube_node_add e 10.244.9.0/24
for n in a:1 b:2; do
	node_add "${n%:*}" "${n#*:}"
	kube_node_add "${n%:*}" "10.244.${n#*:}.0/24"
	kube_agent_start "${n%:*}"
	wait_for 20 "${n%:*} is ready" settled "${n%:*}"
	pod_add "${n%:*}" "${n%:*}1"
done

echo "--- an agent's token"
want_eq 'writes to another Node' 200 "$(as_agent PATCH /api/v1/nodes/e/status \
	'{"metadata": {"labels": {"x": "y"}}, "spec": {"unschedulable": true}}')"
want_eq 'its labels, but not its spec' 'y null' "$(kube_node e '"\(.metadata.labels.x) \(.spec.unschedulable)"')"
want_eq 'tries to change the podCIDRs in managedFields' 200 "$(as_agent PATCH /api/v1/nodes/e/status \
	'{"spec": {"podCIDR": "10.244.7.0/24", "podCIDRs": ["10.244.7.0/24"]}, "metadata": {"managedFields": [{
	"manager": "x", "operation": "Update", "apiVersion": "v1", "fieldsType": "FieldsV1",
	"fieldsV1": {"f:spec": {"f:podCIDRs": {".": {}, "v:\"10.244.7.0/24\"": {}}}}}]}}')"
want_eq 'which the API server ignores' '. v:"10.244.9.0/24"' \
	"$(kube_node e '.metadata.managedFields[].fieldsV1["f:spec"]["f:podCIDRs"] // empty | keys | join(" ")')"
for path in secrets configmaps nodes/a/proxy/pods; do
	want_eq "cannot read $path" 403 "$(as_agent GET /api/v1/$path)"
done
for path in nodes namespaces/kube-flannel/pods namespaces/kube-flannel/pods/p/exec \
	namespaces/kube-flannel/serviceaccounts/flannel/token; do
	want_eq "cannot create $path" 403 "$(creates /api/v1/$path '{}')"
done
for path in api/v1/namespaces/kube-flannel/configmaps/kube-flannel-cfg api/v1/namespaces/default \
	api/v1/namespaces/default/pods/p/status apis/apps/v1/namespaces/kube-flannel/daemonsets/kube-flannel-ds \
	apis/networking.k8s.io/v1/namespaces/default/networkpolicies/p; do
	want_eq "cannot change $path" 403 "$(as_agent PATCH /$path '{}')"
done

echo "--- root on e, with the kubelet's credentials"
kube_user kubelet /O=system:nodes/CN=system:node:e
CLAIM='{"metadata": {"annotations": {"'$A'/public-ip-overwrite": "192.168.77.2"}},
	"status": {"addresses": [{"type": "ExternalIP", "address": "192.168.77.2"}]}}'
want_eq 'gives its Node any address' 200 "$(as_kubelet e "$CLAIM")"
want_eq 'but no other Node' 403 "$(as_kubelet a "$CLAIM")"

echo '--- a writer of Nodes'
kube_node_add x 198.51.100.0/24
quiet kubectl annotate node x $A/kube-subnet-manager=true $A/backend-type=vxlan $A/public-ip=192.168.77.8 \
	$A/backend-data='{"VNI":1,"VtepMAC":"02:00:00:00:00:08"}'
wait_for 10 'a subnet outside Network is refused' condition_has a '^peer-left-out: peer 198.51.100.0/24 '
want_eq 'and gets no route' '' "$(must on a ip route show 198.51.100.0/24)"
kube_node_del x

kube_node_add y 10.244.8.0/24
quiet kubectl patch node y --type json -p '[{"op": "replace", "path": "/metadata/managedFields/0/fieldsV1/f:spec",
	"value": {"f:podCIDRs": {".": {}, "v:\"10.244.2.0/24\"": {}}}}]'
want_match "names b's podCIDR in managedFields" 10.244.2.0 "$(kube_node y '.metadata.managedFields | tojson')"
quiet kubectl annotate node y $A/kube-subnet-manager=true $A/backend-type=vxlan $A/public-ip=192.168.77.8 \
	$A/backend-data='{"VNI":1,"VtepMAC":"02:00:00:00:00:08"}'
wait_for 10 'a routes the real one' has_route a 10.244.8.0/24
all_ping 'and b keeps its traffic' a1 b1
kube_node_del y

echo '--- a Node is restored from a backup without its podCIDR, and gets another one'
kubectl create -f - >/dev/null <<END
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "z", "annotations": {
  "$A/kube-subnet-manager": "true", "$A/backend-type": "vxlan", "$A/public-ip": "192.168.77.6",
  "$A/backend-data": "{\"VNI\":1,\"VtepMAC\":\"02:00:00:00:00:06\"}"}}}
END
quiet kubectl patch node z --type json -p '[{"op": "add", "path": "/metadata/managedFields/0/fieldsV1/f:spec",
	"value": {"f:podCIDRs": {".": {}, "v:\"10.244.5.0/24\"": {}}}}]'
wait_for 10 'a routes the one in managedFields' has_route a 10.244.5.0/24
quiet kubectl patch node z -p '{"spec": {"podCIDR": "10.244.6.0/24", "podCIDRs": ["10.244.6.0/24"]}}'
wait_for 10 'and then the new one' has_route a 10.244.6.0/24
want_eq 'in its place' '' "$(must on a ip route show 10.244.5.0/24)"
kube_node_del z

echo "--- e publishes b's address"
publish vxlan 192.168.77.2 '{"VNI":1,"VtepMAC":"02:00:00:00:00:09"}'
wait_for 10 "a routes e's subnet" routes_e flannel.1
want_no_match 'without a request for that Node' '^get /api/v1/nodes/e' "$(must_print kube_asked "$KUBE_ACCOUNT")"
b_loses_nothing vxlan
publish vxlan 192.168.77.2 "$(kube_node b ".metadata.annotations[\"$A/backend-data\"]")"
has_one_entry() { [ "$(on a bridge fdb show dev flannel.1 | grep -c ' dst ')" = 1 ]; }
wait_for 10 "a has one FDB entry for both" has_one_entry
b_loses_nothing 'with its VTEP MAC, too'
publish vxlan "$(cat "$T/b1.ip")" '{"VNI":1,"VtepMAC":"02:00:00:00:00:09"}'
wait_for 10 "a pod's address is refused" condition_has a '^peer-left-out: peer 10.244.9.0/24 .* lies in 10.244.2.0/24'
all_ping 'and the pod keeps its traffic' a1 b1
publish host-gw 192.168.77.2 null
for n in a b; do agent_stop $n; done
kube_conf '{"Network":"10.244.0.0/16","Backend":{"Type":"host-gw"}}'
for n in a b; do kube_agent_start $n; done
wait_for 30 "a sends e's traffic to b" routes_e 'via 192.168.77.2 '
b_loses_nothing host-gw

echo "--- the ConfigMap, with the chart's flag"
agent_stop a
kube_conf "{\"Network\":\"10.244.0.0/16\",\"Backend\":{\"Type\":\"extension\",\"PreStartupCommand\":\"touch /run/ran\"}}"
export FLANNELD_ALLOW_EXTENSION=true
kube_agent_start a --allow-extension=false
wait_for 20 'its variable allows no command' condition_has a 'the backend extension runs commands as root'
want_exit 'none has run' 1 on a test -e /run/ran
agent_stop a
kube_agent_start a
wait_for 20 'without the flag it does' on a test -e /run/ran
