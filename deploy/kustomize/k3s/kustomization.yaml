# The pod network of k3s and RKE2 (docs/install/k3s.md, docs/install/rke2.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../one-directory
patches:
- path: config.yml
