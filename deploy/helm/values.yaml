# The values of flannel's chart, with the same names and meanings. Lines with # are examples: what is
# not set stays as it is in manifest/. A value that Loden cannot follow stops Helm, and is named.

# The pod networks of the cluster. "" = none of this family.
podCidr: "10.244.0.0/16"
podCidrv6: ""

loden:
  # Where nodes get the image from. "" = the one in manifest/daemonset.yml.
  image: ""
  # Declares the port "healthz", for a PodMonitor. The agent then does not start on a node where another pod
  # declares the same number.
  declarePort: false
  # NetworkPolicies: "off", "audit" or "on". "" = the cluster keeps its mode; a new one has audit.
  networkPolicy: ""
  # Namespaces in which pods may route for others.
  networkPolicyRouters: []
  # Speeds up busy connections between pods, from Linux 6.6 on. The agent gets the capability BPF.
  fastPath: false
  # With wireguard: the public address of a node that relays for nodes behind NAT.
  relay: ""
  # Helm stops if network, backend, VNI or port would change, or if a setting of the cluster would get lost.
  # It then prints a code. To make that change, write the code here.
  confirm: ""
  # The backend extension runs commands as root on all nodes. It needs this, and an image that has their programs.
  allowExtension: false
  # extension: {PostStartupCommand: "tailscale set --accept-routes --advertise-routes=$SUBNET"}

global:
  imagePullSecrets: []

flannel:
  # image and flannel_cni are ignored: there is loden.image.

  # vxlan, host-gw, wireguard, ipip, udp, alloc or extension. net-conf.json(5) explains the values below.
  # backend: vxlan
  # For vxlan, wireguard and udp:
  # backendPort: 8472
  # For vxlan and wireguard:
  # mtu: 1500
  # For vxlan and ipip:
  # directRouting: true
  # For vxlan:
  # vni: 1
  # GBP: true
  # For wireguard. As with flannel, whoever may read the ConfigMap can read psk.
  # backendPortv6: 51821
  # tunnelMode: separate
  # keepaliveInterval: 25
  # psk: the output of `wg genpsk`
  # It is written to net-conf.json, for the way back to flannel. Loden always uses nf_tables.
  # enableNFTables: true

  # Flags of the agent; `loden agent --help` lists them.
  # args: [--kube-subnet-mgr, --ip-masq, --iface=eth1]

  # Where the container runtime of the nodes looks for CNI plugins and configurations.
  # cniBinDir: /opt/cni/bin
  # cniConfDir: /etc/cni/net.d
  # The CNI configuration, as text. If it is not set, the one in the cluster's ConfigMap stays.
  # cniConf: '{"name": "cbr0", "cniVersion": "0.3.1", "plugins": [{"type": "flannel"}]}'
  # Install no CNI configuration, because another program does.
  # skipCNIConfigInstallation: true

  # resources: {requests: {cpu: 10m, memory: 32Mi}}
  # tolerations: [{operator: Exists}]
  # nodeSelector: {}
  # healthz:
  #   port: 8081
  #   livenessProbe: {periodSeconds: 60}
  #   readinessProbe: {periodSeconds: 20}

# Adds the container of kube-network-policies, as flannel's chart does. loden.networkPolicy needs none.
netpol:
  enabled: false
  args: ["--hostname-override=$(MY_NODE_NAME)", "--v=2"]
  image:
    repository: registry.k8s.io/networking/kube-network-policies
    tag: v1.0.0
