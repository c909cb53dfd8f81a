# SPDX-License-Identifier: Apache-2.0
# Gives Loden's RBAC permissions to flannel's ServiceAccount.
#
# Made by deploy/generate.py from deploy/helm/manifest, which explains the values.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: loden
  labels: {k8s-app: flannel}
rules:
- apiGroups: ['']
  resources: [nodes]
  verbs: [get, list, watch]
- apiGroups: ['']
  resources: [nodes/status]
  verbs: [patch]
- apiGroups: ['']
  resources: [events]
  verbs: [create, patch]
- apiGroups: ['']
  resources: [pods, services]
  verbs: [get, list]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list]
- apiGroups: [policy.networking.k8s.io]
  resources: [clusternetworkpolicies]
  verbs: [list, watch]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [clusternetworkpolicies.policy.networking.k8s.io]
  verbs: [get]
- apiGroups: [policy.networking.k8s.io]
  resources: [adminnetworkpolicies, baselineadminnetworkpolicies]
  verbs: [list]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch]
- apiGroups: ['']
  resources: [pods, namespaces]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: loden-from-flannel
  labels: {k8s-app: flannel}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: loden}
subjects:
- {kind: ServiceAccount, name: flannel, namespace: kube-flannel}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: loden-rollback
  namespace: kube-flannel
  labels: {k8s-app: flannel}
  annotations: {argocd.argoproj.io/compare-options: IgnoreExtraneous, argocd.argoproj.io/sync-options: Prune=false, kustomize.toolkit.fluxcd.io/prune: disabled}
rules:
- apiGroups: ['']
  resources: [pods]
  verbs: [get]
- apiGroups: [apps]
  resources: [daemonsets]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: loden-rollback
  namespace: kube-flannel
  labels: {k8s-app: flannel}
  annotations: {argocd.argoproj.io/compare-options: IgnoreExtraneous, argocd.argoproj.io/sync-options: Prune=false, kustomize.toolkit.fluxcd.io/prune: disabled}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: loden-rollback}
subjects:
- {kind: ServiceAccount, name: flannel, namespace: kube-flannel}
