# SPDX-License-Identifier: Apache-2.0
# Appends Loden's volumes, so that flannel's keep their indexes for your JSON patches.
#
# Made by deploy/generate.py from deploy/helm/manifest, which explains the values.
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: run-loden
    hostPath: {path: /run/loden, type: DirectoryOrCreate}
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: state
    hostPath: {path: /var/lib/loden, type: DirectoryOrCreate}
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: cni-parent
    hostPath: {path: /usr/lib}
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: proc-sys-net
    hostPath: {path: /proc/sys/net, type: Directory}
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: run-netns
    hostPath: {path: /var/run/netns, type: DirectoryOrCreate}
