# Puts Loden into flannel's own manifest (docs/install/from-flannel.md). In your kustomization:
#	resources: [kube-flannel.yml]
#	components: [loden/from-flannel]
# The ConfigMap stays as it is, so policies are only audited. The resources must have exactly one DaemonSet.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- rbac.yml
patches:
- {path: pod.yml, target: {kind: DaemonSet}}
- {path: volumes.yml, target: {kind: DaemonSet}}
- {path: check.yml, target: {kind: DaemonSet}}
# Binds the roles to the DaemonSet's ServiceAccount, in its namespace.
replacements:
- source: {kind: DaemonSet, fieldPath: spec.template.spec.serviceAccountName}
  targets:
  - {select: {kind: ClusterRoleBinding, name: loden-from-flannel}, fieldPaths: [subjects.0.name]}
  - {select: {kind: RoleBinding, name: loden-rollback}, fieldPaths: [subjects.0.name]}
- source: {kind: DaemonSet, fieldPath: metadata.namespace}
  targets:
  - {select: {kind: ClusterRoleBinding, name: loden-from-flannel}, fieldPaths: [subjects.0.namespace]}
  - {select: {kind: RoleBinding, name: loden-rollback}, fieldPaths: [subjects.0.namespace, metadata.namespace]}
  - {select: {kind: Role, name: loden-rollback}, fieldPaths: [metadata.namespace]}
