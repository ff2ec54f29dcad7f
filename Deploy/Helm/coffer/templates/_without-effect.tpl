{{/* Values of Vault's and OpenBao's charts that this one accepts, and does not use. */}}

{{- define "coffer.keysWithoutEffect" -}}
- csi
- injector.agentDefaults.templateConfig
- injector.certs
- injector.leaderElector
- injector.livenessProbe
- injector.metrics
- injector.podDisruptionBudget
- injector.readinessProbe
- injector.service
- injector.serviceAccount
- injector.startupProbe
- injector.strategy
- injector.topologySpreadConstraints
- injector.webhook.matchPolicy
- server.configAnnotation
- server.enterpriseLicense
- server.ha.raft.redundancyZones
- server.podManagementPolicy
- server.route
- server.service.instanceSelector
- server.serviceCA
- serverTelemetry.serviceMonitor.authorization
- serverTelemetry.serviceMonitor.matchLabels
- serverTelemetry.serviceMonitor.metricRelabelings
- serverTelemetry.serviceMonitor.tlsConfig
- snapshotAgent
- ui.serviceIPFamilies
- ui.serviceIPFamilyPolicy
{{- end }}

{{/* Those paths in the template `keys` whose values are neither empty nor false, as JSON. */}}
{{- define "coffer.keysWithValue" }}
{{- $found := list }}
{{- range $path := include .keys .root | fromYamlArray }}
{{- $value := $.root.Values.AsMap }}
{{- range splitList "." $path }}{{ $value = get ($value | default dict) . }}{{ end }}
{{- if $value }}{{ $found = append $found $path }}{{ end }}
{{- end }}
{{- toJson $found }}
{{- end }}

{{- define "coffer.globalKeys" }}enabled namespace imagePullSecrets tlsDisable externalVaultAddr clusterDomain openshift{{ end }}

{{/* The Levenshtein distance of a list of two texts. */}}
{{- define "coffer.editDistance" -}}
{{- $second := splitList "" (last .) }}
{{- $row := until (add1 (len $second) | int) }}
{{- range $i, $a := splitList "" (first .) }}
{{- $next := list (add1 $i) }}
{{- range $j, $b := $second }}
{{- $replaced := add (index $row $j) (eq $a $b | ternary 0 1) }}
{{- $next = append $next (min $replaced (add1 (last $next)) (add1 (index $row (add1 $j)))) }}
{{- end }}
{{- $row = $next }}
{{- end }}
{{- last $row }}
{{- end }}

{{/* Refuses values that look like a restriction, and would be none. The schema cannot refuse unknown keys of `global`,
which other charts share. So in a subchart, only the two keys count that no other chart has. */}}
{{- define "coffer.checkIneffectiveValues" -}}
{{- $known := include "coffer.globalKeys" . | splitList " " }}
{{- $meant := contains "/charts/" .Template.BasePath | ternary (list "tlsDisable" "externalVaultAddr") $known }}
{{- if kindIs "bool" .Values.global.tlsDisable }}{{ $meant = without $meant "tlsDisable" }}{{ end }}
{{- range $key := keys .Values.global | sortAlpha }}
{{- range has $key $known | ternary list $meant }}
{{- if le (include "coffer.editDistance" (list (lower $key) (lower .)) | int) 2 }}
{{- fail (printf "global.%s is unknown: did you mean global.%s?" $key .) }}
{{- end }}
{{- end }}
{{- end }}
{{- $ui := .Values.server.ui }}
{{- if kindIs "map" $ui }}{{ $ui = $ui.enabled }}{{ end }}
{{- if eq (toString $ui) "false" }}
{{- fail "server.ui does not turn the web interface off. Remove it, and put `ui = false` into server.extraConfig" }}
{{- end }}
{{- end }}

{{- define "coffer.notes.withoutEffect" }}
{{- $found := include "coffer.keysWithValue" (dict "root" . "keys" "coffer.keysWithoutEffect") | fromJsonArray }}
{{- if hasKey .Values.server "ui" }}{{ $found = append $found "server.ui" }}{{ end }}
{{- range keys .Values.global }}
{{- if not (has . (include "coffer.globalKeys" $ | splitList " ")) }}{{ $found = append $found (print "global." .) }}{{ end }}
{{- end }}
{{- if hasSuffix "hashicorp/vault-k8s" ((.Values.injector.image).repository | default "") }}{{ $found = append $found "injector.image" }}{{ end }}
{{- with $found }}

These values have no effect: {{ sortAlpha . | join ", " }}.
{{- end }}
{{- range $key, $image := dict "server.image" .Values.server.image "injector.agentImage" .Values.injector.agentImage }}
{{- if include "coffer.isVaultsImage" ($image | default dict) }}

WARNING: {{ $key }} is HashiCorp's image, so these pods run Vault, not Coffer. Remove it, or name Coffer's image.
{{- end }}
{{- end }}
{{- end }}
