{{- $flannel := .Values.flannel | default dict }}
{{- $object := .Files.Get "manifest/config.yml" | fromYaml }}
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
{{- if $flannel.enableNFTables }}{{ $_ := set $net "EnableNFTables" true }}{{ end }}

{{- $backend := dict "Type" ($flannel.backend | default "vxlan" | toString) }}
{{- if eq $backend.Type "vxlan" }}
{{- /* flannel's chart writes these without quotes, so "4789" is a number there, and "true" is true. */}}
{{- range $value, $key := dict "backendPort" "Port" "vni" "VNI" "mtu" "MTU" "directRouting" "DirectRouting" "GBP" "GBP" }}
{{- with get $flannel $value }}
{{- $text := kindIs "string" . | ternary . (toJson .) | trim }}
{{- $switch := has $key (list "DirectRouting" "GBP") }}
{{- if not (regexMatch ($switch | ternary "^(true|false)$" "^(0|[1-9][0-9]{0,8})$") $text) }}
{{- fail (printf "\n\nflannel.%s is %s, but must be %s. Nothing was changed.\n" $value (toJson .) ($switch | ternary "true or false" "a whole number")) }}
{{- end }}
{{- $_ := set $backend $key ($switch | ternary (eq $text "true") (atoi $text)) }}
{{- end }}
{{- end }}
{{- with $flannel.macPrefix }}{{ $_ := set $backend "MacPrefix" (toString .) }}{{ end }}
{{- else if not (has (lower $backend.Type) (list "vxlan" "host-gw")) }}
{{- fail (printf "\n\nflannel.backend is %s. Loden has only vxlan and host-gw. Nothing was changed.\nTo go on, first change the backend in your release of flannel; or keep flannel.\n" $backend.Type) }}
{{- end }}
{{- $_ := set $net "Backend" $backend }}
{{- $_ := set $object.data "net-conf.json" (toPrettyJson $net) }}

{{- $there := include "loden.configuration" . | fromJson }}
{{- include "loden.check" (dict "top" . "there" $there "new" $object.data) }}

{{- /* The default has the CNI version of flannel's chart. */}}
{{- $cni := index $object.data "cni-conf.json" | replace "0.3.1" "1.0.0" }}
{{- $cni = $flannel.cniConf | default (get $there "cni-conf.json") | default $cni }}
{{- $_ := set $object.data "cni-conf.json" (kindIs "string" $cni | ternary $cni (toPrettyJson $cni)) }}
{{- toYaml $object }}
