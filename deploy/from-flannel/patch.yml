# SPDX-License-Identifier: Apache-2.0
# Puts Loden into the DaemonSet of flannel 0.15 or later. The same commands install a newer Loden later:
#     kubectl apply -f rights.yml
#     kubectl -n kube-flannel patch daemonset kube-flannel-ds --patch-file patch.yml
#
# A patch cannot check these three things. make-patch.sh checks them, and fits other shapes:
#     - the backend is vxlan, host-gw, wireguard, ipip or alloc;
#     - the command is /opt/bin/flanneld, because Loden's image has no shell;
#     - install-cni, which this removes, only copies cni-conf.json to 10-flannel.conflist.
# If flannel's container or its volumes have other names, the API server refuses the patch.
#
# Your flags, variables, CNI directories, choice of nodes and other containers stay as they are.
# The command stays, too: flanneld is Loden's agent in this image.
#
# Made by deploy/generate.py from deploy/helm/manifest, which explains the values.
spec:
  template:
    metadata:
      labels: {loden-part: agent}
      annotations: {kubectl.kubernetes.io/default-container: kube-flannel}
    spec:
      initContainers:
      - {name: install-cni-plugin, $patch: delete}
      - {name: install-cni, $patch: delete}
      - image: localhost/loden:0.8.0
        name: add-cni-plugins
        imagePullPolicy: IfNotPresent
        command: [/loden, install-cni, --optional, --cni-bin-dir=/host/usr/lib/cni]
        resources:
          requests: {cpu: 10m, memory: 32Mi}
          limits: {memory: 32Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          runAsUser: 0
          runAsNonRoot: false
          capabilities:
            drop: [ALL]
            add: [DAC_OVERRIDE]
          seccompProfile: {type: RuntimeDefault}
          seLinuxOptions: {type: spc_t}
        volumeMounts:
        - {name: cni-parent, mountPath: /host/usr/lib}
      containers:
      - name: kube-flannel
        image: localhost/loden:0.8.0
        imagePullPolicy: IfNotPresent
        env:
        - {name: FLANNELD_HEALTHZ_PORT, value: '8081'}
        - {name: FLANNELD_INSTALL_CNI, value: 'true'}
        - {name: FLANNELD_PROC_SYS, value: /host/proc/sys}
        - name: NODE_NAME
          valueFrom:
            fieldRef: {fieldPath: spec.nodeName}
        - name: POD_NAME
          valueFrom:
            fieldRef: {fieldPath: metadata.name}
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef: {fieldPath: metadata.namespace}
        - {name: FLANNELD_VXLAN_GUARD_STAYS, $patch: delete}
        livenessProbe:
          exec:
            command: [/loden, alive]
          initialDelaySeconds: 30
          periodSeconds: 60
          timeoutSeconds: 10
          httpGet: null
          tcpSocket: null
        readinessProbe:
          exec:
            command: [/loden, status]
          initialDelaySeconds: 3
          periodSeconds: 20
          timeoutSeconds: 10
          httpGet: null
          tcpSocket: null
        resources:
          requests: {cpu: 10m, memory: 32Mi}
          limits: {memory: 32Mi, cpu: null}
        securityContext:
          privileged: false
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          runAsUser: 0
          runAsNonRoot: false
          capabilities:
            drop: [ALL]
            add: [NET_ADMIN, NET_RAW, DAC_OVERRIDE, BPF]
          seccompProfile: {type: RuntimeDefault}
          seLinuxOptions: {type: spc_t}
        volumeMounts:
        - {mountPath: /run/flannel}
        - {name: run-loden, mountPath: /run/loden}
        - {name: state, mountPath: /var/lib/loden}
        - {name: cni-plugin, mountPath: /opt/cni/bin}
        - {name: cni, mountPath: /etc/cni/net.d}
        - {name: proc-sys-net, mountPath: /host/proc/sys/net}
        - {name: run-netns, mountPath: /host/run/netns, readOnly: true}
        startupProbe: null
      volumes:
      - name: run-loden
        hostPath: {path: /run/loden, type: DirectoryOrCreate}
      - name: state
        hostPath: {path: /var/lib/loden, type: DirectoryOrCreate}
      - name: cni-parent
        hostPath: {path: /usr/lib}
      - name: proc-sys-net
        hostPath: {path: /proc/sys/net, type: Directory}
      - name: run-netns
        hostPath: {path: /var/run/netns, type: DirectoryOrCreate}
