{{- $flannel := .Values.flannel | default dict }}
{{- $object := include "loden.documents" (list . "config.yml") | fromJsonArray | first | fromYaml }}
{{- $_ := set $object.metadata "namespace" .Release.Namespace }}

{{- $net := index $object.data "net-conf.json" | fromJson }}
{{- if .Values.podCidr }}
{{- $_ := set $net "Network" .Values.podCidr }}
{{- else }}
{{- $_ := set (unset $net "Network") "EnableIPv4" false }}
{{- end }}
{{- if .Values.podCidrv6 }}
{{- $_ := set (set $net "IPv6Network" .Values.podCidrv6) "EnableIPv6" true }}
{{- end }}
{{- if eq (toString (.Values.loden).ipv6FromIPv4) "true" }}
{{- if not (and .Values.podCidr .Values.podCidrv6) }}
{{- fail "\n\nloden.ipv6FromIPv4 needs both podCidr and podCidrv6. Nothing was changed.\n" }}
{{- end }}
{{- $_ := set $net "LodenIPv6FromIPv4" true }}
{{- end }}
{{- if $flannel.enableNFTables }}{{ $_ := set $net "EnableNFTables" true }}{{ end }}

{{- $backend := dict "Type" ($flannel.backend | default "vxlan" | toString) }}
{{- $type := lower $backend.Type }}
{{- /* The values of each backend, and their keys. */}}
{{- $keys := dict "host-gw" dict "alloc" dict "extension" dict
	"vxlan" (dict "backendPort" "Port" "vni" "VNI" "mtu" "MTU" "directRouting" "DirectRouting" "GBP" "GBP" "macPrefix" "MacPrefix")
	"wireguard" (dict "backendPort" "ListenPort" "backendPortv6" "ListenPortV6" "mtu" "MTU" "psk" "PSK" "tunnelMode" "Mode"
		"keepaliveInterval" "PersistentKeepaliveInterval")
	"ipip" (dict "directRouting" "DirectRouting")
	"udp" (dict "backendPort" "Port") }}
{{- if not (hasKey $keys $type) }}
{{- $instead := get (dict "ipsec" "Use wireguard, which encrypts, too" "tencent-vpc" "Use vxlan") $type }}
{{- fail (printf "\n\nflannel.backend is %s, which Loden does not have. %s. Nothing was changed.\nTo go on, first change the backend in your release of flannel; or keep flannel.\n" $backend.Type ($instead | default (print "It has " (keys $keys | sortAlpha | join ", ")))) }}
{{- end }}
{{- range $value, $key := get $keys $backend.Type | default dict }}
{{- with get $flannel $value }}
{{- $text := kindIs "string" . | ternary . (toJson .) | trim }}
{{- $switch := has $key (list "DirectRouting" "GBP") }}
{{- /* flannel's chart writes most without quotes: "4789" is a number there, and a mode needs quotes of its own. */}}
{{- if has $key (list "MacPrefix" "PSK" "Mode") }}
{{- $_ := set $backend $key (trimAll "\"" $text) }}
{{- else if regexMatch ($switch | ternary "^(true|false)$" "^(0|[1-9][0-9]{0,8})$") $text }}
{{- $_ := set $backend $key ($switch | ternary (eq $text "true") (atoi $text)) }}
{{- else }}
{{- fail (printf "\n\nflannel.%s is %s, but must be %s. Nothing was changed.\n" $value (toJson .) ($switch | ternary "true or false" "a whole number")) }}
{{- end }}
{{- end }}
{{- end }}
{{- if eq $type "extension" }}
{{- if ne (toString (.Values.loden).allowExtension) "true" }}
{{- fail "\n\nThe backend extension runs commands as root on all nodes, and Loden's image has no other programs. Nothing was changed.\nName an image that has them in loden.image, the commands in loden.extension, and add: --set loden.allowExtension=true\n" }}
{{- end }}
{{- $backend = merge $backend (.Values.loden.extension | default dict) }}
{{- end }}
{{- with (.Values.loden).relay }}{{ $_ := set $backend "Relay" . }}{{ end }}
{{- $_ := set $net "Backend" $backend }}
{{- $_ := set $object.data "net-conf.json" (toPrettyJson $net) }}

{{- /*
A key without a value gets its default. With loden.cluster, that depends on nothing else. Without it, the cluster keeps
what it has, and only `helm install` can see that a cluster is new.
*/}}
{{- $loden := .Values.loden | default dict }}
{{- $there := include "loden.configuration" . | fromJson }}
{{- /* The CNI version is that of flannel's chart. */}}
{{- $cni := index $object.data "cni-conf.json" | replace "0.3.1" "1.0.0" }}
{{- $ofNew := merge (dict "cni-conf.json" $cni) $object.data }}
{{- $data := dict "net-conf.json" (get $ofNew "net-conf.json") "cni-conf.json" (regexReplaceAll " *\"builtinPlugins\": true,\n" $cni "") }}
{{- $settings := include "loden.settings" . | fromYaml }}
{{- if $loden.cluster }}
{{- $_ := set $object.metadata "annotations" (dict "loden-cluster" $loden.cluster) }}
{{- if eq $loden.cluster "new" }}{{ $data = $ofNew }}{{ end }}
{{- /* The one exception: older runtimes and plugins refuse a newer CNI version, so a cluster keeps its own. */}}
{{- $has := get $there "cni-conf.json" | fromJson }}
{{- $gets := get $data "cni-conf.json" }}
{{- if and $has.cniVersion (deepEqual (omit $has "cniVersion") (omit (fromJson $gets) "cniVersion")) }}
{{- $_ := set $data "cni-conf.json" (replace "\"1.0.0\"" (toJson $has.cniVersion) $gets) }}
{{- end }}
{{- else if $there }}
{{- range $key := append (keys $settings) "cni-conf.json" }}{{ with get $there $key }}{{ $_ := set $data $key . }}{{ end }}{{ end }}
{{- else if include "loden.isNew" . }}
{{- $data = $ofNew }}
{{- else if and .Release.IsInstall (include "loden.seesCluster" .) }}
{{- $data = omit $ofNew "network-policy" "cluster-network-policy" }}
{{- end }}

{{- range $key, $name := $settings }}
{{- $value := get $loden $name }}
{{- /* In a file of values, an on or off without quotes is a boolean. */}}
{{- if kindIs "bool" $value }}{{ $value = ternary "on" "off" $value }}{{ end }}
{{- with $value }}{{ $_ := set $data $key . }}{{ end }}
{{- end }}
{{- with $loden.networkPolicyRouters }}{{ $_ := set $data "network-policy-routers" (join "," .) }}{{ end }}
{{- with $flannel.cniConf }}{{ $_ := set $data "cni-conf.json" (kindIs "string" . | ternary . (toPrettyJson .)) }}{{ end }}

{{- include "loden.check" (dict "top" . "there" $there "new" $data) }}
{{- toYaml (set $object "data" $data) }}
