#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# timeout: 600
# seldom: it takes a minute, and needs a cluster of its own
# `kubectl loden` on two machines with real kubelets, before a switch from flannel and in the midst of it.
. "$(dirname "$0")/../kube/kubelet.sh"

PATH=$ROOT/deploy:$KUBE_BIN:$PATH
image=$(sed -n 's/^ *image: *//p' "$ROOT/deploy/kube-loden.yml")

# cluster_status_has REGEX [NODE]
cluster_status_has() {
	kubectl loden status --timeout 4 ${2:+"$2"} | grep -E "$1"
}
# from_template FILTER: makes flannel's DaemonSet that of $T/flannel.json, changed by jq. Its pods stay as they are.
from_template() {
	jq ".spec.updateStrategy = {type: \"OnDelete\"} | .spec.template.spec |= ($1)" "$T/flannel.json" | quiet kubectl replace -f -
}

KUBE_BR_NETFILTER=1 # flannel requires it
cluster_up
image_test
image_loden
image_flannel
machine_add a 1
machine_add b 2
wait_for 60 'the Nodes' kubectl get node/a node/b
kube_flannel_manifest | quiet kubectl apply -f -
quiet kubectl -n kube-flannel rollout status daemonset/kube-flannel-ds --timeout=10m

echo '--- before the switch'
want_exit 'status' 2 kubectl loden status
want_match 'names check' 'runs flannel.*kubectl loden check' "$out"
want_exit 'check' 0 kubectl loden check --image "$image"
want_match 'it fits' '^Loden .* fits' "$out"
want_match 'by the real leases' '^ok .*all 2 leases' "$out"
want_match 'and the real links' '^ok .*takes eth0 and the address 192.168.77.1' "$out"
want_match 'what differs' '^differs .*masquerading' "$out"
kube_is_before 1.30 || want_match 'the admission policies' '^ok +the admission policies fit' "$out"
want_exit 'an image that is not there' 2 kubectl loden check --image localhost/none:1
want_match 'is named' 'does not start: .*[Ii]mage' "$out"
kubectl -n kube-flannel get daemonset kube-flannel-ds -o json | jq 'del(.metadata.resourceVersion)' >"$T/flannel.json"
from_template '.containers[0].args += ["--iface=eth7"] | .containers += [{name: "x", image: "calico/node:1"}]'
want_exit 'Canal, and a link that is not there' 1 kubectl loden check --image "$image" b
want_match 'Canal' '^STOPS .*Canal' "$out"
want_match 'the link' '^STOPS .*eth7' "$out"
from_template '.containers[0].args += ["--frobnicate"]'
want_exit 'a flag that Loden does not have' 1 kubectl loden check --image "$image"
want_match 'is named' '^STOPS .*frobnicate' "$out"
quiet kubectl -n kube-flannel create configmap wireguard \
	--from-literal=net-conf.json='{"Network": "10.244.0.0/16", "Backend": {"Type": "wireguard"}}'
quiet kubectl create -f - <<'END'
apiVersion: v1
kind: Secret
metadata: {name: windows, namespace: kube-flannel, annotations: {kubernetes.io/service-account.name: flannel}}
type: kubernetes.io/service-account-token
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: capacity}
webhooks:
- name: capacity.example.org
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes/status]}]
  objectSelector: {matchLabels: {none: none}}
  clientConfig: {url: "https://127.0.0.1:1"}
  admissionReviewVersions: [v1]
  sideEffects: None
END
from_template '(.volumes[].configMap | values).name = "wireguard" | .containers[0].args += ["--kube-annotation-prefix=example.org"]'
want_exit 'wireguard, and obstacles to the admission policies' 1 kubectl loden check --image "$image" --wireguard-handover
want_match 'OnDelete rules out the handover' '^STOPS .*unencrypted.*OnDelete' "$out"
for obstacle in capacity.example.org 'token of the ServiceAccount kube-flannel/flannel' --kube-annotation-prefix; do
	want_match "$obstacle" "^differs +do not add the admission policies yet: .*$obstacle" "$out"
done
want_no_match 'they do not fit' 'admission policies fit' "$out"
want_no_match 'no pod stays' /loden- "$(must kubectl get pods,jobs -A -o name)"

! is_sanitized || exit 0 # the sanitizers do not fit the patch's memory limit of 32 MiB

echo '--- in the midst of the switch'
from_template .
printf '%s\n' --- '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}}' | quiet kubectl create -f -
quiet kubectl -n kube-flannel patch daemonset kube-flannel-ds --patch-file "$ROOT/deploy/from-flannel/patch.yml"
quiet kubectl -n kube-flannel delete pods --field-selector spec.nodeName=b
wait_for 60 'b has Loden' cluster_status_has '^ok +b$'
want_exit 'status' 0 kubectl loden status
want_match 'a has flannel' '^flannel +a$' "$out"
want_match "flannel's rights are too few for policies" 'not audited' "$(kubectl loden status b)"
quiet kubectl apply -f "$ROOT/deploy/from-flannel/rights.yml"
wait_for 30 'with the new ones they are audited, not enforced' cluster_status_has '^policies +audit; 1 in the cluster' b
quiet kubectl -n kube-flannel delete pods --field-selector spec.nodeName=a
wait_for 60 'both have Loden' cluster_status_has '^ok +a, b$'
