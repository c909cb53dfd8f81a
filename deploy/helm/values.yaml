# The values of flannel's chart, with the same names and meanings, and Loden's own. Helm stops at a value that Loden
# does not support, and names it. A line with ## describes the next value; docs/reference/make.py reads these lines.
# A value behind # is an example: what is not set stays as it is in manifest/.

## The IPv4 pod network of the cluster. Empty for an IPv6-only cluster.
podCidr: "10.244.0.0/16"
## The IPv6 pod network, for a dual-stack or IPv6-only cluster.
podCidrv6: ""

loden:
  ## Selects the defaults. "new" turns on both policy modes, the flow cache and the built-in plugins. "from-flannel" only audits policies.
  ## Empty: Helm keeps the cluster's settings. `helm install` takes a cluster without any sign of a pod network for new.
  cluster: ""
  ## The agent's image. Empty: the image that the chart was built with. flannel.image and flannel.flannel_cni are ignored.
  image: ""
  ## Runs the canary on the agents' nodes, so that they check Services, DNS and outside hosts from a real pod.
  ## It is a second DaemonSet, which a post-renderer must not take for that of the agents.
  canary: false
  ## Declares the container port "healthz", for a PodMonitor. The agent then does not start on a node where another pod
  ## declares the same host port.
  declarePort: false
  ## Adds IPv6 to a cluster whose Nodes have only an IPv4 podCIDR: sets LodenIPv6FromIPv4. It needs podCidrv6.
  ipv6FromIPv4: false
  ## The NetworkPolicy mode. Helm stops if an empty value would begin or end enforcement in a running cluster.
  networkPolicy: ""
  ## The same for ClusterNetworkPolicies. It counts only as far as networkPolicy does.
  clusterNetworkPolicy: ""
  ## Namespaces in which pods may route for other addresses, as a VPN gateway does.
  networkPolicyRouters: []
  ## How long flow history keeps connections, such as "7d", or "off".
  flowHistory: ""
  ## The level of eBPF acceleration: "off", "shortcut" or "flow-cache". Tested from Linux 6.12.
  acceleration: ""
  ## "off" turns acceleration off, whatever loden.acceleration says. "on" turns the shortcut on, if no level is set.
  shortcut: ""
  ## Turns on the flow cache with the flag --fast-path, whatever loden.acceleration says.
  fastPath: false
  ## Also uses the flow cache for NodePort, LoadBalancer, host port and egress traffic. It implies loden.fastPath.
  fastPathExternal: false
  ## With wireguard: the public address of a node that relays for nodes behind NAT.
  relay: ""
  ## With wireguard: a Secret whose key "psk" overrides flannel.psk.
  pskSecret: ""
  ## With wireguard: starts Loden beside flanneld, so that no pod traffic leaves unencrypted. Empty: while flanneld may still run.
  ## With `helm template`, set it to false after the migration.
  wireguardHandover: ""
  ## Helm stops if the network, backend, VNI or port would change, or if a setting of the cluster would be lost.
  ## It then prints a code. To make that change, write the code here.
  confirm: ""
  ## Confines each agent to its own Node, and gives its requests priority. It needs Kubernetes 1.30.
  ## Empty: a new cluster gets the policies, a running cluster keeps what it has, and `helm template` includes them.
  admissionPolicies: ""
  ## Allows the backend extension, which runs commands as root on all nodes. The image must have their programs.
  allowExtension: false
  ## The commands of the backend extension: PreStartupCommand, PostStartupCommand, SubnetAddCommand, SubnetRemoveCommand.
  # extension: {PostStartupCommand: "tailscale set --accept-routes --advertise-routes=$SUBNET"}

global:
  ## Secrets for pulling the image from a private registry, as in a pod: a list of objects with a name.
  imagePullSecrets: []

flannel:
  ## The backend: vxlan (the default), host-gw, wireguard, ipip, udp, alloc or extension.
  ## See net-conf.json(5) for the keys that the next values set.
  # backend: vxlan
  ## The UDP port: Port of vxlan and udp, ListenPort of wireguard.
  # backendPort: 8472
  ## MTU of vxlan and wireguard: the MTU of the network between the nodes.
  # mtu: 1500
  ## DirectRouting of vxlan and ipip: no encapsulation between nodes in the same network segment.
  # directRouting: true
  ## VNI of vxlan.
  # vni: 1
  ## GBP of vxlan: the group policy extension.
  # GBP: true
  ## MacPrefix of vxlan, for flannel on Windows nodes. Loden ignores it.
  # macPrefix: 0E-2A
  ## ListenPortV6 of wireguard.
  # backendPortv6: 51821
  ## Mode of wireguard: separate, auto, ipv4 or ipv6.
  # tunnelMode: separate
  ## PersistentKeepaliveInterval of wireguard, in seconds.
  # keepaliveInterval: 25
  ## PSK of wireguard. As with flannel, whoever may read the ConfigMap can read it.
  # psk: the output of wg genpsk
  ## EnableNFTables, for a rollback to flannel. Loden always uses nftables.
  # enableNFTables: true

  ## Flags of the agent, in place of --kube-subnet-mgr and --ip-masq. `loden agent --help` lists them.
  # args: [--kube-subnet-mgr, --ip-masq, --iface=eth1]

  ## The directory in which the nodes' container runtime looks for CNI plugins. The default also serves /usr/lib/cni, for Debian's containerd.
  # cniBinDir: /opt/cni/bin
  ## The directory in which it looks for CNI configurations.
  # cniConfDir: /etc/cni/net.d
  ## The CNI configuration, as text.
  # cniConf: '{"name": "cbr0", "cniVersion": "0.3.1", "plugins": [{"type": "flannel"}]}'
  ## Installs no CNI configuration, because another program does.
  # skipCNIConfigInstallation: true

  ## The agent's resources. They replace both the requests and the limits of the manifest.
  # resources: {requests: {cpu: 10m, memory: 32Mi}}
  ## The tolerations of the DaemonSet.
  # tolerations: [{operator: Exists}]
  ## The node selector of the DaemonSet.
  # nodeSelector: {}
  ## The affinity of the DaemonSet. It is merged with the default, which requires Linux; your nodeSelectorTerms replace that rule, and null removes it.
  # affinity: {}
  # healthz:
    ## The port of /healthz, /readyz, /metrics and the status page.
    # port: 8081
    ## Fields that override those of the liveness probe.
    # livenessProbe: {periodSeconds: 60}
    ## Fields that override those of the readiness probe.
    # readinessProbe: {periodSeconds: 20}

netpol:
  ## Adds the container of kube-network-policies, as flannel's chart does. loden.networkPolicy does not need it.
  enabled: false
  ## The flags of that container.
  args: ["--hostname-override=$(MY_NODE_NAME)", "--v=2"]
  image:
    ## Its image.
    repository: registry.k8s.io/networking/kube-network-policies
    ## The tag of that image.
    tag: v1.0.0
