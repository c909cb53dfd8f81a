apiVersion: v1
kind: ServiceAccount
metadata:
  name: loden
  namespace: kube-flannel
  labels:
    k8s-app: flannel
  # The Role loden-rollback explains these.
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    kustomize.toolkit.fluxcd.io/prune: disabled
---
# The agent needs only the RBAC permissions for Nodes. flannel's ServiceAccount and ClusterRole have
# other names and are not changed, so that you can roll back to flannel.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: loden
  labels:
    k8s-app: flannel
rules:
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [nodes/status]
  verbs: [patch]
# For kubectl describe node; the agent also works without Events. admission.yml confines this rule. You can
# remove it if the Role loden-events stays in its namespace, which kustomize's `namespace:` changes.
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
# For the names of pods and Services in `loden why`. The price: whoever takes the agent's token from a
# node can read the specs of all pods (but no Secrets). Without these two rules, `loden why` takes only
# addresses and nodes' names.
- apiGroups: [""]
  resources: [pods, services]
  verbs: [get, list]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list]
# For ClusterNetworkPolicies (docs/cluster-policies.md). They also need the two rules for NetworkPolicies.
- apiGroups: [policy.networking.k8s.io]
  resources: [clusternetworkpolicies]
  verbs: [list, watch]
# Names the conversion webhook, if there is one. Its pods may start while that list fails.
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [clusternetworkpolicies.policy.networking.k8s.io]
  verbs: [get]
# Only for `loden doctor`, which warns that these older kinds are not enforced.
- apiGroups: [policy.networking.k8s.io]
  resources: [adminnetworkpolicies, baselineadminnetworkpolicies]
  verbs: [list]
# For NetworkPolicies (docs/policies.md). Without these two rules the agent neither enforces nor audits them.
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [pods, namespaces]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: loden
  labels:
    k8s-app: flannel
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: loden
subjects:
- kind: ServiceAccount
  name: loden
  namespace: kube-flannel
---
# Events about Nodes are in this namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: loden-events
  namespace: default
  labels:
    k8s-app: flannel
rules:
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: loden-events
  namespace: default
  labels:
    k8s-app: flannel
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: loden-events
subjects:
- kind: ServiceAccount
  name: loden
  namespace: kube-flannel
---
# For `kubectl loden status` in a large cluster: each agent keeps its status in a Lease. It also works without.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: loden-reports
  namespace: kube-flannel
  labels:
    k8s-app: flannel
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
  labels:
    k8s-app: flannel
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: loden-reports
subjects:
- kind: ServiceAccount
  name: loden
  namespace: kube-flannel
---
# For a rollback or an uninstall: an agent that no other agent follows removes its policy rules.
# Agents stop long after the revert of a commit, so Argo CD and Flux must not prune what they need for that.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: loden-rollback
  namespace: kube-flannel
  labels:
    k8s-app: flannel
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    kustomize.toolkit.fluxcd.io/prune: disabled
rules:
- apiGroups: [""]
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
  labels:
    k8s-app: flannel
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    kustomize.toolkit.fluxcd.io/prune: disabled
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: loden-rollback
subjects:
- kind: ServiceAccount
  name: loden
  namespace: kube-flannel
