# Adds the defaults of a new cluster that the base leaves out, and the admission policies. In your kustomization:
#	resources: [loden/base]
#	components: [loden/new-cluster]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- admission.yml
patches:
- target: {kind: ConfigMap, name: kube-flannel-cfg}
  patch: |
    - {op: add, path: /data/shortcut, value: "on"}
    - {op: add, path: /data/acceleration, value: flow-cache}
