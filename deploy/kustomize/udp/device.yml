# Gives the agent the device that only the backend udp needs. It is also a patch for a running cluster:
#	kubectl -n kube-flannel patch daemonset kube-flannel-ds --patch-file deploy/kustomize/udp/device.yml
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-flannel-ds
  namespace: kube-flannel
spec:
  template:
    spec:
      containers:
      - name: kube-flannel
        volumeMounts:
        - {name: tun, mountPath: /dev/net/tun}
      volumes:
      - name: tun
        hostPath: {path: /dev/net/tun, type: CharDevice}
