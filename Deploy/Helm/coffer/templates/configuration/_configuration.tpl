{{/* The pod that keeps the server equal to the files in the values. */}}

{{- define "coffer.hasFiles" }}{{ if and (or (include "coffer.hasPreset" .) (.Values.configuration).files) (not (include "coffer.isDrill" .)) }}true{{ end }}{{ end }}

{{- define "coffer.configuration.name" }}{{ include "coffer.fullname" . | trunc 49 | trimSuffix "-" }}-configuration{{ end }}

{{/* Its role can change everything, so it has an audience that the operator and the injector refuse. */}}
{{- define "coffer.configuration.audience" }}{{ include "coffer.login" . }}/configuration{{ end }}

{{- define "coffer.configuration.selector" -}}
app.kubernetes.io/name: {{ include "coffer.name" . | trunc 49 | trimSuffix "-" }}-configuration
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* They are no templates, because they have braces of their own, as in connection URLs. */}}
{{- define "coffer.configuration.files" -}}
{{- $files := .Values.configuration.files }}
{{- if include "coffer.hasPreset" . }}
{{- $names := list "secret" "kubernetes" "administrators" }}
{{- if .Values.preset.snapshots.bucket }}{{ $names = append $names "snapshots" }}{{ end }}
{{- $files = merge (include "coffer.preset.files" (dict "root" . "names" $names) | fromYaml) $files }}
{{- end }}
{{- toYaml $files }}
{{- end }}

{{- define "coffer.configuration.rules" -}}
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [{{ include "coffer.configuration.name" . }}]
  verbs: [get]
# Reports changes and errors at the ConfigMap.
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
{{- end }}
