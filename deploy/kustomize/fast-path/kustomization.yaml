# Turns on the flow cache (docs/fast-path.md). It goes with any of the other folders. In your own kustomization:
#	resources: [../k3s]
#	components: [../fast-path]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- path: patch.yml
  target: {kind: DaemonSet, name: kube-flannel-ds}
