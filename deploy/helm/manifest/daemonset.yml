# Has the name of flannel's DaemonSet, so that the two never run together. To replace flannel,
# use deploy/kustomize/from-flannel or deploy/from-flannel/make-patch.sh: they keep your flags.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-flannel-ds
  namespace: kube-flannel
  labels:
    tier: node
    app: flannel
    k8s-app: flannel
spec:
  selector:
    matchLabels:
      app: flannel
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      # Pods keep running while the agent of their node is replaced. The rollout stops if a new
      # agent does not become ready.
      maxUnavailable: 10%
  template:
    metadata:
      labels:
        tier: node
        app: flannel
        k8s-app: flannel
        loden-part: agent
      annotations:
        kubectl.kubernetes.io/default-container: kube-flannel
    spec:
      hostNetwork: true
      dnsPolicy: Default
      priorityClassName: system-node-critical
      serviceAccountName: loden
      terminationGracePeriodSeconds: 5
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: kubernetes.io/os
                operator: In
                values: [linux]
      # A node becomes ready only with the agent, so no taint may keep the agent away.
      tolerations:
      - operator: Exists
      initContainers:
      # Adds the plugins to the second directory that a runtime may read, so that one manifest fits
      # nodes with Debian's containerd and all others. It replaces no foreign file, and never fails.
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
          capabilities: {drop: [ALL], add: [DAC_OVERRIDE]}
          seccompProfile: {type: RuntimeDefault}
          seLinuxOptions: {type: spc_t}
        volumeMounts:
        - {name: cni-parent, mountPath: /host/usr/lib}
      containers:
      - name: kube-flannel
        image: localhost/loden:0.8.0
        imagePullPolicy: IfNotPresent
        command: [/loden, agent]
        args:
        - --kube-subnet-mgr
        - --ip-masq
        - --healthz-port=8081
        - --install-cni
        - --proc-sys=/host/proc/sys
        envFrom:
        - configMapRef: {name: kube-flannel-cfg}
        env:
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        # The probes ask the agent through its socket, because another program may have port 8081.
        # For the same reason there is no `ports` here: Kubernetes would not start the agent on such
        # a node. The liveness probe needs only an answer, so the agent is not restarted because the
        # API server is away.
        livenessProbe:
          exec: {command: [/loden, alive]}
          initialDelaySeconds: 30
          periodSeconds: 60
          timeoutSeconds: 10
        readinessProbe:
          exec: {command: [/loden, status]}
          initialDelaySeconds: 3
          periodSeconds: 20
          timeoutSeconds: 10
        # With 5,000 nodes the agent needs up to 7 MiB. The cgroup also counts pages of the program,
        # buffers of netlink and the child that writes to disk: as much again. The request is twice
        # the sum. The limit is twice what NetworkPolicies take with 150,000 pods. There
        # is no CPU limit, because it would slow down repairs.
        resources:
          requests:
            cpu: 10m
            memory: 32Mi
          limits:
            memory: 128Mi
        securityContext:
          privileged: false
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          runAsUser: 0
          runAsNonRoot: false
          capabilities:
            drop: [ALL]
            # NET_RAW: echo requests to other nodes, for loden nodes.
            # DAC_OVERRIDE: the CNI directories may belong to another user than root (Kubespray).
            # BPF: to load the eBPF programs. The agent drops it at its start.
            add: [NET_ADMIN, NET_RAW, DAC_OVERRIDE, BPF]
          seccompProfile:
            type: RuntimeDefault
          # Otherwise SELinux does not let the agent write to /etc/cni and /opt/cni.
          seLinuxOptions:
            type: spc_t
        volumeMounts:
        - {name: run-flannel, mountPath: /run/flannel}
        - {name: run-loden, mountPath: /run/loden}
        - {name: state, mountPath: /var/lib/loden}
        - {name: cni-bin, mountPath: /opt/cni/bin}
        - {name: cni-conf, mountPath: /etc/cni/net.d}
        - {name: proc-sys-net, mountPath: /host/proc/sys/net}
        - {name: flannel-cfg, mountPath: /etc/kube-flannel, readOnly: true}
        - {name: run-netns, mountPath: /host/run/netns, readOnly: true}
      volumes:
      - name: run-flannel
        hostPath: {path: /run/flannel, type: DirectoryOrCreate}
      - name: run-loden
        hostPath: {path: /run/loden, type: DirectoryOrCreate}
      - name: state
        hostPath: {path: /var/lib/loden, type: DirectoryOrCreate}
      - name: cni-bin
        hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}
      # A mount of the second directory itself would stop the pod where that cannot be created.
      # Only the init container gets its parent.
      - name: cni-parent
        hostPath: {path: /usr/lib}
      - name: cni-conf
        hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}
      # The container's own /proc/sys is read-only.
      - name: proc-sys-net
        hostPath: {path: /proc/sys/net, type: Directory}
      - name: flannel-cfg
        configMap:
          name: kube-flannel-cfg
      # Shows whether the runtime has begun to set up the network of a waiting pod. Optional.
      - name: run-netns
        hostPath: {path: /var/run/netns, type: DirectoryOrCreate}
