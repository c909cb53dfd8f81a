# SPDX-License-Identifier: Apache-2.0
# Restores the CNI files that Loden has replaced, for a rollback in which you delete Loden's DaemonSet.
# Pods keep running. First delete the agents, or they replace the files again. Then apply this file, and run:
#	kubectl -n kube-system rollout status daemonset/loden-restore
#	kubectl -n kube-system delete daemonset loden-restore
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: loden-restore
  namespace: kube-system
spec:
  selector:
    matchLabels: {loden-part: restore}
  template:
    metadata:
      labels: {loden-part: restore}
    spec:
      hostNetwork: true
      automountServiceAccountToken: false
      priorityClassName: system-node-critical
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
      - operator: Exists
      initContainers:
      - name: restore
        image: localhost/loden:0.8.0
        imagePullPolicy: IfNotPresent
        command: [/loden, install-cni, --undo]
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL], add: [DAC_OVERRIDE]}
          seLinuxOptions: {type: spc_t}
        volumeMounts:
        - {name: cni-bin, mountPath: /opt/cni/bin}
        - {name: cni-conf, mountPath: /etc/cni/net.d}
      # The pod is Ready when the work is done.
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
