# SPDX-License-Identifier: Apache-2.0
# Alerts for Prometheus. Each means that somebody must act, and says which command to run. None fires
# while nodes start, or while Loden is updated node by node. docs/monitoring.md says how to install them.
#
# One cause fires one alert, which counts the nodes and names one of them. Durations apply to each node,
# because with `for` alone, the short gaps of a rolling update would add up.
groups:
- name: loden
  rules:
  - alert: LodenNetworkDown
    expr: >-
      count by (job) (
        max_over_time(loden_ready[5m]) == 0
        and loden_ready and loden_ready offset 5m)
    labels: {severity: critical}
    annotations:
      summary: "The pod network does not work on {{ $value }} node(s)"
      description: >-
        Pods there may not reach other nodes. For the cause and its fix, run
        {{ with query `loden_ready == 0` }}{{ with sortByLabel "instance" . | first -}}
        on {{ .Labels.instance }}:
        {{ with .Labels.pod }}kubectl -n kube-flannel exec {{ . }} -- /{{ end }}loden doctor
        {{- end }}{{ end }}

  - alert: LodenNetworkPartlyDown
    expr: >-
      count by (job, family) (
        max_over_time(loden_family_works[10m]) == 0
        and loden_family_works and loden_family_works offset 10m
        unless on (job, instance) loden_ready == 0)
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.family }} between pods does not work on {{ $value }} node(s)"
      description: >-
        The other family works. For the cause and its fix, run
        {{ with query `loden_family_works == 0 unless on (job, instance) loden_ready == 0` -}}
        {{ with sortByLabel "instance" . | first -}}
        on {{ .Labels.instance }}:
        {{ with .Labels.pod }}kubectl -n kube-flannel exec {{ . }} -- /{{ end }}loden doctor
        {{- end }}{{ end }}

  - alert: LodenPoliciesNotInForce
    expr: >-
      count by (job, mode) (
        max_over_time(loden_policy_in_force{mode="on"}[5m]) == 0
        and loden_policy_in_force{mode="on"} and loden_policy_in_force{mode="on"} offset 5m
        unless on (job, instance) loden_ready == 0
        unless on (job, instance) loden_policies == 0
        unless on (job, instance) loden_api_sync_age_seconds > 0)
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "NetworkPolicies are not in force on {{ $value }} node(s)"
      description: >-
        The agents do not know all policies, or their rules are not in place. For the cause, run
        {{ with query `loden_policy_in_force{mode="on"} == 0` }}{{ with sortByLabel "instance" . | first -}}
        on {{ .Labels.instance }}:
        {{ with .Labels.pod }}kubectl -n kube-flannel exec {{ . }} -- /{{ end }}loden status
        {{- end }}{{ end }}

  - alert: LodenPolicyLag
    expr: >-
      count by (job, mode) (
        min_over_time(loden_policy_lag_seconds{mode="on"}[2m]) > 5
        and loden_policy_lag_seconds{mode="on"} and loden_policy_lag_seconds{mode="on"} offset 2m
        unless on (job, instance) loden_policies == 0)
    labels: {severity: critical}
    annotations:
      summary: "NetworkPolicy changes take effect late on {{ $value }} node(s)"
      description: >-
        Connections may pass that a policy forbids by now. For the cause, run: kubectl loden status

  # All faults that have no alert of their own.
  - alert: LodenFault
    expr: >-
      count by (job, id) (
        loden_conditions{level="fault",
          id!~"configuration-refused|policy-mode-unknown|policy-blocks-pods|policy-lag",
          id!~"pods-cut-off|(all|some)-nodes-lost|ipv6-down|source-unavailable"}
        and loden_conditions offset 3m
        unless (loden_conditions{id=~"policy-.*"}
          and on (job, instance) loden_policy_in_force{mode="on"} == 0
          unless on (job, instance) loden_policies == 0))
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "{{ $value }} nodes report the fault {{ $labels.id }}"
      description: >-
        Pod traffic, Services, pod start, policy enforcement or encryption is affected. For the nodes, the cause
        and the fix, run: kubectl loden status

  - alert: LodenPodsCutOff
    expr: >-
      count by (job, family) (
        loden_pods_cut_off == 1)
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "Pods on {{ $value }} node(s) are cut off in {{ $labels.family }}"
      description: >-
        New connections from or to them are not forwarded. A firewall may drop them. For the cause and its fix, run
        {{ with query `loden_pods_cut_off == 1` }}{{ with sortByLabel "instance" . | first -}}
        on {{ .Labels.instance }}:
        {{ with .Labels.pod }}kubectl -n kube-flannel exec {{ . }} -- /{{ end }}loden doctor
        {{- end }}{{ end }}

  # Agents leave out a silent peer whose Node is NotReady: LodenAgentAway is enough then.
  - alert: LodenPacketsLost
    expr: >-
      count by (job) (
        loden_conditions{id=~"(all|some)-nodes-lost"}
        and on (job, instance) loden_conditions{id=~"(all|some)-nodes-lost"} offset 5m
        unless on (job, instance) loden_ready == 0)
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "{{ $value }} node(s) lose packets to other nodes"
      description: >-
        To see where packets get lost, run
        {{ with query `loden_conditions{id=~"(all|some)-nodes-lost"}` }}{{ with sortByLabel "instance" . | first -}}
        on {{ .Labels.instance }}:
        {{ with .Labels.pod }}kubectl -n kube-flannel exec {{ . }} -- /{{ end }}loden nodes
        {{- end }}{{ end }}

  - alert: LodenAgentAway
    expr: >-
      count by (job) (
        max_over_time(up{job="loden"}[10m]) == 0
        and up{job="loden"} and up{job="loden"} offset 10m)
    labels: {severity: warning}
    annotations:
      summary: "Loden does not answer on {{ $value }} node(s)"
      description: >-
        Nobody sets up or repairs the network there, and new nodes stay unknown.
        {{ with query `up{job="loden"} == 0` }}{{ with sortByLabel "instance" . | first -}}
        If {{ .Labels.instance }} is on, see why its agent ends:
        {{ with .Labels.pod }}kubectl -n kube-flannel logs --previous {{ . }}{{ else }}journalctl -u loden{{ end }}
        {{- end }}{{ end }}

  - alert: LodenSourceAway
    expr: >-
      count by (job) (
        loden_api_sync_age_seconds > 300
        unless on (job, instance) loden_ready == 0)
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} node(s) get no answer from the API server or etcd"
      description: >-
        Changes of nodes and policies do not take effect there. For the cause, run
        {{ with query `loden_api_sync_age_seconds > 300` }}{{ with sortByLabel "instance" . | first -}}
        on {{ .Labels.instance }}:
        {{ with .Labels.pod }}kubectl -n kube-flannel exec {{ . }} -- /{{ end }}loden doctor
        {{- end }}{{ end }}

  - alert: LodenContested
    expr: >-
      count by (job) (
        sum without (kind) (min_over_time(loden_contested[15m]) and loden_contested offset 15m) > 0)
    labels: {severity: warning}
    annotations:
      summary: "Another program keeps changing the pod network of {{ $value }} node(s)"
      description: >-
        Loden repairs it each time, but packets can get lost in between. To see which program it is, run
        {{ with query `loden_contested > 0` }}{{ with sortByLabel "instance" . | first -}}
        on {{ .Labels.instance }}:
        {{ with .Labels.pod }}kubectl -n kube-flannel exec {{ . }} -- /{{ end }}loden status
        {{- end }}{{ end }}

  # All nodes leave out the same ones, so this is one alert, and not one for each node.
  - alert: LodenNodeLeftOut
    expr: >-
      max by (job) (loden_peers{state="refused"}) > 0
      unless on (job) ALERTS{alertname="LodenFault", id=~"peer-left-out|peer-backend-differs"}
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} nodes are left out of the pod network"
      description: >-
        Their subnet or address cannot be right, or they run another backend. Any other node names them and the
        reason: loden status, or kubectl -n kube-flannel exec daemonset/kube-flannel-ds -- /loden status
