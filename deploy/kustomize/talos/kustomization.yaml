# The pod network of Talos and the VXLAN port of its flannel (docs/install/talos.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../one-directory
patches:
- path: config.yml
