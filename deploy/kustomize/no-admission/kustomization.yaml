# Removes the admission policies, which Kubernetes 1.29 does not have (docs/install/admission.md):
#	components: [loden/new-cluster, loden/no-admission]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {labelSelector: loden-part=admission}
  patch: |
    apiVersion: v1
    kind: Any
    metadata: {name: any}
    $patch: delete
