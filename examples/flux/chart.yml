# SPDX-License-Identifier: Apache-2.0
# Replaces flannel's chart. Unpack flannel-chart.tgz, which is Loden's chart with flannel's name, into the folder charts
# of your repository. If flannel's own chart is there, use another folder, so that the chart and the values change at
# once. The GitRepository must not ignore the folder, and no Kustomization may apply it.
#
# In flannel's HelmRelease, change `chart`, `timeout` and `upgrade.cleanupOnFail`, and add loden.cluster. Keep your other values.
# Flux uninstalls the release if the chart's name, releaseName, targetNamespace or storageNamespace changes, or if the
# HelmRelease is renamed. So keep them all. If your release already has the chart `loden`, stay with loden-chart.tgz.
# Each commit makes a new Helm revision, so roll back with git revert.
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: flannel
  namespace: kube-flannel
spec:
  chart:
    spec:
      chart: ./charts/flannel
      sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}
      reconcileStrategy: Revision # a rebuilt image does not change the chart's version
  interval: 10m
  timeout: 30m # for the rollout on all nodes
  upgrade:
    cleanupOnFail: false # it would delete the Role that the agents need for a rollback
  values:
    podCidr: 10.244.0.0/16
    loden:
      cluster: from-flannel
      canary: true # a second DaemonSet: your postRenderers must name their target
      # Always state the modes. Helm stops if a removed value would begin or end enforcement, so a revert could not undo it.
      networkPolicy: audit
      clusterNetworkPolicy: audit
      admissionPolicies: false # true, if `kubectl loden check` has found that they fit
