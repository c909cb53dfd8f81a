{{- if (.Values.loden).canary | toString | eq "true" }}
{{- $agents := (include (print .Template.BasePath "/daemonset.yaml") . | fromYaml).spec.template.spec }}
{{- range include "loden.documents" (list . "canary.yml") | fromJsonArray }}
{{- $object := fromYaml . }}
{{- $_ := unset $object.metadata.annotations "config.kubernetes.io/local-config" }}
{{- if eq $object.kind "DaemonSet" }}
{{- $_ := set $object.metadata "namespace" $.Release.Namespace }}
{{- /* It has the agents' image and nodes. Their affinity to pods is about flannel's labels, so it does not apply. */}}
{{- $pod := merge (omit $object.spec.template.spec "tolerations") (pick $agents "tolerations" "nodeSelector" "imagePullSecrets") }}
{{- $nodes := ($agents.affinity).nodeAffinity | default dict }}
{{- /* It avoids the Nodes that have no room for it, or Helm 4's --wait would time out. An empty term matches no Node. */}}
{{- $hasRoom := dict "key" "loden-no-canary" "operator" "DoesNotExist" }}
{{- $terms := ($nodes.requiredDuringSchedulingIgnoredDuringExecution).nodeSelectorTerms }}
{{- range $term := $terms }}
{{- if or ($term).matchExpressions ($term).matchFields }}
{{- $_ := set $term "matchExpressions" (append ($term.matchExpressions | default list) $hasRoom) }}
{{- end }}
{{- end }}
{{- $terms = $terms | default (list (dict "matchExpressions" (list $hasRoom))) }}
{{- $_ := set $nodes "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" $terms) }}
{{- $_ := set $pod "affinity" (dict "nodeAffinity" $nodes) }}
{{- $_ := set (first $pod.containers) "image" (first $agents.containers).image }}
{{- $_ := set $object.spec.template "spec" $pod }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
