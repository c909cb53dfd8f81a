# SPDX-License-Identifier: Apache-2.0
# Applies a kustomize folder, such as that of docs/install/from-flannel.md. The same tasks install, migrate, upgrade
# and roll back. They need kubectl with a kubeconfig, and no collection.
#	ansible-playbook pod-network.yml -e folder="$PWD/flannel"
- name: Pod network
  hosts: localhost
  gather_facts: false
  vars:
    agents_namespace: kube-flannel
    daemon_set: kube-flannel-ds
  tasks:
    # kubectl diff also fails while the namespace is missing. The next task reports real errors.
    - name: Compare the cluster with the folder
      ansible.builtin.command:
        argv: [kubectl, diff, --kustomize, "{{ folder }}"]
      register: difference
      check_mode: false
      changed_when: difference.rc != 0
      failed_when: false

    - name: Apply the folder
      ansible.builtin.command:
        argv: [kubectl, apply, --kustomize, "{{ folder }}"]
      when: difference is changed
      changed_when: true

    - name: Wait for the agents
      ansible.builtin.command:
        argv: [kubectl, -n, "{{ agents_namespace }}", rollout, status, "daemonset/{{ daemon_set }}", --timeout=30m]
      changed_when: false
