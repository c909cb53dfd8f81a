{{- /*
Helm forgets a release's values as soon as one new value is given, and never knows those in the values.yaml of
another chart. So the chart looks at what the cluster has. `helm template` sees no cluster, and checks nothing.
With loden.cluster, what the cluster has can stop Helm, but changes only the CNI version, the WireGuard handover and
the admission policies (_cluster.tpl).
*/}}

{{- /* The data of the cluster's ConfigMap, as JSON. A copy of flannel's chart may have given it another name. */}}
{{- define "loden.configuration" }}
{{- $data := (lookup "v1" "ConfigMap" .Release.Namespace "kube-flannel-cfg").data | default dict }}
{{- if not $data }}
{{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
{{- if hasKey (.data | default dict) "net-conf.json" }}{{ $data = .data }}{{ end }}
{{- end }}
{{- end }}
{{- toJson $data }}
{{- end }}

{{- /* The ConfigMap's keys that hold one word, and their values below `loden`. */}}
{{- define "loden.settings" }}
network-policy: networkPolicy
cluster-network-policy: clusterNetworkPolicy
flow-history: flowHistory
shortcut: shortcut
acceleration: acceleration
{{- end }}

{{- /* What the data of a ConfigMap sets besides net-conf.json, by the names of the values. */}}
{{- define "loden.modes" }}
{{- $is := dict "flannel.cniConf" (get . "cni-conf.json" | fromJson | toJson) }}
{{- range $key, $name := include "loden.settings" "" | fromYaml }}
{{- $_ := set $is (print "loden." $name) (get $ $key | default (hasSuffix "-policy" $key | ternary "audit" "off")) }}
{{- end }}
{{- /* Without this key, loden.shortcut alone decides between that level and none. */}}
{{- $_ := set $is "loden.acceleration" (get . "acceleration" | default "shortcut") }}
{{- toJson $is }}
{{- end }}

{{- /*
The policy modes that agents use. The argument is a list: the data of the ConfigMap, and the agents' flags as text.
*/}}
{{- define "loden.policyModes" }}
{{- $is := pick (include "loden.modes" (first .) | fromJson) "loden.networkPolicy" "loden.clusterNetworkPolicy" }}
{{- range regexFindAll "--network-policy[= ][a-z]+" (last .) -1 }}
{{- $_ := set $is "loden.networkPolicy" (regexFind "[a-z]+$" .) }}
{{- end }}
{{- range $name, $mode := $is }}
{{- $word := lower $mode | trimAll " \t\r\n\"'" }}
{{- $_ := set $is $name (get (dict "true" "on" "false" "off") $word | default $word) }}
{{- end }}
{{- toJson $is }}
{{- end }}

{{- /* The backend of a configuration without one depends on flannel's version. With udp the annotation is empty. */}}
{{- define "loden.published" }}
{{- $type := "" }}
{{- range (lookup "v1" "Node" "" "").items }}
{{- $type = $type | default (dig "metadata" "annotations" "flannel.alpha.coreos.com/backend-type" "" .) }}
{{- end }}
{{- $type | default "udp" }}
{{- end }}

{{- /* What the text of a net-conf.json means, by the names of the values. flannel ignores the case of keys. */}}
{{- define "loden.meaning" }}
{{- $net := . | trimPrefix "\ufeff" | lower | fromJson }}
{{- $backend := $net.backend | default dict }}
{{- if not $backend.type }}{{ $_ := set $backend "type" (include "loden.published" "") }}{{ end }}
{{- $is := dict "flannel.backend" $backend.type }}
{{- $_ := set $is "podCidr" (eq (toString $net.enableipv4) "false" | ternary "" $net.network | default "none") }}
{{- $_ := set $is "podCidrv6" (eq (toString $net.enableipv6) "true" | ternary $net.ipv6network "" | default "none") }}
{{- $_ := set $is "loden.ipv6FromIPv4" ($net.lodenipv6fromipv4 | default false) }}
{{- if eq (toString $backend.type) "vxlan" }}
{{- $_ := set $is "flannel.vni" (int $backend.vni | default 1) }}
{{- $_ := set $is "flannel.backendPort" (int $backend.port | default 8472) }}
{{- $_ := set $is "flannel.GBP" ($backend.gbp | default false) }}
{{- $_ := set $is "flannel.mtu" (int $backend.mtu | default "none") }}
{{- $_ := set $is "flannel.directRouting" ($backend.directrouting | default false) }}
{{- else if eq (toString $backend.type) "wireguard" }}
{{- $_ := set $is "flannel.backendPort" (int $backend.listenport | default 51820) }}
{{- $_ := set $is "flannel.backendPortv6" (int $backend.listenportv6 | default 51821) }}
{{- $_ := set $is "flannel.tunnelMode" ($backend.mode | default "separate") }}
{{- $_ := set $is "flannel.psk" ($backend.psk | default "none") }}
{{- $_ := set $is "flannel.mtu" (int $backend.mtu | default "none") }}
{{- $_ := set $is "flannel.keepaliveInterval" (int $backend.persistentkeepaliveinterval | default "none") }}
{{- $_ := set $is "loden.relay" ($backend.relay | default "none") }}
{{- else if eq (toString $backend.type) "ipip" }}
{{- $_ := set $is "flannel.directRouting" ($backend.directrouting | default false) }}
{{- else if eq (toString $backend.type) "extension" }}
{{- $commands := pick $backend "prestartupcommand" "poststartupcommand" "subnetaddcommand" "subnetremovecommand" }}
{{- $_ := set $is "loden.extension" (empty $commands | ternary "none" (toJson $commands)) }}
{{- else if eq (get $is "flannel.backend") "udp" }}
{{- $_ := set $is "flannel.backendPort" (int $backend.port | default 8285) }}
{{- end }}
{{- range $name, $value := $is }}{{ $_ := set $is $name (toString $value) }}{{ end }}
{{- toJson ($net.Error | empty | ternary $is (dict "podCidr" "not known (net-conf.json is no JSON)")) }}
{{- end }}

{{- /* The same for the pod of a DaemonSet, flannel's or Loden's. */}}
{{- define "loden.habits" }}
{{- $is := dict "netpol.enabled" "false" "loden.pskSecret" "none" }}
{{- range .containers }}
{{- $words := concat (.command | default list) (.args | default list) }}
{{- if eq .name "kube-network-policies" }}{{ $_ := set $is "netpol.enabled" "true" }}{{ end }}
{{- if regexMatch "^(\\S*flanneld|/loden agent)( |$)" (join " " $words) }}
{{- $flags := list }}
{{- range without (rest $words) "agent" }}
{{- $flag := regexReplaceAll "^--?" . "--" | trimSuffix "=true" }}
{{- if not (regexMatch "^--(healthz-port=|install-cni|proc-sys=|vxlan-guard-stays=|allow-extension|fast-path(-external)?$|cni-conf-file=/dev/null)" $flag) }}
{{- $flags = append $flags $flag }}
{{- end }}
{{- end }}
{{- $_ := set $is "flannel.args" ($flags | sortAlpha | join " ") }}
{{- $skips := has "--cni-conf-file=/dev/null" $words }}
{{- $others := false }}
{{- range $.initContainers }}{{ $others = or $others (ne .name "add-cni-plugins") }}{{ end }}
{{- if and $others (ne (first $words) "/loden") }}
{{- $skips = not (regexMatch "cni/net\\.d" (toJson $.initContainers)) }}
{{- end }}
{{- $_ := set $is "flannel.skipCNIConfigInstallation" (toString $skips) }}
{{- if and (eq (first $words) "/loden") (not (hasPrefix "localhost/" .image)) }}
{{- $_ := set $is "loden.image" "an image of a registry" }}
{{- end }}
{{- end }}
{{- end }}
{{- range .volumes }}
{{- if and (eq .name "wireguard-psk") .secret }}{{ $_ := set $is "loden.pskSecret" .secret.secretName }}{{ end }}
{{- $name := get (dict "cni-plugin" "cniBinDir" "cni-bin" "cniBinDir" "cni" "cniConfDir" "cni-conf" "cniConfDir") .name }}
{{- if and $name .hostPath }}{{ $_ := set $is (print "flannel." $name) (clean .hostPath.path) }}{{ end }}
{{- end }}
{{- toJson $is }}
{{- end }}

{{- /* The names of the values that neither flannel's chart nor this one has. */}}
{{- define "loden.unknown" }}
{{- $names := keys (omit .Values "podCidr" "podCidrv6" "global" "netpol" "loden" "flannel") }}
{{- $flannel := omit (.Values.flannel | default dict) "image" "image_cni" "flannel_cni" "backend" "backendPort" "backendPortv6"
	"vni" "mtu" "GBP" "directRouting" "macPrefix" "psk" "tunnelMode" "keepaliveInterval" "enableNFTables" "args" "cniBinDir"
	"cniConfDir" "cniConf" "skipCNIConfigInstallation" "healthz" "resources" "tolerations" "nodeSelector" "affinity" }}
{{- range keys $flannel }}{{ $names = append $names (print "flannel." .) }}{{ end }}
{{- sortAlpha $names | join ", " }}
{{- end }}

{{- define "loden.check" }}
{{- $top := .top }}
{{- $namespace := $top.Release.Namespace }}
{{- /*
flannel's chart ignores unknown values, so its releases may have some. In a new cluster they are mistakes, or belong to
another chart. So is one that looks like the pod network. Without loden.cluster, a running DaemonSet excuses all.
*/}}
{{- $cluster := ($top.Values.loden).cluster | default "" }}
{{- $running := lookup "apps/v1" "DaemonSet" $namespace "kube-flannel-ds" }}
{{- $unknown := include "loden.unknown" $top }}
{{- $isNew := eq $cluster "new" }}
{{- if not $cluster }}{{ $isNew = include "loden.seesCluster" $top }}{{ end }}
{{- if and $unknown (or $cluster (not $running)) (or $isNew (regexMatch "(?i)cidr" $unknown)) }}
{{- fail (printf "\n\nThe chart does not have these values: %s. Nothing was changed.\nRemove them, or correct their names. `helm show values` lists all values.\n" $unknown) }}
{{- end }}
{{- $level := dig "metadata" "labels" "pod-security.kubernetes.io/enforce" "privileged" (lookup "v1" "Namespace" "" $namespace) }}
{{- if ne $level "privileged" }}
{{- fail (printf "\n\nThe namespace %s enforces the Pod Security level %s, which refuses the agents. Nothing was changed. First run:\n\tkubectl label namespace %s --overwrite pod-security.kubernetes.io/enforce=privileged\n" $namespace $level $namespace) }}
{{- end }}

{{- /* Helm deletes all that the new chart does not have. */}}
{{- range $kind := $top.Release.IsUpgrade | ternary (list "DaemonSet" "Deployment" "StatefulSet") list }}
{{- range (lookup "apps/v1" $kind "" "").items }}
{{- $of := .metadata.annotations | default dict }}
{{- if and (eq (get $of "meta.helm.sh/release-name") $top.Release.Name) (eq (get $of "meta.helm.sh/release-namespace") $namespace)
	(not (and (eq $kind "DaemonSet") (contains "flannel" (toJson .spec.template.spec.containers)))) }}
{{- fail (printf "\n\nThe release also has the %s %s/%s, which this upgrade would delete. Nothing was changed.\nPut Loden into flannel's DaemonSet with make-patch.sh instead.\n" $kind .metadata.namespace .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}

{{- $old := dict }}
{{- $new := get .new "net-conf.json" | include "loden.meaning" | fromJson }}
{{- with get .there "net-conf.json" }}{{ $old = include "loden.meaning" . | fromJson }}{{ end }}
{{- $oldFlags := "" }}
{{- $newFlags := ($top.Values.flannel).args | default list | join " " }}
{{- with $running }}
{{- range .spec.template.spec.containers }}{{ $oldFlags = print $oldFlags " " (join " " (.args | default list)) }}{{ end }}
{{- $old = merge $old (include "loden.habits" .spec.template.spec | fromJson) }}
{{- $pod := (include (print $top.Template.BasePath "/daemonset.yaml") $top | fromYaml).spec.template.spec }}
{{- $new = merge $new (include "loden.habits" $pod | fromJson) (dict "loden.image" "the image on each node") }}
{{- end }}

{{- if .there }}
{{- $old = merge $old (include "loden.policyModes" (list .there $oldFlags) | fromJson) }}
{{- $new = merge $new (include "loden.policyModes" (list .new $newFlags) | fromJson) }}
{{- end }}

{{- /*
Once the cluster has the same loden.cluster, a removed value means its default, as after the revert of a commit.
That does not hold for a value that would end a protection, or begin to enforce policies.
*/}}
{{- $declared := dig "metadata" "annotations" "loden-cluster" "" (lookup "v1" "ConfigMap" $namespace "kube-flannel-cfg") }}
{{- $isDeclared := and $cluster (eq $cluster $declared) }}
{{- if and $cluster .there }}
{{- $old = merge $old (include "loden.modes" .there | fromJson) }}
{{- $new = merge $new (include "loden.modes" .new | fromJson) }}
{{- end }}

{{- /* A change of the first ones cuts pods off. The others may change, but must not get lost. */}}
{{- $grave := list "podCidr" "podCidrv6" "flannel.backend" "flannel.vni" "flannel.backendPort" "flannel.GBP"
	"flannel.backendPortv6" "flannel.tunnelMode" "flannel.psk" "loden.ipv6FromIPv4" }}
{{- /* flannel's chart ignores this value with ipip, so a release may have it by mistake. */}}
{{- if eq (get $new "flannel.backend") "ipip" }}{{ $grave = append $grave "flannel.directRouting" }}{{ end }}
{{- $changes := "" }}
{{- $salt := "" }}
{{- range $name, $was := $old }}
{{- $path := splitList "." $name }}
{{- $given := and (eq (len $path) 2) (hasKey (get $top.Values (first $path) | default dict) (last $path)) }}
{{- /* Loden's own values have empty defaults. An empty relay means none. */}}
{{- if and $given (eq (first $path) "loden") (ne $name "loden.relay") }}
{{- $value := get $top.Values.loden (last $path) }}
{{- $given = or (kindIs "bool" $value) (not (empty $value)) }}
{{- end }}
{{- if eq $name "netpol.enabled" }}{{ $given = eq $was "false" }}{{ end }}
{{- if and (eq $name "loden.networkPolicy") (contains "--network-policy" $newFlags) }}{{ $given = true }}{{ end }}
{{- $next := get $new $name }}
{{- $isProtection := or (eq $name "loden.pskSecret") (and (hasSuffix "etworkPolicy" $name) (has "on" (list $was $next))) }}
{{- if eq $name "netpol.enabled" }}{{ $isProtection = ne (get $new "loden.networkPolicy") "on" }}{{ end }}
{{- $isExcused := or $given (and $isDeclared (not $isProtection)) }}
{{- if and (hasKey $new $name) (ne $was $next) (or (has $name $grave) (not $isExcused)) }}
{{- /* A protection can return without a code. So an old code must not allow its end a second time. */}}
{{- if $isProtection }}{{ $salt = toString $top.Release.Revision }}{{ end }}
{{- /* These are secrets, or may hold some. */}}
{{- if has $name (list "flannel.psk" "loden.extension") }}
{{- $next = eq $next "none" | ternary $next (eq $was "none" | ternary "one" "another one") }}
{{- $was = eq $was "none" | ternary $was "one" }}
{{- end }}
{{- $changes = printf "%s\t%s: the cluster has %s, and would get %s\n" $changes $name $was $next }}
{{- end }}
{{- end }}

{{- /* The code fits only these changes, so it does no harm when it stays among the release's values. */}}
{{- $code := print "c" (print $changes $salt | sha256sum | trunc 7) }}
{{- if and $changes (ne $code (toString ($top.Values.loden).confirm)) }}
{{- fail (printf "\n\nThese values would change the pod network. Nothing was changed.\n%sTo keep the network, set these values as the cluster has them. With --set or -f, Helm forgets the release's\nother values, unless you add --reset-then-reuse-values.\nIf you want these changes, add: --set loden.confirm=%s\n" $changes $code) }}
{{- end }}
{{- end }}
