{{- /*
What a lookup shows about the cluster. Each of these templates prints "true" or nothing.
*/}}

{{- /* Whether the chart sees a cluster. `helm template` does not. */}}
{{- define "loden.seesCluster" }}
{{- if lookup "v1" "Namespace" "" "kube-system" }}true{{ end }}
{{- end }}

{{- /*
Whether the cluster is new: loden.cluster says so, or `helm install` finds no sign of a pod network. The signs are
flannel's configuration, its annotations on a Node, and a pod with an address of its own.
*/}}
{{- define "loden.isNew" }}
{{- $cluster := (.Values.loden).cluster | default "" }}
{{- $isNew := eq $cluster "new" }}
{{- if and (not $cluster) .Release.IsInstall (include "loden.seesCluster" .) }}
{{- $isNew = empty (include "loden.configuration" . | fromJson) }}
{{- range (lookup "v1" "Node" "" "").items }}
{{- range keys (.metadata.annotations | default dict) }}
{{- if hasSuffix "kube-subnet-manager" . }}{{ $isNew = false }}{{ end }}
{{- end }}
{{- end }}
{{- /* In a running cluster, the pods of kube-system usually make the list of all pods unnecessary. */}}
{{- range $namespace := list "kube-system" "" }}
{{- if $isNew }}
{{- range (lookup "v1" "Pod" $namespace "").items }}
{{- if and (.status).podIP (not .spec.hostNetwork) }}{{ $isNew = false }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if $isNew }}true{{ end }}
{{- end }}

{{- /* Whether flanneld may still run on a node. Without a cluster to look at, loden.cluster decides. */}}
{{- define "loden.replacesFlannel" }}
{{- $pods := list }}
{{- with lookup "apps/v1" "DaemonSet" .Release.Namespace "kube-flannel-ds" }}
{{- $pods = list .spec.template }}
{{- range $pod := (lookup "v1" "Pod" $.Release.Namespace "").items }}
{{- range .metadata.ownerReferences }}
{{- if eq .name "kube-flannel-ds" }}{{ $pods = append $pods $pod }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- $mayRun := and (not (include "loden.seesCluster" .)) (eq (toString (.Values.loden).cluster) "from-flannel") }}
{{- range $pods }}
{{- if ne (dig "metadata" "labels" "loden-part" "" .) "agent" }}{{ $mayRun = true }}{{ end }}
{{- end }}
{{- if $mayRun }}true{{ end }}
{{- end }}

{{- /* Whether the agents start beside the pods that they replace. deploy/kustomize/wireguard-handover explains why. */}}
{{- define "loden.hasHandover" }}
{{- $value := toString (.Values.loden).wireguardHandover }}
{{- $isWireGuard := eq (toString (.Values.flannel).backend | lower) "wireguard" }}
{{- if or (eq $value "true") (and (ne $value "false") $isWireGuard (include "loden.replacesFlannel" .)) }}true{{ end }}
{{- end }}

{{- /*
Whether the release gets the admission policies. Without a value, a new cluster gets them, and a running cluster keeps
what it has. `helm template` cannot see that, and must not remove them from a cluster that has them.
*/}}
{{- define "loden.hasAdmission" }}
{{- $value := toString (.Values.loden).admissionPolicies }}
{{- $hasAPI := .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy" }}
{{- $cluster := (.Values.loden).cluster }}
{{- $has := false }}
{{- if eq $value "false" }}
{{- else if or (eq $value "true") (not (include "loden.seesCluster" .)) }}
{{- $has = or $cluster $hasAPI }}
{{- else if $hasAPI }}
{{- $has = or (include "loden.isNew" .) (lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicy" "" "flannel-own-node") }}
{{- else }}
{{- $has = eq (toString $cluster) "new" }}
{{- end }}
{{- if $has }}true{{ end }}
{{- end }}
