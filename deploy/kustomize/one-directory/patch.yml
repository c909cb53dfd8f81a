apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-flannel-ds
  namespace: kube-flannel
spec:
  template:
    spec:
      initContainers:
      - {name: add-cni-plugins, $patch: delete}
      volumes:
      - {name: cni-parent, $patch: delete}
