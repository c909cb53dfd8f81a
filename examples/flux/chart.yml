# SPDX-License-Identifier: Apache-2.0
# Replaces flannel's chart. Unpack loden-chart.tgz into the folder charts of your repository. In flannel's HelmRelease,
# change `chart` and `timeout`, and add loden.cluster. Keep its name and your other values. The GitRepository must not
# ignore that folder. Each commit makes a new Helm revision, so roll back with git revert.
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: flannel
  namespace: kube-flannel
spec:
  chart:
    spec:
      chart: ./charts/loden
      sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}
      reconcileStrategy: Revision # a rebuilt image does not change the chart's version
  interval: 10m
  timeout: 30m # for the rollout on all nodes
  values:
    podCidr: 10.244.0.0/16
    loden:
      cluster: from-flannel
