{{- /*
A stopping agent reads its DaemonSet to find out whether flannel follows, and then removes its firewall tables.
`helm rollback` restores flannel's ClusterRole before the agents stop, so this permission must outlive the revision.
*/}}
{{- range $kind := list "Role" "RoleBinding" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $.Release.Name }}-rollback
  namespace: {{ $.Release.Namespace }}
  labels:
    loden-part: rollback
  annotations:
    helm.sh/resource-policy: keep
{{- if eq $kind "Role" }}
rules:
- apiGroups: [apps]
  resources: [daemonsets]
  resourceNames: [kube-flannel-ds]
  verbs: [get]
{{- else }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $.Release.Name }}-rollback
subjects:
- kind: ServiceAccount
  name: flannel
  namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
