# The manifest is in the Helm chart, because Helm reads only what is there.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../helm/manifest
patches:
# A newer base turns nothing on. The component new-cluster does.
- target: {kind: ConfigMap}
  patch: |
    - {op: remove, path: /data/acceleration}
