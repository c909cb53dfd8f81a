# Starts Loden beside flanneld, which deletes its WireGuard interface when it stops. Loden then recreates it at once.
#	components: [loden/from-flannel, loden/wireguard-handover]
# Remove it after the migration. Later rollouts also work with it, but do not stop at an agent that fails.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- path: patch.yml
  target: {kind: DaemonSet, labelSelector: loden-part!=canary}
