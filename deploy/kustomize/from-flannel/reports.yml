# SPDX-License-Identifier: Apache-2.0
# Allows the agents' reports. With more than 20 nodes, add this file to your resources. The component
# leaves it out, because flannel may run in kube-system (docs/reference/diagnostics.md#reports).
#
# Made by deploy/generate.py from deploy/helm/manifest, which explains the values.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: loden-reports
  namespace: kube-flannel
  labels: {k8s-app: flannel}
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: loden-reports
  namespace: kube-flannel
  labels: {k8s-app: flannel}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: loden-reports}
subjects:
- {kind: ServiceAccount, name: flannel, namespace: kube-flannel}
