# For distributions that bring their own runtime: Loden does not touch /usr/lib/cni.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
patches:
- path: patch.yml
