# SPDX-License-Identifier: Apache-2.0
# Removes Loden from all nodes: links, rules, CNI plugins and their configuration, and its files. Pods lose
# their network. This is not the way back to flannel. First delete the agents: a node on which an agent
# or flannel runs is not changed. Then apply this file, and run:
#	kubectl -n kube-system rollout status daemonset/loden-remove
#	kubectl -n kube-system logs -l loden-part=remove -c remove --prefix --tail=-1
#	kubectl -n kube-system delete daemonset loden-remove
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: loden-remove
  namespace: kube-system
spec:
  selector:
    matchLabels: {loden-part: remove}
  template:
    metadata:
      labels: {loden-part: remove}
    spec:
      hostNetwork: true
      automountServiceAccountToken: false
      priorityClassName: system-node-critical
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
      - operator: Exists
      initContainers:
      - name: remove
        image: localhost/loden:0.8.0
        imagePullPolicy: IfNotPresent
        command: [/loden, uninstall, --host, --all, --cni]
        # If the agents had --bridge, --subnet-file, --run-dir or --state-dir, add the same here.
        args:
        - --cni-bin-dir=/opt/cni/bin
        - --cni-conf-dir=/etc/cni/net.d
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL], add: [NET_ADMIN, NET_RAW, DAC_OVERRIDE, SYS_CHROOT]}
          seLinuxOptions: {type: spc_t}
        volumeMounts:
        - {name: host, mountPath: /host}
      # The pod is Ready when the work is done.
      containers:
      - name: done
        image: localhost/loden:0.8.0
        imagePullPolicy: IfNotPresent
        command: [/loden, pause]
        securityContext: {runAsUser: 65534, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes:
      - name: host
        hostPath: {path: /, type: Directory}
