# SPDX-License-Identifier: Apache-2.0
# Replaces flannel's chart. Unpack loden-chart.tgz into the folder charts of your repository. In flannel's Application,
# change the source, and add loden.cluster. Keep its name, its helm.releaseName and your other values.
# Argo CD only renders the chart, so its name does not matter, and it cannot see the cluster: compare the diff before
# you sync. The CNI version becomes 1.0.0 unless you set flannel.cniConf.
# This file follows Argo CD's documentation, and has never run.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: flannel
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/cluster.git
    targetRevision: HEAD
    path: charts/loden
    helm:
      valuesObject:
        podCidr: 10.244.0.0/16
        loden:
          cluster: from-flannel
          canary: true
          # Always state the modes. Argo CD cannot notice that a removed value begins or ends enforcement.
          networkPolicy: audit
          clusterNetworkPolicy: audit
          admissionPolicies: false # true, if `kubectl loden check` has found that they fit
          # wireguardHandover: false # with the backend wireguard, add this after the migration
  destination: {server: "https://kubernetes.default.svc", namespace: kube-flannel}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
