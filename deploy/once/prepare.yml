# SPDX-License-Identifier: Apache-2.0
# Puts the CNI plugins and their configuration on each node of k3s, while its flannel still runs. Without
# flannel, k3s looks for them in other directories. If these are empty, the node becomes NotReady, and
# Kubernetes evicts its pods after five minutes.
#	kubectl apply -f k3s-prepare.yml
#	kubectl -n kube-system rollout status daemonset/loden-prepare
# When Loden runs:
#	kubectl delete -f k3s-prepare.yml
apiVersion: v1
kind: ConfigMap
metadata:
  name: loden-prepare
  namespace: kube-system
data:
  cni-conf.json: |
    deploy/manifests.sh writes that of the distribution here.
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: loden-prepare
  namespace: kube-system
spec:
  selector:
    matchLabels: {loden-part: prepare}
  template:
    metadata:
      labels: {loden-part: prepare}
    spec:
      hostNetwork: true
      automountServiceAccountToken: false
      priorityClassName: system-node-critical
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
      - operator: Exists
      initContainers:
      - name: prepare
        image: localhost/loden:0.8.0
        imagePullPolicy: IfNotPresent
        command: [/loden, install-cni]
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL], add: [DAC_OVERRIDE]}
          seLinuxOptions: {type: spc_t}
        volumeMounts:
        - {name: cni-bin, mountPath: /opt/cni/bin}
        - {name: cni-conf, mountPath: /etc/cni/net.d}
        - {name: config, mountPath: /etc/kube-flannel, readOnly: true}
      # The pod is Ready when the work is done. It keeps the image in use, so kubelet does not delete it.
      containers:
      - name: done
        image: localhost/loden:0.8.0
        imagePullPolicy: IfNotPresent
        command: [/loden, pause]
        securityContext: {runAsUser: 65534, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes:
      - name: cni-bin
        hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}
      - name: cni-conf
        hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}
      - name: config
        configMap: {name: loden-prepare}
