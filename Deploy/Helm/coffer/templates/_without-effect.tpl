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
- injector.securityContext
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

{{- define "coffer.notes.withoutEffect" }}
{{- $found := include "coffer.keysWithValue" (dict "root" . "keys" "coffer.keysWithoutEffect") | fromJsonArray }}
{{- /* Also if it is false, because the web interface stays on. */}}
{{- if hasKey .Values.server "ui" }}{{ $found = append $found "server.ui" }}{{ end }}
{{- /* The schema cannot refuse a misspelled key here, because other charts share `global`. */}}
{{- range omit .Values.global "enabled" "namespace" "imagePullSecrets" "tlsDisable" "externalVaultAddr" "clusterDomain" "openshift" | keys }}
{{- $found = append $found (print "global." .) }}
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
