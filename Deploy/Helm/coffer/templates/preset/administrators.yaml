{{- if include "coffer.hasPreset" . }}
{{- $login := include "coffer.login" . }}
{{- $namespace := include "coffer.namespace" . }}
{{- $name := include "coffer.fullname" . }}
# Whoever can create tokens of ServiceAccounts in this namespace is an administrator of Coffer.
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $login }}
  labels:
    coffer.dev/administrators: "true"
    {{- include "coffer.labels" . | nindent 4 }}
  annotations:
    coffer.dev/release: {{ $namespace }}/{{ .Release.Name }}
    # It has the record that keeps an empty server from beginning anew, and Flux uninstalls a release that waits.
    helm.sh/resource-policy: keep
---
# `coffer kubernetes login` logs in as this account, and finds the server by its annotations.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: admin
  namespace: {{ $login }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
  annotations:
    coffer.dev/service: {{ $namespace }}/{{ include "coffer.leaderService" . }}:{{ .Values.server.service.port }}
    {{- if include "coffer.hasTLS" . }}
    coffer.dev/tls-server-name: {{ $name }}.{{ $namespace }}.svc
    {{- end }}
    {{- with include "coffer.tlsSecret" . }}
    coffer.dev/ca-secret: {{ . }}
    {{- end }}
automountServiceAccountToken: false
---
# No pod can mount a token of the account, and no Secret can hold one.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: nothing
  namespace: {{ $login }}
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
spec:
  hard: {pods: "0", secrets: "0"}
{{- with .Values.preset.administrators }}
---
{{ include "coffer.role" (dict "root" $ "name" "login" "subjects" . "namespace" $login
  "rules" (include "coffer.login.rulesForToken" $)) }}
---
{{ include "coffer.role" (dict "root" $ "name" (print $name "-login") "subjects" . "namespace" $namespace
  "rules" (include "coffer.login.rulesForConnection" $)) }}
{{- end }}
{{- end }}

{{- define "coffer.login.rulesForToken" -}}
- apiGroups: [""]
  resources: [serviceaccounts]
  resourceNames: [admin]
  verbs: [get]
- apiGroups: [""]
  resources: [serviceaccounts/token]
  resourceNames: [admin]
  verbs: [create]
{{- end }}

{{/* What `kubectl port-forward` needs. */}}
{{- define "coffer.login.rulesForConnection" -}}
- apiGroups: [""]
  resources: [services]
  verbs: [get]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [pods/portforward]
  verbs: [get, create]
{{- end }}
