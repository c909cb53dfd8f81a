# Takes WireGuard's PSK from the key psk of the Secret wireguard-psk, in the agents' namespace (docs/backends/wireguard.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- path: patch.yml
  target: {kind: DaemonSet, name: .*flannel.*}
