# The pod network and the CNI directories of MicroK8s (docs/install/microk8s.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../one-directory
patches:
- path: config.yml
- path: directories.yml
