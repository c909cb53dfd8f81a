# It has the keys of flannel's ConfigMap. To keep the one that the cluster has, apply this file
# with -l 'loden-part!=config'.
apiVersion: v1
kind: ConfigMap
metadata:
  name: kube-flannel-cfg
  namespace: kube-flannel
  labels:
    tier: node
    k8s-app: flannel
    app: flannel
    loden-part: config
data:
  # Flags of your own belong here, as variables. Then upgrades keep them. Agents read them at their start.
  # FLANNELD_IFACE: eth1
  # NetworkPolicies: off, audit or on (docs/policies.md). A change needs no restart.
  # In a cluster that has ignored its policies so far, begin with audit.
  network-policy: "on"
  # The same for ClusterNetworkPolicies (docs/cluster-policies.md). Without the key they are audited.
  cluster-network-policy: "on"
  # eBPF acceleration of pod traffic: off, shortcut or flow-cache (docs/fast-path.md).
  acceleration: flow-cache
  # For a rollback to Loden 0.6.0 or earlier, which has only this key. "off" also overrides the key above.
  shortcut: "on"
  # builtinPlugins: pods use Loden's bridge and host-local, which need no br_netfilter.
  cni-conf.json: |
    {
      "name": "cbr0",
      "cniVersion": "0.3.1",
      "plugins": [
        {
          "type": "flannel",
          "builtinPlugins": true,
          "delegate": {
            "hairpinMode": true,
            "isDefaultGateway": true
          }
        },
        {
          "type": "portmap",
          "capabilities": {
            "portMappings": true
          }
        }
      ]
    }
  net-conf.json: |
    {
      "Network": "10.244.0.0/16",
      "EnableNFTables": false,
      "Backend": {
        "Type": "vxlan"
      }
    }
