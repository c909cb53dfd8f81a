# Turns on the flow cache, also for external traffic (docs/fast-path.md). Use it in place of ../fast-path:
#	resources: [../k3s]
#	components: [../fast-path-external]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- path: patch.yml
  target: {kind: DaemonSet, name: kube-flannel-ds}
