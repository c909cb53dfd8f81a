# SPDX-License-Identifier: Apache-2.0
# Syncs the kustomize folder of docs/install/from-flannel.md. If Argo CD already applies flannel, keep that Application.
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
    path: flannel
  destination: {server: "https://kubernetes.default.svc", namespace: kube-flannel}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
