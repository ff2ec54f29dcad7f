{{- if include "coffer.hasPreset" . }}
{{- include "coffer.preset.check" . }}
# What the server applies once, when it initializes itself. None of it needs another system.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "coffer.metadata" (dict "root" . "suffix" "-initialize") | nindent 2 }}
data:
  {{- include "coffer.preset.files" (dict "root" . "names" (list "secret" "kubernetes" "administrators")) | trim | nindent 2 }}
  {{- range $index, $key := .Values.preset.recoveryKeys.pgpKeys }}
  recovery-{{ $index }}.asc: {{ quote $key }}
  {{- end }}
---
{{ include "coffer.role" (dict "root" . "name" (print (include "coffer.fullname" .) "-initialize")
  "account" (include "coffer.serviceAccount" .) "namespace" (include "coffer.namespace" .)
  "rules" (include "coffer.preset.rules" .)) }}
{{- end }}

{{- define "coffer.preset.rules" -}}
# Records that this installation has been initialized. RBAC cannot limit creating to some names.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [create]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [{{ include "coffer.preset.permission" . }}]
  verbs: [get, update]
# Finds the data that a release of another name has left.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [list]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get]
{{- $hasKey := include "coffer.preset.hasKey" . }}
{{- $secrets := list }}
{{- if $hasKey }}{{ $secrets = append $secrets (include "coffer.preset.keySecret" .) }}{{ end }}
{{- if $secrets }}
# Creates the key of the seal.
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
{{- end }}
{{- with .Values.preset.snapshots }}{{ if and .bucket .secretName }}{{ $secrets = append $secrets .secretName }}{{ end }}{{ end }}
{{- with $secrets }}
- apiGroups: [""]
  resources: [secrets]
  resourceNames: {{ toJson . }}
  verbs: [get]
{{- end }}
{{- end }}
