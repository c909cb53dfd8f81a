apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-flannel-ds
  namespace: kube-flannel
spec:
  template:
    spec:
      volumes:
      - name: cni-bin
        hostPath: {path: /usr/lib/cni}
      - name: cni-parent
        hostPath: {path: /opt}
      initContainers:
      - name: add-cni-plugins
        command: [/loden, install-cni, --optional, --cni-bin-dir=/host/opt/cni/bin]
        volumeMounts:
        - {mountPath: /host/usr/lib, $patch: delete}
        - {name: cni-parent, mountPath: /host/opt}
