apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: any
spec:
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  template:
    spec:
      containers:
      # The scheduler would wait for the ports of the old pod.
      - {name: kube-flannel, ports: null}
