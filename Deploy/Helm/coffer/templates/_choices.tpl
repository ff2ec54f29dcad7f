{{/* What the values choose. Each is "true" or empty. */}}

{{/* A part with the value "-" follows global.enabled. */}}
{{- define "coffer.isEnabled" -}}
{{- if eq (toString .value) "-" }}{{ .root.Values.global.enabled | ternary "true" "" }}
{{- else if eq (toString .value) "true" }}true{{ end }}
{{- end }}

{{- define "coffer.hasServer" -}}
{{- if not (or .Values.global.externalVaultAddr .Values.injector.externalVaultAddr) -}}
{{ include "coffer.isEnabled" (dict "root" . "value" .Values.server.enabled) }}
{{- end }}
{{- end }}

{{/* The other release that has installed this ClusterRole, as NAMESPACE/NAME: {root, name}. Two injectors or operators
would compete for the same pods and resources, so a second release leaves them to the first. */}}
{{- define "coffer.otherOwner" -}}
{{- $annotations := ((lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" .name).metadata).annotations | default dict }}
{{- $owner := printf "%s/%s" (get $annotations "meta.helm.sh/release-namespace") (get $annotations "meta.helm.sh/release-name") }}
{{- if not (has $owner (list "/" (printf "%s/%s" .root.Release.Namespace .root.Release.Name))) }}{{ $owner }}{{ end }}
{{- end }}

{{/* A rehearsal: one pod serves a copy of a snapshot, and nothing is delivered or applied. */}}
{{- define "coffer.isDrill" }}{{ if (.Values.server.restore).drill }}true{{ end }}{{ end }}

{{- define "coffer.hasInjector" -}}
{{- if and (include "coffer.isEnabled" (dict "root" . "value" .Values.injector.enabled)) (not (include "coffer.isDrill" .)) }}
{{- if or (ne (toString .Values.injector.enabled) "-") (not (include "coffer.otherOwner" (dict "root" . "name" "coffer-injector"))) }}true{{ end }}
{{- end }}
{{- end }}

{{/* A setting with the value "-" follows preset.enabled. */}}
{{- define "coffer.followsPreset" -}}
{{- if eq (toString .value) "-" }}{{ include "coffer.hasPreset" .root }}{{ else if .value }}true{{ end }}
{{- end }}

{{- define "coffer.hasOperator" -}}
{{- if and (include "coffer.followsPreset" (dict "root" . "value" .Values.operator.enabled)) (not (include "coffer.isDrill" .)) }}
{{- if or (ne (toString .Values.operator.enabled) "-") (not (include "coffer.otherOwner" (dict "root" . "name" "coffer-operator-definitions"))) }}true{{ end }}
{{- end }}
{{- end }}

{{- define "coffer.showsWorkloads" -}}
{{- if ne (toString .Values.server.workloadStatus) "-" }}{{ if .Values.server.workloadStatus }}true{{ end }}
{{- else if not .Values.operator.namespaces }}{{ include "coffer.hasOperator" . }}{{ end }}
{{- end }}

{{- define "coffer.looksAfterAgents" }}{{ include "coffer.followsPreset" (dict "root" . "value" .Values.operator.injectedWorkloads) }}{{ end }}

{{/* In a new cluster, applications can start before the injector. */}}
{{- define "coffer.replacesMissingAgents" -}}
{{- if include "coffer.looksAfterAgents" . }}{{ include "coffer.followsPreset" (dict "root" . "value" .Values.operator.replaceMissingAgents) }}{{ end }}
{{- end }}

{{- define "coffer.restartsOnChange" }}{{ include "coffer.followsPreset" (dict "root" . "value" .Values.server.includeConfigAnnotation) }}{{ end }}

{{- define "coffer.updateStrategy" -}}
{{- if ne .Values.server.updateStrategyType "-" }}{{ .Values.server.updateStrategyType }}
{{- else if include "coffer.hasPreset" . }}RollingUpdate{{ else }}OnDelete{{ end }}
{{- end }}

{{- define "coffer.replicas" -}}
{{- if or .Values.server.dev.enabled (include "coffer.isDrill" .) }}1
{{- else if .Values.server.ha.enabled }}{{ .Values.server.ha.replicas }}
{{- else if include "coffer.hasPreset" . }}{{ .Values.preset.nodes }}{{ else }}1{{ end }}
{{- end }}

{{- define "coffer.isCluster" -}}
{{- if and (not .Values.server.dev.enabled) (not (include "coffer.isDrill" .)) (or .Values.server.ha.enabled (ne (include "coffer.replicas" .) "1")) }}true{{ end }}
{{- end }}

{{/* A single node labels itself, too, so that it can become one of several without a restart. */}}
{{- define "coffer.labelsItself" -}}
{{- if and (not .Values.server.dev.enabled) (not (include "coffer.isDrill" .)) .Values.server.serviceAccount.serviceDiscovery.enabled }}true{{ end }}
{{- end }}

{{/* A development server has no configuration, and so no listener for metrics. */}}
{{- define "coffer.hasMetrics" -}}
{{- if and (or .Values.server.metrics.enabled ((.Values.serverTelemetry).serviceMonitor).enabled) (not .Values.server.dev.enabled) }}true{{ end }}
{{- end }}

{{/* Whether Services distinguish the leader from the standbys. */}}
{{- define "coffer.showsLeader" }}{{ if include "coffer.isCluster" . }}{{ include "coffer.labelsItself" . }}{{ end }}{{ end }}

{{/* The image of a part, which completes that of the server. Only Coffer's image has the commands of its own parts. */}}
{{- define "coffer.image" -}}
{{- $image := .root.Values.server.image }}
{{- $own := .image }}
{{- if hasSuffix "hashicorp/vault-k8s" ($own.repository | default "") }}{{ $own = dict }}{{ end }}
{{- if and (include "coffer.isVaultsImage" $image) (not .mayBeVault) }}{{ $image = dict "repository" "localhost/coffer" }}{{ end }}
{{- $chosen := dict "repository" ($own.repository | default $image.repository) }}
{{- $tag := $own.tag | default $image.tag }}
{{- if and (include "coffer.isVaultsImage" $chosen) (not $tag) }}
{{- fail (printf "%s is HashiCorp's image, and has no version %s: name Coffer's in server.image" $chosen.repository .root.Chart.AppVersion) }}
{{- end -}}
{{ $chosen.repository }}:{{ $tag | default .root.Chart.AppVersion }}
{{- end }}

{{- define "coffer.isVaultsImage" }}{{ if regexMatch "(^|/)hashicorp/vault(-enterprise)?$" (.repository | default "") }}true{{ end }}{{ end }}

{{/* A value that is an object, or a text with a template of one. */}}
{{- define "coffer.yaml" -}}
{{- if kindIs "string" .value }}{{ tpl .value .root | trim }}{{ else }}{{ toYaml .value }}{{ end }}
{{- end }}

{{/* Where pods run, and what they are called: the same settings for server, injector and operator. */}}
{{- define "coffer.scheduling" -}}
{{- $root := .root }}
{{- range $key := list "affinity" "tolerations" "nodeSelector" "topologySpreadConstraints" "priorityClassName" }}
{{- with index $.values $key }}
{{- if eq $key "priorityClassName" }}
priorityClassName: {{ . }}
{{- else }}
{{ $key }}:
  {{- include "coffer.yaml" (dict "root" $root "value" .) | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
{{- with $root.Values.global.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ kindIs "string" . | ternary . (get (kindIs "map" . | ternary . dict) "name") }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Pod Security "restricted" requires this. */}}
{{- define "coffer.podSecurity" -}}
runAsNonRoot: true
{{- if not .Values.global.openshift }}
runAsUser: 100
runAsGroup: 1000
{{- end }}
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{- define "coffer.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: ["ALL"]
{{- end }}

{{/* A budget would block the drain of a single machine forever. Only a server of several pods shows that there are more. */}}
{{- define "coffer.hasDisruptionBudget" -}}
{{- if and (include "coffer.hasServer" .) .Values.server.ha.disruptionBudget.enabled (gt (int (include "coffer.replicas" .)) 1) }}true{{ end }}
{{- end }}
