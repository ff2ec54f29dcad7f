{{- if include "coffer.hasServer" . }}
{{- $account := include "coffer.serviceAccount" . }}
{{- $namespace := include "coffer.namespace" . }}
{{- if .Values.server.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ $namespace }}
  labels:
    app.kubernetes.io/name: {{ include "coffer.name" . }}
    {{- include "coffer.labels" . | nindent 4 }}
    {{- with .Values.server.serviceAccount.extraLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.server.serviceAccount.annotations }}
  annotations:
    {{- include "coffer.yaml" (dict "root" $ "value" .) | nindent 4 }}
  {{- end }}
---
{{- end }}
{{- if .Values.server.authDelegator.enabled }}
# Asks the API server whose tokens pods log in with.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $namespace }}-{{ include "coffer.fullname" . }}-server
  labels:
    {{- include "coffer.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $namespace }}
---
{{- end }}
{{- if include "coffer.showsWorkloads" . }}
{{ include "coffer.role" (dict "root" . "name" (printf "%s-%s-status" $namespace (include "coffer.fullname" .))
  "account" $account "namespace" "" "rules" (include "coffer.server.rulesForStatus" .)) }}
---
{{- end }}
{{- if include "coffer.hasOwnCA" . }}
{{ include "coffer.role" (dict "root" . "name" (print (include "coffer.fullname" .) "-certificate")
  "account" $account "namespace" $namespace "rules" (include "coffer.server.rulesForCertificate" .)) }}
---
{{- end }}
{{- if include "coffer.labelsItself" . }}
# Labels the server's own pods, so that Services find the leader. `coffer doctor` checks the Services.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "coffer.metadata" (dict "root" . "suffix" "-labels") | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: ["pods"]
    resourceNames:
      {{- range until (int (include "coffer.replicas" .)) }}
      - {{ include "coffer.fullname" $ }}-{{ . }}
      {{- end }}
    verbs: ["patch"]
  {{- with include "coffer.storages" . | fromYamlArray }}
  - apiGroups: [""]
    resources: ["persistentvolumeclaims"]
    resourceNames:
      {{- range $storage := . }}
      {{- range include "coffer.pods" $ | splitList "," }}
      - {{ $storage }}-{{ . }}
      {{- end }}
      {{- end }}
    verbs: ["get", "patch"]
  {{- end }}
  - apiGroups: [""]
    resources: ["services"]
    verbs: ["list"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "coffer.metadata" (dict "root" . "suffix" "-labels") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "coffer.fullname" . }}-labels
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $namespace }}
{{- end }}
{{- end }}
