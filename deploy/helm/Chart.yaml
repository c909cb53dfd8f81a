# Installs Loden, or replaces flannel in a release of flannel's chart:
#	helm upgrade flannel deploy/helm --namespace kube-flannel --reset-then-reuse-values --set loden.cluster=from-flannel
# deploy/manifests.sh also packs it with the name flannel, for Flux.
apiVersion: v2
name: loden
description: Loden, a pod network for Kubernetes that replaces flannel
type: application
version: 0.8.0
appVersion: 0.8.0
